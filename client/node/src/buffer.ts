import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { now } from './clock';
import { type Cluster, RETRY_DELAY_MS } from './cluster';
import { HoldfastError } from './errors';
import { onExit } from './exit';
import { type Encoded, REQUEST_BYTES } from './records';
import { Condition } from './waiting';

export const BUFFER_BYTES = 32 << 20;

/** The result of a record that belongs in the next request. */
export const AGAIN = Symbol('again');

export type Results<Result> = (Result | HoldfastError | typeof AGAIN)[];

interface Pending<Result> extends Encoded {
  number: number;
  deadline: number;
  timeoutMs: number;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/** The records that have no result yet, oldest first. Records that arrive during a request form the next one. */
export class SendBuffer<Result> {
  readonly #records: Pending<Result>[] = [];
  readonly #changed = new Condition();
  #bytes = 0;
  #count = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly destination: string,
    private readonly bytesMax: number,
    private readonly send: (records: Uint8Array[], deadline: number) => Promise<Results<Result>>,
  ) {}

  get isFull(): boolean {
    return this.#bytes >= this.bytesMax;
  }

  add({ encoded, bytes }: Encoded, timeoutMs: number, resolve: (result: Result) => void, reject: (error: unknown) => void): void {
    this.#bytes += bytes;
    this.#records.push({ encoded, bytes, number: this.#count++, deadline: now() + timeoutMs, timeoutMs, resolve, reject });
    if (this.#records.length === 1) void this.#run();
  }

  /** Waits for the end of a request. */
  async progress(): Promise<void> {
    await this.#changed.wait();
    // The next request leaves first, so the caller fills the buffer while the cluster works.
    if (this.#records.length) await sleep(1);
  }

  /** Waits until each record that was added before has its result. */
  async flush(): Promise<void> {
    const count = this.#count;
    while (this.#records.length && this.#records[0].number < count) await this.#changed.wait();
  }

  async #run(): Promise<void> {
    this.cluster.buffers.add(this);
    const stopWatchingExit = onExit(() => this.cluster.warnAtOnce(
      `await client.close() before the process exits: ${this.#records.length} records for ${this.destination} may be lost`));
    while (this.#records.length) {
      await nextTurn();
      const batch = this.#nextBatch();
      const again: Pending<Result>[] = [];
      try {
        const { deadline, timeoutMs } = batch[batch.length - 1];
        if (now() >= deadline) throw new HoldfastError('DEADLINE_EXPIRED', `check the cluster: it has not taken the record within ${timeoutMs} ms`);
        const results = await this.send(batch.map(({ encoded }) => encoded), deadline);
        batch.forEach((pending, i) => {
          const result = results[i];
          if (result === AGAIN) again.push(pending);
          else if (result instanceof HoldfastError) pending.reject(result);
          else pending.resolve(result);
        });
      } catch (error) {
        batch.forEach((pending) => pending.reject(error));
      }
      this.#records.splice(0, batch.length, ...again);
      this.#bytes -= bytesOf(batch) - bytesOf(again);
      this.#changed.notify();
      if (again.length === batch.length) await this.#pause(again[0]);
    }
    this.cluster.buffers.delete(this);
    stopWatchingExit();
  }

  async #pause({ deadline, timeoutMs }: Pending<Result>): Promise<void> {
    this.cluster.reportDelay(`the cluster does not take records for ${this.destination}`, deadline - timeoutMs);
    await sleep(RETRY_DELAY_MS);
  }

  /** A request has the deadline of its last record. So its records must have about the same one. */
  #nextBatch(): Pending<Result>[] {
    const [first] = this.#records;
    let bytes = 0;
    const end = this.#records.findIndex((pending) =>
      (bytes += pending.bytes) > REQUEST_BYTES || Math.abs(pending.deadline - first.deadline) > Math.min(first.timeoutMs, pending.timeoutMs) / 10);
    return this.#records.slice(0, end < 0 ? undefined : Math.max(end, 1));
  }
}

const bytesOf = (records: Encoded[]): number => records.reduce((sum, { bytes }) => sum + bytes, 0);
