import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, Metadata } from '@grpc/grpc-js';
import { checkInteger, type Method } from './api';
import { Connection } from './connection';
import { fromStatus, HoldfastError, unavailable, withOutcome } from './errors';
import { type ClientOptions, findSettings, type Settings } from './settings';
import { SILENCE_MAX_MS, Stream } from './stream';

interface Patience {
  /** On the clock of `performance.now()`. */
  deadline?: number;
  attemptMs?: number;
  /** Ends the retries, but not an attempt in progress. */
  signal?: AbortSignal;
}

export const RETRY_DELAY_MS = 100;
const RETRY_DELAY_MAX_MS = 1_000;

/** Sends all calls to one node, and moves to the next node when a call fails. */
export class Cluster {
  /** What the client must close: producers with records, and running readers, consumers and workers. */
  readonly active = new Set<{ close(): Promise<void> }>();
  readonly timeoutMs: number;
  readonly #settings: Settings;
  readonly #connections: Connection[];
  #current: number;
  #isClosed = false;

  constructor(private readonly options: ClientOptions) {
    this.#settings = findSettings(options);
    this.timeoutMs = checkInteger('requestTimeoutMs', options.requestTimeoutMs ?? 30_000, 1);
    this.#connections = this.#settings.addresses.map((address) => new Connection(address, this.#settings.certificates));
    this.#current = Math.floor(Math.random() * this.#connections.length);
  }

  /** Calls `request` for each attempt that has a connection. */
  call<Request, Response>(method: Method<Request, Response>, request: () => NoInfer<Request>, patience: Patience = {}): Promise<Response> {
    return this.#retry(patience, (channel, metadata, timeoutMs) => new Promise((resolve, reject) => {
      // Inside grpc-js, a mistake in the request would look like a broken connection.
      const bytes = method.requestSerialize(request());
      channel.makeUnaryRequest(method.path, () => bytes, method.responseDeserialize, bytes, metadata, { deadline: Date.now() + timeoutMs },
        (error, response) => (error ? reject(fromStatus(error)) : resolve(response!)));
    }));
  }

  /** The responses of a stream. Once it has worked, it is opened again for as long as it takes. The caller ends the last stream. */
  async *stream<Request, Response>(method: Method<Request, Response>, first: () => NoInfer<Request>, signal: AbortSignal, canEnd = false):
  AsyncGenerator<[Response, Stream<Request, Response>]> {
    const open = async (channel: Client, metadata: Metadata) => {
      const node = this.#current;
      const call = channel.makeBidiStreamRequest(method.path, method.requestSerialize, method.responseDeserialize, metadata);
      const stream = new Stream(call);
      stream.write(first());
      if (!method.requestStream) call.end();
      const opening = await stream.read(signal);
      if (!opening && stream.failure) throw stream.failure;
      return { node, stream, opening };
    };
    try {
      for (let deadline; !signal.aborted; deadline = Infinity) {
        const { node, stream, opening } = await this.#retry({ deadline, signal }, open);
        if (!opening || signal.aborted) stream.cancel();
        for (let response = opening; response; response = await stream.read(signal)) yield [response, stream];
        if (signal.aborted || (canEnd && !stream.failure)) return;
        const failure = stream.failure ?? unavailable('the node has ended the stream');
        // A token can expire while the stream is open.
        if (failure.retryAfterMs === undefined && failure.reason !== 'UNAUTHENTICATED') throw failure;
        this.#leave(node);
        await this.#pause(failure, Math.max(failure.retryAfterMs ?? 0, RETRY_DELAY_MS), signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async #retry<T>(patience: Patience, attempt: (channel: Client, metadata: Metadata, timeoutMs: number) => Promise<T>): Promise<T> {
    const { deadline = performance.now() + this.timeoutMs, attemptMs = SILENCE_MAX_MS, signal } = patience;
    let mayBeApplied = false;
    for (let failures = 0, renewals = 0; ; failures++) {
      const node = this.#current;
      try {
        if (this.#isClosed) throw new HoldfastError('CLOSED', 'the client is closed');
        const metadata = await this.#login();
        return await attempt(await this.#connections[node].open(), metadata, Math.min(attemptMs, deadline - performance.now()));
      } catch (error) {
        if (!(error instanceof HoldfastError)) throw error;
        const failure = mayBeApplied && error.outcome === 'NOT_APPLIED' ? withOutcome(error, 'UNKNOWN') : error;
        const mayHaveExpired = error.reason === 'UNAUTHENTICATED' && typeof this.#settings.authorization === 'function';
        if (error.retryAfterMs === undefined && (!mayHaveExpired || renewals++ > 0)) throw failure;
        mayBeApplied ||= error.outcome !== 'NOT_APPLIED';
        this.#leave(node);
        const backoffMs = Math.min(failures * RETRY_DELAY_MS, RETRY_DELAY_MAX_MS) * (0.5 + Math.random() / 2);
        const [delayMs, leftMs] = [Math.max(error.retryAfterMs ?? 0, backoffMs), deadline - performance.now()];
        if (leftMs > 0) await this.#pause(error, Math.min(delayMs, leftMs), signal);
        if (delayMs >= leftMs || signal?.aborted) throw failure;
      }
    }
  }

  async #login(): Promise<Metadata> {
    const metadata = new Metadata();
    const { authorization } = this.#settings;
    try {
      if (authorization) metadata.set('authorization', typeof authorization === 'string' ? authorization : await authorization());
    } catch (cause) {
      throw new HoldfastError('UNAUTHENTICATED', `cannot get a token: ${String(cause)}`, 'NOT_APPLIED', RETRY_DELAY_MAX_MS);
    }
    return metadata;
  }

  #leave(node: number): void {
    if (node === this.#current) this.#current = (node + 1) % this.#connections.length;
  }

  async #pause(error: HoldfastError, delayMs: number, signal?: AbortSignal): Promise<void> {
    this.options.onRetry?.(error);
    await sleep(delayMs, undefined, { signal }).catch(() => undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#connections.forEach((connection) => connection.close());
  }
}
