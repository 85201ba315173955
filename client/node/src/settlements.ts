import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Settlement } from './generated/holdfast/v1/Settlement';
import type { SettleResponse__Output as SettleResponse } from './generated/holdfast/v1/SettleResponse';
import { QueueService } from './api';
import { type Cluster, RETRY_DELAY_MS } from './cluster';
import { fromItem, withOutcome } from './errors';
import { SILENCE_MAX_MS } from './stream';

const ATTEMPT_MIN_MS = 2_000;

/** Sends the settlements of one turn of the event loop in one request. */
export class Settlements {
  readonly #waiting: Settlement[] = [];
  #response?: Promise<SettleResponse>;

  constructor(private readonly cluster: Cluster, private readonly topic: string, private readonly group: string) {}

  async settle(settlement: Settlement, leaseMs: number): Promise<void> {
    const deadline = performance.now() + this.cluster.timeoutMs;
    for (let mayBeApplied = false; ;) {
      const index = this.#waiting.push(settlement) - 1;
      const { error } = (await (this.#response ??= this.#send(leaseMs))).results[index];
      if (!error) return;
      const failure = fromItem(error);
      if (failure.retryAfterMs === undefined || performance.now() > deadline) throw mayBeApplied ? withOutcome(failure, 'UNKNOWN') : failure;
      mayBeApplied ||= failure.outcome !== 'NOT_APPLIED';
      await sleep(Math.max(failure.retryAfterMs, RETRY_DELAY_MS));
    }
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
