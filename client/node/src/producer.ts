import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { ProduceResult__Output as ProduceResult } from './generated/holdfast/v1/ProduceResult';
import { checkInteger, checkNames, encodeRecord, RecordService } from './api';
import { type Cluster, RETRY_DELAY_MS } from './cluster';
import { Condition } from './condition';
import { fromItem, HoldfastError, withOutcome } from './errors';
import { type ProducerRecord, toApi } from './records';

export interface ProducerOptions {
  /** How long the producer tries to store a record. Default: 2 minutes. */
  deliveryTimeoutMs?: number;
  /** Memory for records that have no result yet. Default: 32 MiB. */
  bufferBytes?: number;
}

export type SendResult = Omit<ProduceResult, 'error' | 'sendAgain'>;

interface Pending {
  encoded: Uint8Array;
  bytes: number;
  number: number;
  deadline: number;
  resolve(result: SendResult): void;
  reject(error: unknown): void;
}

/** For the objects of each record and header. It also keeps their number in a request below the limit of the API. */
const OVERHEAD_BYTES = 256;
const REQUEST_BYTES = 1 << 20;

/** Stores each record once, and the records of a key in order. Records that arrive during a request form the next one. */
export class Producer implements AsyncDisposable {
  readonly #deliveryTimeoutMs: number;
  readonly #bufferBytes: number;
  /** The records without a result, oldest first. */
  readonly #buffer: Pending[] = [];
  readonly #changed = new Condition();
  #lastReady = Promise.resolve();
  #bytes = 0;
  #count = 0;
  #sequence = 0;
  #identity?: Buffer;
  #isClosed = false;

  constructor(private readonly cluster: Cluster, readonly topic: string, options: ProducerOptions) {
    checkNames(options, ['deliveryTimeoutMs', 'bufferBytes']);
    this.#deliveryTimeoutMs = checkInteger('deliveryTimeoutMs', options.deliveryTimeoutMs ?? 120_000, 1);
    this.#bufferBytes = checkInteger('bufferBytes', options.bufferBytes ?? 32 << 20, 1);
  }

  /** Resolves when the record is stored. If the buffer is full, it rejects with BUFFER_FULL: see `ready`. */
  send(record: ProducerRecord): Promise<SendResult> {
    return new Promise((resolve, reject) => this.#add(record, resolve, reject));
  }

  /** Sends the records as fast as the cluster takes them, and waits for their results. Stops at the first failure, and throws it. */
  async sendAll(records: Iterable<ProducerRecord> | AsyncIterable<ProducerRecord>): Promise<void> {
    const failures: unknown[] = [];
    try {
      for await (const record of records) {
        while (this.#isFull) await this.#progress();
        if (failures.length) break;
        this.#add(record, () => undefined, (error) => failures.push(error));
      }
    } finally {
      await this.flush();
    }
    if (failures.length) throw failures[0];
  }

  /** Waits until the buffer has room for one record. Call `send` right after it. */
  ready(): Promise<void> {
    // Callers take turns, so that each one sees the record of the one before.
    return this.#lastReady = this.#lastReady.then(async () => {
      while (this.#isFull) await this.#progress();
    });
  }

  /** Waits until each record that was sent before has its result. */
  async flush(): Promise<void> {
    const count = this.#count;
    while (this.#buffer.length && this.#buffer[0].number < count) await this.#changed.wait();
  }

  /** Refuses further records, and flushes. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.flush();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #isFull(): boolean {
    return this.#bytes >= this.#bufferBytes;
  }

  async #progress(): Promise<void> {
    await this.#changed.wait();
    // The next request leaves first, so the caller fills the buffer while the cluster works.
    if (this.#buffer.length) await sleep(1);
  }

  #add(record: ProducerRecord, resolve: Pending['resolve'], reject: Pending['reject']): void {
    if (this.#isClosed) throw new HoldfastError('CLOSED', 'the producer is closed');
    if (this.#isFull) throw new HoldfastError('BUFFER_FULL', 'await ready() before send(), or use sendAll(): the buffer is full');
    const message = toApi(record);
    const encoded = encodeRecord(message);
    const bytes = encoded.length + OVERHEAD_BYTES * (1 + (message.headers?.length ?? 0));
    this.#bytes += bytes;
    this.#buffer.push({ encoded, bytes, number: this.#count++, deadline: performance.now() + this.#deliveryTimeoutMs, resolve, reject });
    if (this.#buffer.length === 1) void this.#run();
  }

  async #run(): Promise<void> {
    this.cluster.active.add(this);
    while (this.#buffer.length) {
      await nextTurn();
      const batch = this.#nextBatch();
      const again: Pending[] = [];
      try {
        const results = await this.#produce(batch);
        batch.forEach((pending, i) => {
          const { sendAgain, error, partition, offset, duplicate, scheduleId } = results[i];
          if (sendAgain) again.push(pending);
          else if (error) pending.reject(fromItem(error));
          else pending.resolve({ partition, offset, duplicate, scheduleId });
        });
      } catch (error) {
        batch.forEach((pending) => pending.reject(error));
      }
      this.#buffer.splice(0, batch.length, ...again);
      this.#bytes -= bytesOf(batch) - bytesOf(again);
      this.#changed.notify();
      if (again.length === batch.length) await sleep(RETRY_DELAY_MS);
    }
    this.cluster.active.delete(this);
  }

  /** A request has the deadline of its last record. So its records must be of about the same age. */
  #nextBatch(): Pending[] {
    const deadlineMax = this.#buffer[0].deadline + this.#deliveryTimeoutMs / 10;
    let bytes = 0;
    const end = this.#buffer.findIndex((pending) => (bytes += pending.bytes) > REQUEST_BYTES || pending.deadline > deadlineMax);
    return this.#buffer.slice(0, end < 0 ? undefined : Math.max(end, 1));
  }

  async #produce(batch: Pending[]): Promise<ProduceResult[]> {
    const { deadline } = batch[batch.length - 1];
    if (performance.now() >= deadline) throw new HoldfastError('DEADLINE_EXPIRED', 'check the cluster: the delivery timeout has passed');
    try {
      this.#identity ??= (await this.cluster.call(RecordService.Produce, () => ({ topic: this.topic }), { deadline })).producer;
    } catch (error) {
      throw error instanceof HoldfastError ? withOutcome(error, 'NOT_APPLIED') : error;
    }
    const request = { topic: this.topic, producer: this.#identity, sequence: ++this.#sequence };
    const records = batch.map(({ encoded }) => encoded);
    const requestSerialize = (isRetry: boolean) => Buffer.concat([RecordService.Produce.requestSerialize({ ...request, isRetry }), ...records]);
    let attempts = 0;
    const response = await this.cluster.call({ ...RecordService.Produce, requestSerialize }, () => attempts++ > 0, { deadline });
    this.#identity = response.producer;
    return response.results;
  }
}

const bytesOf = (records: Pending[]): number => records.reduce((sum, { bytes }) => sum + bytes, 0);
