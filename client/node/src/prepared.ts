import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LogService, ScheduleService } from './api';
import { check } from './checks';
import { type Cluster, type Patience, RETRY_DELAY_MAX_MS } from './cluster';
import { checkItems } from './errors';
import { Receiver } from './receiver';
import { headersOf, type ProducerRecord, type Received, runHandler, toApi } from './records';
import type { WaitOptions } from './waiting';

export type Decision = 'commit' | 'rollBack' | 'unknown';

/** An undecided record, about which the cluster asks. */
export interface Question extends Received {
  topic: string;
  messageId: string;
}

export type Check = (question: Question) => Decision | Promise<Decision>;

/** A record that is appended only if it is committed. The first decision wins. */
export class PreparedRecord {
  constructor(private readonly cluster: Cluster, readonly topic: string, readonly scheduleId: string, readonly messageId: string) {}

  /** The offset is absent if it is no longer known. */
  async commit(options: WaitOptions = {}): Promise<{ partition: number; offset?: number }> {
    const { partition, offset } = await this.cluster.within('commit', options, (patience) =>
      this.cluster.call(ScheduleService.CommitPrepared, this.#request, { ...patience, finalReasons: ['ALREADY_DECIDED'] }));
    return { partition, offset };
  }

  async rollBack(options: WaitOptions = {}): Promise<void> {
    await this.cluster.within('rollBack', options, (patience) =>
      this.cluster.call(ScheduleService.RollBackPrepared, this.#request, { ...patience, finalReasons: ['ALREADY_DECIDED'] }));
  }

  readonly #request = () => ({ topic: this.topic, scheduleId: this.scheduleId, messageId: this.messageId });
}

/** @internal */
export async function prepare(cluster: Cluster, topic: string, group: string, record: ProducerRecord, options: WaitOptions): Promise<PreparedRecord> {
  check('topic', topic, 'string');
  check('group', group, 'string');
  const message = toApi(record, topic, cluster.hooks);
  const messageId = message.messageId || randomUUID();
  // The copy lets the caller use its buffers again.
  const request = LogService.Publish.requestSerialize({ topic, records: [{ ...message, messageId, preparedBy: group }] });
  // The partition takes a repeated request for a duplicate.
  const { results } = await cluster.within('prepare', options, (patience) =>
    cluster.call({ ...LogService.Publish, requestSerialize: () => request }, () => ({}), { ...patience, check: checkItems }));
  return new PreparedRecord(cluster, topic, results[0].scheduleId, messageId);
}

/** Answers the questions about the undecided records of a producer group, one at a time. */
export class Checker extends Receiver {
  #stream?: { cancel(): void };

  private constructor(cluster: Cluster, readonly group: string, private readonly decide: Check, signal?: AbortSignal) {
    super(cluster, signal);
  }

  /** @internal */
  static async open(cluster: Cluster, group: string, decide: Check, options: WaitOptions): Promise<Checker> {
    check('group', group, 'string');
    check('the checker', decide, 'function');
    const checker = new Checker(cluster, group, decide, options.signal);
    const open = ({ deadline }: Patience) => new Promise<void>((resolve, reject) => void checker.#run(deadline, resolve).then(resolve, reject));
    await cluster.within('checker', options, open).catch(async (error) => {
      await checker.close();
      throw error;
    });
    return checker;
  }

  async #run(deadline: number | undefined, onOpen: () => void): Promise<void> {
    const watch = () => ({ producerGroup: this.group });
    this.begin();
    for (; !this.stopped.aborted; deadline = Infinity) {
      try {
        const responses = this.cluster.stream(ScheduleService.WatchPrepared, watch, { signal: this.stopped, deadline, silenceMaxMs: Infinity });
        for await (const [{ topic, prepared }, stream] of responses) {
          this.#stream = stream;
          onOpen();
          if (!prepared) continue;
          const { record, scheduleId, messageId } = prepared;
          const question = { topic, messageId, key: record!.key ?? null, value: record!.value ?? null, headers: headersOf(record!), subject: record!.subject };
          await this.#answer(question, new PreparedRecord(this.cluster, topic, scheduleId, messageId));
        }
      } catch (error) {
        if (!this.#stream) throw error;
        this.cluster.warn(`the checker of group ${this.group} has failed, and starts again`, error);
        await sleep(5 * RETRY_DELAY_MAX_MS, undefined, { signal: this.stopped }).catch(() => undefined);
      }
    }
    await this.close();
  }

  async #answer(question: Question, record: PreparedRecord): Promise<void> {
    try {
      const decision = await runHandler(this.cluster.hooks, question, () => this.decide(question));
      if (decision === 'commit' || decision === 'rollBack') await record[decision]();
      else if (decision !== 'unknown') throw new TypeError("a checker must return 'commit', 'rollBack' or 'unknown'");
    } catch (error) {
      this.cluster.warn(`the checker of group ${this.group} has not decided the record ${record.messageId}`, error);
    }
  }

  protected finish(): void {
    this.#stream?.cancel();
  }
}
