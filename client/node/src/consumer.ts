import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ConsumeRequest } from './generated/holdfast/v1/ConsumeRequest';
import type { ConsumeResponse__Output as ConsumeResponse } from './generated/holdfast/v1/ConsumeResponse';
import { checkInteger, checkNames, fromMillis, RecordService } from './api';
import type { Cluster } from './cluster';
import { Receiver } from './receiver';
import { fromApi, type ReceivedRecord, type ReceiveOptions, reportDeleted, type Start, startAt } from './records';
import type { Stream } from './stream';

export interface ConsumerOptions extends ReceiveOptions {
  /** Where the group starts if this consumer creates it. Default: earliest. */
  start?: Start;
  /** Whether to create a missing group. Default: true. */
  create?: boolean;
  /** Most records that the node sends ahead. Default: those of about 2 s. */
  windowRecords?: number;
  /** A member that finishes no record for this long loses its partitions. Default: 5 minutes. */
  processingTimeoutMs?: number;
}

const ACKNOWLEDGE_INTERVAL_MS = 100;

/**
 * A member of a consumer group. A record counts as processed when the loop asks for the next one. An iterator cannot tell
 * `break` from an exception, so after both the group delivers the current record again. To end a loop, call `stop()`.
 */
export class Consumer extends Receiver implements AsyncIterable<ReceivedRecord> {
  #stream?: Stream<ConsumeRequest, ConsumeResponse>;
  /** Of the records of that stream. */
  #processed = 0;
  #acknowledgedAt = 0;
  #leaving?: Promise<void>;

  constructor(cluster: Cluster, readonly group: string, private readonly topics: string[], private readonly options: ConsumerOptions) {
    super(cluster, options.signal);
    checkNames(options, ['start', 'create', 'windowRecords', 'processingTimeoutMs', 'signal', 'onDeleted']);
  }

  [Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void> {
    return this.#consume((records) => records);
  }

  /** Yields several records of one partition at a time. They count as processed together. */
  batches(): AsyncGenerator<ReceivedRecord[], void> {
    return this.#consume((records) => [records]);
  }

  async *#consume<Unit>(split: (records: ReceivedRecord[]) => Unit[]): AsyncGenerator<Unit, void> {
    const { start, create = true, windowRecords = 0, processingTimeoutMs } = this.options;
    const open = {
      group: this.group, topics: this.topics, previousMemberId: '', createWith: create ? { start: startAt(start) } : undefined,
      windowRecords: checkInteger('windowRecords', windowRecords, 0), processingTimeout: fromMillis(processingTimeoutMs),
    };
    let processedDeletions = 0;
    this.begin();
    try {
      for await (const [response, stream] of this.cluster.stream(RecordService.Consume, () => ({ open }), this.stopped)) {
        const { memberId, topic, records, deleted } = response;
        if (stream !== this.#stream) [this.#stream, this.#processed, processedDeletions, open.previousMemberId] = [stream, 0, 0, memberId];
        if (deleted) {
          reportDeleted({ topic, ...deleted }, this.options);
          stream.write({ processedDeletions: ++processedDeletions });
        }
        if (!records.length) continue;
        const units = split(records.map((record) => fromApi(topic, record)));
        for (const unit of units) {
          if (this.stopped.aborted || stream.failure) break;
          yield unit;
          this.#processed += records.length / units.length;
          if (performance.now() - this.#acknowledgedAt > ACKNOWLEDGE_INTERVAL_MS) await this.#acknowledge();
        }
        await this.#acknowledge();
      }
    } finally {
      await this.close();
      this.end();
    }
  }

  async #acknowledge(): Promise<void> {
    this.#stream?.write({ processed: this.#processed });
    this.#acknowledgedAt = performance.now();
    // A loop that never waits for I/O would keep the message from being sent.
    await nextTurn();
  }

  /** Commits the processed records and leaves the group. It does not wait for a record that the loop is working on. */
  close(): Promise<void> {
    this.stop();
    return this.#leaving ??= this.#leave();
  }

  async #leave(): Promise<void> {
    await this.#acknowledge();
    await this.#stream?.finish();
    if (this.#processed && this.#stream?.failure) {
      process.emitWarning(`group ${this.group} may deliver processed records again: ${this.#stream.failure.message}`, 'HoldfastWarning');
    }
  }
}
