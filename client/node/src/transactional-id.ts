import { setTimeout as sleep } from 'node:timers/promises';
import type { TransactionRef } from './generated/holdfast/v1/TransactionRef';
import { fromMillis, LogService, TransactionService, withRecords } from './api';
import { now } from './clock';
import { type Cluster, type Patience, RETRY_DELAY_MS } from './cluster';
import { checkItems, hasReason, HoldfastError, isTemporary, withOutcome } from './errors';
import type { Input } from './inputs';

/** The encoded records of one request. */
export interface Publish {
  topic: string;
  records: Uint8Array[];
}

/** The transaction is over, but the id can begin another one. */
const ENDED = ['TRANSACTION_EXPIRED', 'TRANSACTION_NOT_FOUND', 'TRANSACTION_NOT_OPEN'];
const ABORT_MIN_MS = 2_000;

/** The client's side of the protocol with the coordinator of a transactional id. */
export class TransactionalId {
  #current?: TransactionRef;
  /** The call that must succeed before the next transaction. */
  #due?: 'abort' | 'open' = 'open';
  #lastCommit: Promise<unknown> = Promise.resolve();

  constructor(private readonly cluster: Cluster, readonly name: string, private readonly timeoutMs: number) {}

  async next(patience: Patience): Promise<TransactionRef> {
    if (this.#due === 'abort') {
      try {
        this.#current = (await this.cluster.call(TransactionService.AbortTransaction, () => ({ transaction: this.#current }), patience)).next!;
        this.#due = undefined;
      } catch (error) {
        if (!hasReason(error, ...ENDED)) throw error;
        this.#due = 'open';
      }
    }
    if (this.#due === 'open') {
      // With `current`, this instance cannot fence its successor.
      const request = { id: this.name, timeout: fromMillis(this.timeoutMs), current: this.#current };
      this.#current = (await this.cluster.call(TransactionService.OpenTransactionalId, () => request, patience)).transaction!;
      this.#due = undefined;
    }
    return this.#current!;
  }

  /** Runs a whole transaction, after the earlier ones. Returns its failure, whose outcome is that of the transaction. */
  commit(requests: Publish[], input?: Input): Promise<HoldfastError | undefined> {
    if (!requests.length && !input) return Promise.resolve(undefined);
    const run = () => this.#run(requests, input);
    const committing = this.#lastCommit = this.#lastCommit.then(run, run);
    const work = { flush: () => committing };
    this.cluster.buffers.add(work);
    return committing.finally(() => this.cluster.buffers.delete(work));
  }

  async #run(requests: Publish[], input?: Input): Promise<HoldfastError | undefined> {
    const refusal = await input?.confirm().catch((error: HoldfastError) => error);
    if (refusal) return refusal;
    const start = now();
    const deadline = start + this.timeoutMs;
    for (;;) {
      const failure = await this.#stage(requests, input, deadline) ?? await this.#decide();
      if (!failure) return undefined;
      const canRepeat = failure.outcome === 'NOT_APPLIED' && !input?.isSpent() && (isTemporary(failure) || ENDED.includes(failure.reason));
      const delayMs = Math.max(failure.retryAfterMs ?? 0, RETRY_DELAY_MS);
      if (!canRepeat || now() + delayMs >= deadline) return failure;
      this.cluster.reportDelay(failure, start);
      await sleep(delayMs);
    }
  }

  /** Sends the records and the input. Aborts after a failure. */
  async #stage(requests: Publish[], input: Input | undefined, deadline: number): Promise<HoldfastError | undefined> {
    try {
      const transaction = await this.next({ deadline });
      this.#due = 'abort';
      // A repeated request could store its records twice.
      const patience = { deadline, atMostOnce: true };
      for (const { topic, records } of requests) {
        checkItems(await this.cluster.call(withRecords(LogService.Publish, records), () => ({ topic, transaction }), patience));
      }
      await input?.stage(transaction, patience);
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      // An abort without an answer is repeated before the next transaction.
      const refusal = await this.next({ deadline: Math.max(deadline, now() + ABORT_MIN_MS) }).catch((refused: unknown) => refused);
      return withOutcome(hasReason(refusal, 'PRODUCER_FENCED') ? refusal : error, 'NOT_APPLIED');
    }
  }

  /** Repeats the commit until the coordinator answers. */
  async #decide(): Promise<HoldfastError | undefined> {
    const patience = { deadline: Infinity, finalReasons: [...ENDED, 'PRODUCER_FENCED'] };
    try {
      this.#current = (await this.cluster.call(TransactionService.CommitTransaction, () => ({ transaction: this.#current }), patience)).next!;
      this.#due = undefined;
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      return error.outcome === 'APPLIED' ? undefined : error;
    }
  }
}
