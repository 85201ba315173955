import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PollRequest } from './generated/holdfast/v1/PollRequest';
import type { QueueConfig } from './generated/holdfast/v1/QueueConfig';
import type { Settlement } from './generated/holdfast/v1/Settlement';
import { checkMessage, fromMillis, QueueService } from './api';
import { check, checkInteger, checkMillis, checkOptions } from './checks';
import { blockedMs } from './clock';
import type { Cluster } from './cluster';
import { onExit } from './exit';
import { type Delivery, Job } from './job';
import { PrefetchWindow } from './prefetch';
import { Receiver } from './receiver';
import { runHandler } from './records';
import { Settlements } from './settlements';
import { Condition, onAbort } from './waiting';

export interface WorkerOptions {
  /** Handlers that run at the same time, up to 10,000. Default: 1. */
  concurrency?: number;
  /** How many jobs one call leases, if fewer handlers are free. Default: it adapts to the speed of the handlers. */
  prefetch?: number;
  /** Only jobs whose headers match this condition, such as `region = 'eu'`. */
  selector?: string;
  /** Creates a missing group, with default settings or with these. Default: true. */
  create?: boolean | QueueConfig;
  /** Default: the lease of the group. */
  leaseMs?: number;
  /** Ends `run`, as `stop()` does. */
  signal?: AbortSignal;
  /** Gets the exceptions of handlers, lost leases and failed settlements. Default: a warning. */
  onError?: (error: unknown, delivery: Delivery) => void;
}

export type Handler = (delivery: Delivery) => unknown;

/** `stop` lets a poll finish, because the records of a cancelled one could stay leased. */
const POLL_WAIT_MS = 1_000;
const TICK_MS = 50;
/** After this time, a prefetched job is released for idle workers. */
const WAITING_MAX_MS = 1_000;
const WAITING_BYTES_MAX = 8 << 20;
const JOBS_MAX = 10_000;
const CLOSE_USUAL_MAX_MS = 10_000;

/** A member of a queue group. It extends the leases of its jobs while their handlers run. */
export class Worker extends Receiver {
  readonly #request: PollRequest;
  readonly #concurrency: number;
  readonly #leaseMs?: number;
  readonly #window: PrefetchWindow;
  readonly #settlements: Settlements;
  readonly #changed = new Condition();
  readonly #waiting: Job[] = [];
  readonly #running = new Set<Job>();
  readonly #settling = new Set<Job>();
  #loops = 0;
  #isPolling = false;
  /** The running jobs whose handler has called close. */
  readonly #closers = new WeakSet<Job>();
  #tickedAt = 0;
  #isRunning = false;

