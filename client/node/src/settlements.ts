import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Settlement } from './generated/holdfast/v1/Settlement';
import type { SettleResponse__Output as SettleResponse } from './generated/holdfast/v1/SettleResponse';
import type { TransactionRef } from './generated/holdfast/v1/TransactionRef';
import { QueueService } from './api';
import { now } from './clock';
import { type Cluster, type Patience, RETRY_DELAY_MS } from './cluster';
import { checkItems, fromItem, HoldfastError, withOutcome } from './errors';
import { SILENCE_MAX_MS } from './stream';

const ATTEMPT_MIN_MS = 2_000;

/** Sends the settlements of one turn of the event loop in one request. */
export class Settlements {
  readonly #waiting: Settlement[] = [];
  #response?: Promise<SettleResponse>;

  constructor(private readonly cluster: Cluster, readonly topic: string, private readonly group: string) {}

  async settle(settlement: Settlement, leaseMs: number): Promise<void> {
    const deadline = now() + this.cluster.timeoutMs;
    for (let mayBeApplied = false; ;) {
      const index = this.#waiting.push(settlement) - 1;
      const { results } = await (this.#response ??= this.#send(leaseMs)).catch((failure: unknown) => {
        throw mayBeApplied && failure instanceof HoldfastError ? withOutcome(failure, 'UNKNOWN') : failure;
      });
      const { error } = results[index];
      if (!error) return;
      const failure = fromItem(error);
      if (failure.retryAfterMs === undefined || now() > deadline) throw mayBeApplied ? withOutcome(failure, 'UNKNOWN') : failure;
      mayBeApplied ||= failure.outcome !== 'NOT_APPLIED';
      await sleep(Math.max(failure.retryAfterMs, RETRY_DELAY_MS));
    }
  }

  /** Accepts a job if the transaction commits. */
  async stage(leaseToken: Buffer, transaction: TransactionRef, patience: Patience): Promise<void> {
    const settlements: Settlement[] = [{ leaseToken, outcome: 'OUTCOME_ACCEPT' }];
    checkItems(await this.cluster.call(QueueService.Settle, () => ({ topic: this.topic, group: this.group, settlements, transaction }), patience));
  }

  async #send(leaseMs: number): Promise<SettleResponse> {
    await nextTurn();
    this.#response = undefined;
    const request = { topic: this.topic, group: this.group, settlements: this.#waiting.splice(0) };
    // If the node is silent, another one must get the request before the lease ends.
    const attemptMs = Math.min(Math.max(leaseMs / 4, ATTEMPT_MIN_MS), SILENCE_MAX_MS);
    return this.cluster.call(QueueService.Settle, () => request, { attemptMs });
  }
}
