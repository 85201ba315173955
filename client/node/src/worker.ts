import { randomUUID } from 'node:crypto';
import type { Delivery__Output as ApiDelivery } from './generated/holdfast/v1/Delivery';
import type { QueueConfig } from './generated/holdfast/v1/QueueConfig';
import type { Settlement } from './generated/holdfast/v1/Settlement';
import { checkInteger, checkMessage, checkNames, fromMillis, QueueService, toMillis } from './api';
import type { Cluster } from './cluster';
import { Condition } from './condition';
import { HoldfastError } from './errors';
import { Receiver } from './receiver';
import { fromApi, type ReceivedRecord, text } from './records';
import { Settlements } from './settlements';

export interface WorkerOptions {
  /** Handlers that run at the same time, up to 10,000. Default: 1. */
  concurrency?: number;
  /** Creates a missing group, with default settings or with these. Default: true. */
  create?: boolean | QueueConfig;
  /** Default: the lease of the group. */
  leaseMs?: number;
  /** Ends `run`, as `stop()` does. */
  signal?: AbortSignal;
  /** Gets the exceptions of handlers, and failed settlements. Default: a warning of the process. */
  onError?: (error: unknown, delivery: Delivery) => void;
}

export interface Delivery extends ReceivedRecord, Pick<ApiDelivery, 'deliveryCount' | 'failureCount'> {
  /** Aborted when the lease cannot be extended. Another member may then get the record. */
  signal: AbortSignal;
}

export type Handler = (delivery: Delivery) => unknown;

const RETRY_DELAY_MAX_MS = 30 * 86_400_000;
const REASON_LENGTH_MAX = 200;
/** `stop` lets a poll finish, because the records of a cancelled one could stay leased. */
const POLL_WAIT_MS = 1_000;

/** A handler throws it to make the record a dead letter. */
export class Reject extends Error {}

/** A handler throws it to get the record again, after this delay or that of the group. */
export class Retry extends Error {
  constructor(reason?: string, readonly delayMs?: number) {
    super(reason);
    checkInteger('delayMs', Math.floor(delayMs ?? 0), 0, RETRY_DELAY_MAX_MS);
  }
}

/** A member of a queue group. It leases only records for which a handler is free, and extends their leases while it runs. */
export class Worker extends Receiver {
  readonly #settlements: Settlements;
  readonly #changed = new Condition();
  #jobs = 0;

  constructor(cluster: Cluster, readonly topic: string, readonly group: string, private readonly options: WorkerOptions) {
    super(cluster, options.signal);
    checkNames(options, ['concurrency', 'create', 'leaseMs', 'signal', 'onError']);
    if (typeof options.create === 'object') checkMessage('QueueConfig', options.create);
    this.#settlements = new Settlements(cluster, topic, group);
  }

  /** Accepts a record when the handler returns, and retries it when the handler throws. Ends after `stop`, when all records are settled. */
  async run(handler: Handler): Promise<void> {
    if (typeof handler !== 'function') throw new TypeError('the handler must be a function');
    const { topic, group, options: { concurrency = 1, create = true, leaseMs } } = this;
    checkInteger('concurrency', concurrency, 1, 10_000);
    const request = {
      topic, group, groupId: 0, member: `node-${process.pid}-${randomUUID().slice(0, 8)}`,
      lease: fromMillis(leaseMs), createWith: create === true ? {} : create || undefined,
    };
    this.begin();
    try {
      while (!this.stopped.aborted) {
        // The first poll does not wait, because it has a deadline.
        const [wait, deadline] = request.groupId ? [fromMillis(POLL_WAIT_MS), Infinity] : [];
        const poll = () => ({ ...request, wait, recordsMax: concurrency - this.#jobs });
        const { groupId, deliveries } = await this.cluster.call(QueueService.Poll, poll, { deadline, signal: this.stopped });
        request.groupId = groupId;
        for (const delivery of deliveries) void this.#work(delivery, handler);
        while (this.#jobs >= concurrency) await this.#changed.wait();
      }
    } catch (error) {
      if (!this.stopped.aborted) throw error;
    } finally {
      while (this.#jobs) await this.#changed.wait();
      this.end();
      this.#changed.notify();
    }
  }

  /** Stops, and waits for the handlers. A handler itself must call `stop` instead. */
  async close(): Promise<void> {
    this.stop();
    while (this.cluster.active.has(this)) await this.#changed.wait();
  }

  async #work({ record, lease, leaseToken, deliveryCount, failureCount }: ApiDelivery, handler: Handler): Promise<void> {
    this.#jobs++;
    const lost = new AbortController();
    const delivery = { ...fromApi(this.topic, record!), deliveryCount, failureCount, signal: lost.signal };
    const settle = (settlement: Settlement) => this.#settlements.settle({ leaseToken, ...settlement }, toMillis(lease));
    let isHandled = false;
    const renewal = setTimeout(() => {
      settle({ outcome: 'OUTCOME_EXTEND', delay: fromMillis(this.options.leaseMs) }).then(() => isHandled || renewal.refresh(), (error) => {
        if (isHandled) return;
        if (error instanceof HoldfastError && error.retryAfterMs !== undefined) renewal.refresh();
        else lost.abort(error);
      });
    }, toMillis(lease) / 3);
    const settlement = await this.#handle(delivery, handler);
    isHandled = true;
    clearTimeout(renewal);
    await settle(settlement).catch((error) => this.#report(error, delivery));
    this.#jobs--;
    this.#changed.notify();
  }

  async #handle(delivery: Delivery, handler: Handler): Promise<Settlement> {
    if (this.stopped.aborted) return { outcome: 'OUTCOME_RELEASE' };
    try {
      await handler(delivery);
      return { outcome: 'OUTCOME_ACCEPT', evenIfExpired: true };
    } catch (error) {
      const reason = text('reason', (error instanceof Error ? error.message : String(error)).slice(0, REASON_LENGTH_MAX));
      if (error instanceof Reject) return { outcome: 'OUTCOME_REJECT', reason };
      if (error instanceof Retry) return { outcome: 'OUTCOME_RETRY', reason, delay: fromMillis(error.delayMs) };
      this.#report(error, delivery);
      return { outcome: 'OUTCOME_RETRY', reason };
    }
  }

  #report(error: unknown, delivery: Delivery): void {
    const { onError } = this.options;
    // An exception of onError must not leave the record leased.
    if (onError) queueMicrotask(() => onError(error, delivery));
    else process.emitWarning(`${this.topic}/${delivery.partition}@${delivery.offset} failed: ${String(error)}`, 'HoldfastWarning');
  }
}