  constructor(cluster: Cluster, readonly topic: string, readonly group: string, private readonly options: WorkerOptions) {
    checkOptions(options, {
      concurrency: 'any', prefetch: 'any', selector: 'string', create: 'any', leaseMs: 'any', signal: 'AbortSignal', onError: 'function',
    });
    super(cluster, options.signal);
    const { concurrency = 1, create = true, prefetch, selector } = options;
    if (create && create !== true) checkMessage('QueueConfig', create);
    if (prefetch !== undefined) checkInteger('prefetch', prefetch, 1, JOBS_MAX);
    this.#concurrency = checkInteger('concurrency', concurrency, 1, JOBS_MAX);
    this.#leaseMs = checkMillis('leaseMs', options.leaseMs, 100);
    this.#request = {
      topic, group, selector, member: `node-${process.pid}-${randomUUID().slice(0, 8)}`,
      lease: fromMillis(this.#leaseMs), createWith: create === true ? {} : create || undefined,
    };
    this.#window = new PrefetchWindow(concurrency);
    this.#settlements = new Settlements(cluster, topic, group);
    onAbort(this.stopped, this.#changed.notify);
  }

  /** Accepts a record when the handler returns, and retries it when the handler throws. Ends after `stop`, when all records are settled. */
  async run(handler: Handler): Promise<void> {
    check('the handler', handler, 'function');
    if (arguments.length > 1) throw new TypeError('give options such as concurrency to client.worker(), not to run()');
    this.begin();
    this.#isRunning = this.#isPolling = true;
    // A handler that hangs must not keep the process alive after the client is closed.
    const ticker = setInterval(() => (this.cluster.isClosed ? ticker.unref() : this.#tick()), TICK_MS);
    const stopWatchingExit = onExit(() => this.#warnOfExit());
    try {
      while (!this.stopped.aborted) {
        if (this.#isPollDue) await this.#poll(handler);
        else await this.#changed.wait();
      }
    } catch (error) {
      if (!this.stopped.aborted) throw error;
    } finally {
      this.stop();
      this.#releaseWaiting();
      this.#isPolling = false;
      this.#changed.notify();
      while (this.#loops || this.#settling.size) await this.#changed.wait();
      clearInterval(ticker);
      stopWatchingExit();
      this.#isRunning = false;
      this.end();
      this.#changed.notify();
    }
  }

  protected async finish(): Promise<void> {
    const warning = () => `close() still waits for ${this.#running.size} handlers of group ${this.group}, and for their sends`;
    const timer = setTimeout(() => this.cluster.warn(warning()), CLOSE_USUAL_MAX_MS).unref();
    const caller = this.#running.values().find(({ span }) => this.cluster.sends.isHandling(span));
    if (caller) this.#closers.add(caller);
    this.#changed.notify();
    // A handler cannot wait for itself, or for another one that waits for it.
    const hasOtherWork = () => this.#isPolling || this.#settling.size || this.#running.values().some((job) => !this.#closers.has(job));
    while (caller ? hasOtherWork() : this.#isRunning) await this.#changed.wait();
    clearTimeout(timer);
  }

  /** After a close in a handler, the client must still wait for the job of that handler. */
  protected override end(): void {
    if (!this.#isRunning) super.end();
  }

  get #isPollDue(): boolean {
    if (this.#settling.size > JOBS_MAX) return false;
    if (!this.#waiting.length && this.#loops < this.#concurrency) return true;
    return !this.options.prefetch && this.#waiting.length < this.#window.spare / 2
      && this.#waiting.reduce((sum, { bytes }) => sum + bytes, 0) < WAITING_BYTES_MAX;
  }

  async #poll(handler: Handler): Promise<void> {
    const request = this.#request;
    // The first poll does not wait, because it has a deadline.
    const [wait, deadline] = request.groupId ? [fromMillis(POLL_WAIT_MS), Infinity] : [];
    let blockedBefore = 0;
    const poll = () => {
      blockedBefore = blockedMs();
      this.#window.resize();
      const [free, { prefetch }] = [this.#concurrency - this.#loops, this.options];
      const wanted = prefetch ? Math.max(prefetch, free) : free + this.#window.spare - this.#waiting.length;
      return { ...request, wait, recordsMax: Math.max(1, Math.min(wanted, JOBS_MAX)) };
    };
    const { groupId, deliveries } = await this.cluster.call(QueueService.Poll, poll, { deadline, signal: this.stopped });
    request.groupId = groupId;
    if (!deliveries.length) this.#window.reset();
    const ageMs = blockedMs() - blockedBefore;
    for (const delivery of deliveries) this.#waiting.push(new Job(this.#settlements, this.cluster.sends, delivery, ageMs, this.#report));
    while (this.#waiting.length && this.#loops < this.#concurrency && !this.stopped.aborted) void this.#work(handler);
  }

  async #work(handler: Handler): Promise<void> {
    this.#loops++;
    while (this.#waiting.length && !this.stopped.aborted) {
      // Handlers that never wait for I/O would keep settlements and extensions from being sent.
      if (performance.now() - this.#tickedAt > 2 * TICK_MS) await sleep(2);
      const job = this.stopped.aborted ? undefined : this.#waiting.shift();
      if (!job) break;
      if (!job.checkLease()) {
        this.#settle(job, { outcome: 'OUTCOME_RELEASE' });
        continue;
      }
      this.#running.add(job);
      const start = performance.now();
      const settlement = await job.run(() => runHandler(this.cluster.hooks, job.delivery, () => handler(job.delivery)), this.stopped);
      this.#window.count(performance.now() - start);
      this.#running.delete(job);
      this.#settle(job, settlement);
      this.#changed.notify();
    }
    this.#loops--;
    this.#changed.notify();
  }

  #tick(): void {
    this.#tickedAt = performance.now();
    if (!this.options.prefetch && this.#tickedAt - this.#waiting[0]?.arrivedAt > WAITING_MAX_MS) this.#releaseWaiting();
    for (const job of [...this.#running, ...this.#waiting, ...this.#settling]) job.keepLease(this.#leaseMs);
  }

  #releaseWaiting(): void {
    this.#window.reset();
    for (const job of this.#waiting.splice(0)) this.#settle(job, { outcome: 'OUTCOME_RELEASE' });
  }

  #settle(job: Job, settlement?: Settlement): void {
    this.#settling.add(job);
    void job.settle(settlement).then(() => {
      this.#settling.delete(job);
      this.#changed.notify();
    });
  }

  #warnOfExit(): void {
    const count = this.#waiting.length + this.#running.size + this.#settling.size;
    if (count) this.cluster.warnAtOnce(`await client.close() before the process exits: ${count} jobs of group ${this.group} can come again`);
  }

  readonly #report = (error: unknown, delivery: Delivery): void => {
    const { onError } = this.options;
    // An exception of onError must not leave the record leased.
    if (onError) queueMicrotask(() => onError(error, delivery));
    else this.cluster.warn(`${this.topic}/${delivery.partition}@${delivery.offset} failed`, error);
  };
}
