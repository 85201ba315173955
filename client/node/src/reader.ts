import type { ReadConsistency } from './generated/holdfast/v1/ReadConsistency';
import { checkInteger, checkNames, fromMillis, RecordService } from './api';
import type { Cluster } from './cluster';
import { Receiver } from './receiver';
import { fromApi, type ReceivedRecord, type ReceiveOptions, reportDeleted, type Start, startAt } from './records';

export interface ReaderOptions extends ReceiveOptions {
  /** An offset needs a single partition. Default: earliest. */
  start?: Start | number;
  /** Default: all, also those that are added later. */
  partitions?: readonly number[];
  /** How current the start and the end must be. With 'any', a follower is enough. Default: leader. */
  consistency?: 'leader' | 'any' | { stalenessMaxMs: number };
  /** End after the records that exist at the start. */
  stopAtEnd?: boolean;
}

/** Yields each record of a topic once, and the records of a key in order. The cluster stores no position for it. */
export class Reader extends Receiver implements AsyncIterable<ReceivedRecord> {
  #stream?: { cancel(): void };

  constructor(cluster: Cluster, readonly topic: string, private readonly options: ReaderOptions) {
    super(cluster, options.signal);
    checkNames(options, ['start', 'partitions', 'consistency', 'stopAtEnd', 'signal', 'onDeleted']);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void> {
    const { topic, options: { start, partitions, consistency, stopAtEnd } } = this;
    const request = {
      topic, stopAtEnd, topicId: 0, nextOffsets: {}, start: startAt(start), consistency: toApi(consistency),
      partitions: partitions?.map((partition) => checkInteger('a partition', partition, 0)),
    };
    this.begin();
    try {
      for await (const [response, stream] of this.cluster.stream(RecordService.Follow, () => request, this.stopped, stopAtEnd)) {
        this.#stream = stream;
        request.topicId ||= response.topicId;
        Object.assign(request.nextOffsets, response.nextOffsets);
        if (response.deleted) reportDeleted({ topic, ...response.deleted }, this.options);
        for (const record of response.records) {
          if (this.stopped.aborted) return;
          yield fromApi(topic, record);
        }
      }
    } finally {
      await this.close();
      this.end();
    }
  }

  close(): Promise<void> {
    this.stop();
    this.#stream?.cancel();
    return Promise.resolve();
  }
}

function toApi(consistency: ReaderOptions['consistency'] = 'leader'): ReadConsistency {
  if (consistency === 'leader' || consistency === 'any') return { [consistency]: true };
  if (consistency.stalenessMaxMs === undefined) throw new TypeError("consistency must be 'leader', 'any' or { stalenessMaxMs }");
  return { stalenessMax: fromMillis(consistency.stalenessMaxMs) };
}
