import type { ProduceResult__Output as ProduceResult } from './generated/holdfast/v1/ProduceResult';
import { recordEncoder, RecordService, withRecords } from './api';
import { AGAIN, type Results, SendBuffer } from './buffer';
import { checkInteger, checkNames } from './checks';
import type { Cluster } from './cluster';
import { closed, fromItem, hasReason, HoldfastError, withOutcome } from './errors';
import { encodeWith, type ProducerRecord, toApi } from './records';
import { wait, type WaitOptions } from './waiting';

export interface ProducerOptions {
  /** How long the producer tries to store a record. Default: 2 minutes. */
  deliveryTimeoutMs?: number;
  /** Memory for records that have no result yet. Default: 32 MiB. */
  bufferBytes?: number;
}

export type SendResult = Omit<ProduceResult, 'error' | 'sendAgain'>;

const encoder = recordEncoder('ProduceRequest');

/** Stores each record once, and the records of a key in order. */
export class Producer implements AsyncDisposable {
  /** @internal */
  readonly destination: string;
  readonly #deliveryTimeoutMs: number;
  readonly #buffer: SendBuffer<SendResult>;
  #lastReady = Promise.resolve();
  #sequence = 0;
  #identity?: Buffer;
  #isClosed = false;

  constructor(private readonly cluster: Cluster, readonly topic: string, options: ProducerOptions) {
    checkNames(options, ['deliveryTimeoutMs', 'bufferBytes']);
    this.#deliveryTimeoutMs = checkInteger('deliveryTimeoutMs', options.deliveryTimeoutMs ?? 120_000, 1);
    const bufferBytes = checkInteger('bufferBytes', options.bufferBytes ?? 32 << 20, 1);
    this.destination = `topic ${topic}`;
    this.#buffer = new SendBuffer(cluster, this.destination, bufferBytes, (records, deadline) => this.#send(records, deadline));
  }

  /** Resolves when the record is stored. If the buffer is full, it rejects with BUFFER_FULL: see `ready`. */
  send(record: ProducerRecord, options?: WaitOptions): Promise<SendResult> {
    const send = () => this.cluster.sends.track<SendResult>(this, (resolve, reject) => this.#add(record, resolve, reject));
    // A function that is given to map or forEach also gets an index.
    return options === undefined || typeof options === 'number' ? send() : this.cluster.sends.follow(this, () => wait('send', options, send));
  }

  /** Sends the records as fast as the cluster takes them, and waits for their results. Stops at the first failure, and throws it. */
  sendAll(records: Iterable<ProducerRecord> | AsyncIterable<ProducerRecord>, options: WaitOptions = {}): Promise<void> {
    const failures: unknown[] = [];
    let last: Promise<unknown>;
    const sendAll = () => wait('sendAll', options, async () => {
      try {
        for await (const record of records) {
          while (this.#buffer.isFull) await this.#buffer.progress();
          if (failures.length) break;
          last = this.send(record).catch((error) => failures.push(error));
        }
      } finally {
        await this.#buffer.flush();
        await last;
      }
      if (failures.length) throw failures[0];
    }).catch((error) => {
      failures.push(error); // stops the loop after a timeout
      throw error;
    });
    // An acknowledgement cannot wait for the end of a stream, which may have none.
    return Array.isArray(records) ? this.cluster.sends.follow(this, sendAll) : sendAll();
  }

  /** Waits until the buffer has room for one record. Call `send` right after it. */
  ready(options?: WaitOptions): Promise<void> {
    if (options !== undefined) return wait('ready', options, () => this.ready());
    // Callers take turns, so that each one sees the record of the one before.
    return this.#lastReady = this.#lastReady.then(async () => {
      while (this.#buffer.isFull) await this.#buffer.progress();
    });
  }

  /** Waits until each record that was sent before has its result. Rejects if one has failed whose promise has no handler. */
  flush(options: WaitOptions = {}): Promise<void> {
    return wait('flush', options, () => this.#buffer.flush()).then(() => this.cluster.sends.report(this));
  }

  /** Refuses further records, and flushes. */
  close(options: WaitOptions = {}): Promise<void> {
    this.#isClosed = true;
    return this.flush(options);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #add(record: ProducerRecord, resolve: (result: SendResult) => void, reject: (error: unknown) => void): void {
    if (this.#isClosed) throw closed('producer');
    if (this.#buffer.isFull) throw new HoldfastError('BUFFER_FULL', 'await ready() before send(), or use sendAll(): the buffer is full');
    this.#buffer.add(encodeWith(encoder, toApi(record, this.topic, this.cluster.hooks)), this.#deliveryTimeoutMs, resolve, reject);
  }

  async #send(records: Uint8Array[], deadline: number): Promise<Results<SendResult>> {
    let results: Results<SendResult>;
    try {
      results = (await this.#produce(records, deadline)).map(({ sendAgain, error, partition, offset, duplicate, scheduleId }) =>
        (sendAgain ? AGAIN : error ? fromItem(error) : { partition, offset, duplicate, scheduleId }));
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      results = records.map(() => error);
    }
    return results.map((result) => {
      if (!hasReason(result, 'TOPIC_DELETED')) return result;
      // Only a new identity can write to a new topic with the same name.
      this.#identity = undefined;
      return result.outcome === 'NOT_APPLIED' ? AGAIN : result;
    });
  }

  async #produce(records: Uint8Array[], deadline: number): Promise<ProduceResult[]> {
    try {
      if (!this.#identity) {
        this.#identity = (await this.cluster.call(RecordService.Produce, () => ({ topic: this.topic }), { deadline })).producer;
        this.#sequence = 0;
      }
    } catch (error) {
      throw error instanceof HoldfastError ? withOutcome(error, 'NOT_APPLIED') : error;
    }
    const request = { topic: this.topic, producer: this.#identity, sequence: ++this.#sequence };
    let attempts = 0;
    const response = await this.cluster.call(withRecords(RecordService.Produce, records), () => ({ ...request, isRetry: attempts++ > 0 }), { deadline });
    this.#identity = response.producer;
    return response.results;
  }
}
