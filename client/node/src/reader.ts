import type { FollowRequest } from './generated/holdfast/v1/FollowRequest';
import type { ReadConsistency } from './generated/holdfast/v1/ReadConsistency';
import { fromMillis, RecordService } from './api';
import { checkInteger, checkMillis, checkOptions } from './checks';
import type { Cluster } from './cluster';
import { raceable } from './iterator';
import { Receiver } from './receiver';
import { fromApi, RECEIVE_KINDS, type ReceivedRecord, type ReceiveOptions, reportDeleted, type Start, startAt } from './records';

export interface ReaderOptions extends ReceiveOptions {
  /** An offset needs a single partition. Default: earliest. */
  start?: Start | number;
  /** Instead of `start`: the first offset by partition. Other partitions are read from their first record. */
  offsets?: Readonly<Record<number, number>>;
  /** Default: all, also those that are added later. */
  partitions?: readonly number[];
  /** How current the start and the end must be. With 'any', a follower is enough. Default: leader. */
  consistency?: 'leader' | 'any' | { stalenessMaxMs: number };
  /** End after the records that exist at the start. */
  stopAtEnd?: boolean;
}

/** Yields each record of a topic once, and the records of a key in order. The cluster stores no position for it. */
export class Reader extends Receiver implements AsyncIterable<ReceivedRecord> {
  readonly #request: FollowRequest;
  #stream?: { cancel(): void };

  constructor(cluster: Cluster, readonly topic: string, private readonly options: ReaderOptions) {
    checkOptions(options, { start: 'any', offsets: 'object', partitions: 'array', consistency: 'any', stopAtEnd: 'boolean', ...RECEIVE_KINDS });
    super(cluster, options.signal);
    const { start, offsets, partitions, consistency, stopAtEnd } = options;
    if (start !== undefined && offsets) throw new TypeError('give start or offsets, not both');
    for (const [partition, offset] of Object.entries(offsets ?? {})) {
      checkInteger('a partition', Number(partition), 0);
      checkInteger('an offset', offset, 0, Number.MAX_SAFE_INTEGER);
    }
    this.#request = {
      topic, stopAtEnd, nextOffsets: { ...offsets }, start: startAt(start), consistency: toApi(consistency),
      partitions: partitions?.map((partition) => checkInteger('a partition', partition, 0)),
    };
  }

  [Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void> {
    return raceable(this.#read(), this.stop);
  }

  async *#read(): AsyncGenerator<ReceivedRecord, void> {
    const [topic, request] = [this.topic, this.#request];
    this.begin();
    try {
      const responses = this.cluster.stream(RecordService.Follow, (rack) => ({ ...request, rack }), { signal: this.stopped, canEnd: request.stopAtEnd });
      for await (const [response, stream] of responses) {
        this.#stream = stream;
        request.topicId ||= response.topicId;
        Object.assign(request.nextOffsets!, response.nextOffsets);
        if (response.deleted) await reportDeleted({ topic, ...response.deleted }, this.options);
        for (const record of response.records) {
          if (this.stopped.aborted) return;
          yield fromApi(topic, record);
        }
      }
    } finally {
      await this.close();
    }
  }

  protected finish(): void {
    this.#stream?.cancel();
  }
}

function toApi(consistency: ReaderOptions['consistency'] = 'leader'): ReadConsistency {
  if (consistency === 'leader' || consistency === 'any') return { [consistency]: true };
  if (consistency.stalenessMaxMs === undefined) throw new TypeError("consistency must be 'leader', 'any' or { stalenessMaxMs }");
  return { stalenessMax: fromMillis(checkMillis('stalenessMaxMs', consistency.stalenessMaxMs, 0, Number.MAX_SAFE_INTEGER)) };
}
