import { type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { after } from './clock';
import type { Connection } from './connection';
import { fromStatus, type HoldfastError, unavailable } from './errors';
import { Condition, onAbort } from './waiting';

/** A node sends something on most streams every 5 s. */
export const SILENCE_MAX_MS = 15_000;

/** One streaming call. It fails if the node is silent while the client waits for it. */
export class Stream<Request, Response> {
  failure?: HoldfastError;
  #hasEnded = false;
  readonly #changed = new Condition();
  readonly #unwatch: () => void;

  constructor(private readonly call: ClientDuplexStream<Request, Response>, private readonly connection: Connection) {
    call.on('readable', this.#changed.notify);
    call.on('error', (error: ServiceError) => this.cancel(fromStatus(error)));
    call.on('end', () => this.cancel());
    this.#unwatch = connection.watch((failure) => this.cancel(failure));
  }

  write(request: Request): void {
    if (!this.#hasEnded && !this.call.writableEnded) this.call.write(request);
  }

  /** Closes this side. */
  end(): void {
    this.call.end();
  }

  /** Returns nothing after the last response, or when the signal is aborted. */
  async read(signal?: AbortSignal, silenceMaxMs = SILENCE_MAX_MS): Promise<Response | undefined> {
    while (!signal?.aborted) {
      const response = this.call.read() as Response | null;
      if (response || this.#hasEnded) return response ?? undefined;
      const stopTimer = after(silenceMaxMs, () => this.cancel(unavailable('the node has stopped answering')));
      const stopListening = onAbort(signal, this.#changed.notify);
      await this.#changed.wait();
      stopListening();
      stopTimer();
      if (!this.#hasEnded) this.connection.heard();
    }
  }

  /** Closes this side, and waits until the node has closed the other one. */
  async finish(): Promise<void> {
    this.end();
    const stopTimer = after(SILENCE_MAX_MS, () => this.cancel(unavailable('the node has not ended the stream')));
    while (await this.read());
    stopTimer();
  }

  cancel(failure?: HoldfastError): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.failure = failure;
    this.#unwatch();
    this.call.cancel();
    this.#changed.notify();
  }
}
