import { setTimeout as sleep } from 'node:timers/promises';
import { recordEncoder } from './api';
import { BUFFER_BYTES } from './buffer';
import { check, checkMillis, checkOptions } from './checks';
import { type Cluster, RETRY_DELAY_MS } from './cluster';
import { Consumer } from './consumer';
import { hasReason, HoldfastError, isTemporary } from './errors';
import { takeInput, type TakenInput } from './inputs';
import type { Delivery } from './job';
import { encodeWith, type ProducerRecord, type ReceivedRecord, REQUEST_BYTES, toApi } from './records';
import { type Publish, TransactionalId } from './transactional-id';
import { wait, WAIT_KINDS, type WaitOptions } from './waiting';
import { Worker } from './worker';

export interface TransactionsOptions {
  /** The cluster aborts a transaction whose commit takes longer. It also limits the opening. Default: 60 s. */
  timeoutMs?: number;
  /** Ends the opening. */
  signal?: AbortSignal;
}

export interface RunOptions extends WaitOptions {
  /** A consumer, for the records that its loop is working on, or a job. They count as processed only if the transaction commits. */
  input?: Consumer | Delivery;
}

export interface Transaction {
  /** Collects a record in memory, until the commit. */
  send(topic: string, record: ProducerRecord): void;
}

const encoder = recordEncoder('PublishRequest');

/** The transactions of one transactional id. Their handlers can overlap, but they commit one at a time. */
export class Transactions {
  private constructor(private readonly cluster: Cluster, private readonly id: TransactionalId) {}

  /** @internal */
  static async open(cluster: Cluster, name: string, options: TransactionsOptions): Promise<Transactions> {
    check('id', name, 'string');
    checkOptions(options, WAIT_KINDS);
    const timeoutMs = checkMillis('timeoutMs', options.timeoutMs, 100) ?? 60_000;
    const id = new TransactionalId(cluster, name, timeoutMs);
    await cluster.within('transactions', { timeoutMs, signal: options.signal }, (patience) => id.next(patience));
    return new Transactions(cluster, id);
  }

  /** Commits when the handler returns, and aborts when it throws. */
  async run<Result>(handler: (transaction: Transaction) => Result | Promise<Result>, options: RunOptions = {}): Promise<Result> {
    // A loop counts an input as processed unless a transaction has taken it, so this comes before all that can fail.
    const taken = takeInput(options?.input);
    const draft = new Draft(this.cluster);
    try {
      check('the handler', handler, 'function');
      checkOptions(options, { input: 'any', ...WAIT_KINDS });
      const { timeoutMs, signal } = options;
      const { result, failure } = await wait('the transaction', { timeoutMs, signal }, () => this.#attempt(handler, draft, taken, signal));
      if (failure) throw failure;
      return result;
    } finally {
      // A handler that is still running must neither hold the input nor commit later.
      if (!draft.isSealed) taken.end('NOT_APPLIED');
      draft.seal();
    }
  }

  /**
   * Processes each record or job in exactly one committed transaction, until the source stops. It continues after temporary failures.
   * An exception of the handler ends the loop of a consumer, and retries a job.
   */
  process(source: Consumer, handler: (records: ReceivedRecord[], transaction: Transaction) => unknown): Promise<void>;
  process(source: Worker, handler: (job: Delivery, transaction: Transaction) => unknown): Promise<void>;
  async process(source: Consumer | Worker, handler: (input: never, transaction: Transaction) => unknown): Promise<void> {
    check('the handler', handler, 'function');
    let fatal: HoldfastError | undefined;
    const step = async (item: ReceivedRecord[] | Delivery, input: Consumer | Delivery) => {
      const { failure } = await this.#attempt((transaction) => handler(item as never, transaction), new Draft(this.cluster), takeInput(input));
      if (!failure) return;
      if (canContinueAfter(failure)) {
        this.cluster.warn(`a transaction of ${this.id.name} has failed, so its records can come again`, failure);
        await sleep(RETRY_DELAY_MS);
      } else if (hasReason(failure, 'RECORD_TOO_LARGE', 'INVALID_REQUEST', 'INVALID_BATCH')) {
        throw failure; // only this input has the fault
      } else {
        fatal ??= failure;
        source.stop();
      }
    };
    if (source instanceof Worker) await source.run((job) => step(job, job));
    else if (source instanceof Consumer) for await (const records of source.batches()) await step(records, source);
    else throw new TypeError('process takes a consumer or a worker');
    if (fatal) throw fatal;
  }

  /** Throws the exception of the handler, and returns the failure of the commit. */
  async #attempt<Result>(handler: (transaction: Transaction) => Result | Promise<Result>, draft: Draft, { input, end }: TakenInput,
    signal?: AbortSignal): Promise<{ result: Result; failure?: HoldfastError }> {
    try {
      const result = await handler(draft);
      signal?.throwIfAborted();
      draft.checkOpen();
      const failure = await this.id.commit(draft.seal(), input);
      end(failure?.outcome ?? 'APPLIED');
      return { result, failure };
    } finally {
      end(draft.isSealed ? 'UNKNOWN' : 'NOT_APPLIED');
      draft.seal();
    }
  }
}

/** The records of a transaction before its commit. */
class Draft implements Transaction {
  readonly #requests: Publish[] = [];
  readonly #lastRequests = new Map<string, Publish & { bytes: number }>();
  #bytes = 0;
  #isSealed = false;

  constructor(private readonly cluster: Cluster) {}

  send(topic: string, record: ProducerRecord): void {
    check('topic', topic, 'string');
    this.checkOpen();
    const message = toApi(record, topic, this.cluster.hooks);
    if (message.deliverAt) throw new TypeError('a transaction cannot send a scheduled record');
    const { encoded, bytes } = encodeWith(encoder, message);
    if (this.#bytes + bytes > BUFFER_BYTES) throw new HoldfastError('BUFFER_FULL', 'send less: a transaction holds at most 32 MiB');
    this.#bytes += bytes;
    let request = this.#lastRequests.get(topic);
    if (!request || request.bytes + bytes > REQUEST_BYTES) {
      request = { topic, records: [], bytes: 0 };
      this.#requests.push(request);
      this.#lastRequests.set(topic, request);
    }
    request.records.push(encoded);
    request.bytes += bytes;
  }

  get isSealed(): boolean {
    return this.#isSealed;
  }

  checkOpen(): void {
    if (this.#isSealed) throw new HoldfastError('TRANSACTION_NOT_OPEN', 'await all work inside the handler: its transaction has ended');
  }

  seal(): Publish[] {
    this.#isSealed = true;
    return this.#requests;
  }
}

function canContinueAfter(failure: HoldfastError): boolean {
  // After CLOSED, the source has stopped.
  return isTemporary(failure) || failure.reason.startsWith('TRANSACTION_')
    || hasReason(failure, 'OWNERSHIP_LOST', 'MEMBER_FENCED', 'LEASE_LOST', 'CLOSED');
}
