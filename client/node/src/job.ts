import type { Delivery__Output as ApiDelivery } from './generated/holdfast/v1/Delivery';
import type { Settlement } from './generated/holdfast/v1/Settlement';
import { fromMillis, toMillis } from './api';
import { checkInteger } from './checks';
import { HoldfastError, isTemporary, messageOf, type WriteOutcome } from './errors';
import { type Input, INPUTS } from './inputs';
import { fromApi, type ReceivedRecord, text } from './records';
import type { Sends, Span } from './sends';
import type { Settlements } from './settlements';

export interface Delivery extends ReceivedRecord, Pick<ApiDelivery, 'deliveryCount' | 'failureCount'> {
  /** Aborted when the lease has ended or cannot be extended. Another member may then get the record. */
  signal: AbortSignal;
}

const RETRY_DELAY_MAX_MS = 30 * 86_400_000;
const REASON_LENGTH_MAX = 200;

/** A handler throws it to make the record a dead letter. */
export class Reject extends Error {}

/** A handler throws it to get the record again, after this delay or that of the group. */
export class Retry extends Error {
  constructor(reason?: string, readonly delayMs?: number) {
    super(reason);
    if (typeof reason === 'number') throw new TypeError('give the reason first, and then the delay');
    checkInteger('delayMs', Math.floor(delayMs ?? 0), 0, RETRY_DELAY_MAX_MS);
  }
}

/** A leased record, from its arrival until its settlement. Its times are real ones, because a lease also runs while the event loop is blocked. */
export class Job {
  readonly delivery: Delivery;
  readonly bytes: number;
  readonly arrivedAt = performance.now();
  readonly #token: Buffer;
  readonly #leaseMs: number;
  readonly #lost = new AbortController();
  #extendAt: number;
  #endsAt: number;
  /** Of the last transaction that has taken the job. */
  #outcome?: Promise<WriteOutcome>;
  #isStaged = false;
  /** Present once the handler has begun. */
  span?: Span;
  #isOver = false;

  /** @param ageMs how long ago the lease may have begun */
  constructor(
    private readonly settlements: Settlements,
    private readonly sends: Sends,
    { record, lease, leaseToken, deliveryCount, failureCount }: ApiDelivery,
    ageMs: number,
    private readonly report: (error: unknown, delivery: Delivery) => void,
  ) {
    this.delivery = Object.assign(fromApi(settlements.topic, record!), { deliveryCount, failureCount, signal: this.#lost.signal });
    this.bytes = this.delivery.headers.reduce((sum, [, value]) => sum + (value?.length ?? 0), this.delivery.value?.length ?? 0);
    this.#token = leaseToken;
    this.#leaseMs = toMillis(lease);
    this.#extendAt = this.arrivedAt - ageMs + this.#leaseMs / 3;
    this.#endsAt = this.arrivedAt - ageMs + this.#leaseMs;
    INPUTS.set(this.delivery, (outcome) => this.#takeInput(outcome));
  }

  /** Reports the end of the lease, once. */
  checkLease(): boolean {
    if (!this.#isStaged && performance.now() > this.#endsAt) {
      this.#lose(new HoldfastError('LEASE_LOST', `raise leaseMs, or do not block the event loop: the lease of ${this.#leaseMs} ms could not be`
        + ' extended in time, so another worker may get the job', 'UNKNOWN'));
    }
    return !this.#lost.signal.aborted;
  }

  /** Call it often. */
  keepLease(extensionMs?: number): void {
    if (this.#isOver) return;
    const sentAt = performance.now();
    this.checkLease();
    if (this.#isStaged || sentAt < this.#extendAt) return;
    this.#extendAt = Infinity;
    this.#send({ outcome: 'OUTCOME_EXTEND', delay: fromMillis(extensionMs) }).then(() => {
      [this.#extendAt, this.#endsAt] = [sentAt + this.#leaseMs / 3, sentAt + this.#leaseMs];
    }, (error) => {
      if (isTemporary(error)) this.#extendAt = 0;
      else this.#lose(error);
    });
  }

  /** Runs the handler, and returns how to settle. A transaction may have done that already. */
  async run(handle: () => unknown, stopped: AbortSignal): Promise<Settlement | undefined> {
    let settlement: Settlement = { outcome: 'OUTCOME_ACCEPT', evenIfExpired: true };
    const span = this.span = this.sends.begin();
    try {
      await this.sends.handle(span, handle);
    } catch (error) {
      settlement = this.#afterFailure(error, stopped);
    }
    this.sends.end(span);
    const outcome = this.#outcome && await this.#outcome;
    this.checkLease();
    if (!outcome) return settlement;
    if (outcome !== 'NOT_APPLIED') return undefined;
    return this.#isStaged || settlement.outcome === 'OUTCOME_ACCEPT' ? { outcome: 'OUTCOME_RELEASE' } : settlement;
  }

  /** An accept waits for the earlier sends, and the caller keeps the lease meanwhile. */
  async settle(settlement?: Settlement): Promise<void> {
    if (settlement?.outcome === 'OUTCOME_ACCEPT') {
      await this.sends.all.reach(this.span!.end);
      const refusal = this.sends.refusal(this.span!);
      if (refusal) settlement = this.#afterFailure(refusal);
    }
    this.#isOver = true;
    await (settlement && this.#send(settlement))?.catch((error) => {
      // The abort of a transaction, or the end of a lease, releases the job too.
      if (settlement?.outcome !== 'OUTCOME_RELEASE' || isTemporary(error)) this.report(error, this.delivery);
    });
  }

  #afterFailure(error: unknown, stopped?: AbortSignal): Settlement {
    const reason = text('reason', messageOf(error).slice(0, REASON_LENGTH_MAX));
    if (error instanceof Reject) return { outcome: 'OUTCOME_REJECT', reason };
    if (error instanceof Retry) return { outcome: 'OUTCOME_RETRY', reason, delay: fromMillis(error.delayMs) };
    if (stopped?.aborted && (error as Error | undefined)?.name === 'AbortError') return { outcome: 'OUTCOME_RELEASE' };
    this.report(error, this.delivery);
    return { outcome: 'OUTCOME_RETRY', reason };
  }

  #takeInput(outcome: Promise<WriteOutcome>): Input {
    if (this.span?.end !== Infinity) throw new TypeError('a transaction takes a job only while its handler runs: await the transaction there');
    if (this.#isStaged) throw new HoldfastError('LEASE_LOST', 'end the handler: an earlier transaction has accepted or released the job');
    this.#outcome = outcome;
    return {
      isSpent: () => this.#isStaged,
      confirm: () => this.sends.confirm(this.span!),
      stage: (transaction, patience) => {
        this.#isStaged = true;
        return this.settlements.stage(this.#token, transaction, patience);
      },
    };
  }

  #send(settlement: Settlement): Promise<void> {
    return this.settlements.settle({ leaseToken: this.#token, ...settlement }, this.#leaseMs);
  }

  #lose(error: unknown): void {
    if (this.#isOver || this.#isStaged || this.#lost.signal.aborted) return;
    this.#lost.abort(error);
    this.report(error, this.delivery);
  }
}
