import { type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { Condition } from './condition';
import { fromStatus, type HoldfastError, unavailable } from './errors';

/** A node sends something on each stream every 5 s. */
export const SILENCE_MAX_MS = 15_000;

/** One streaming call. It fails if the node is silent while the client waits for it. */
export class Stream<Request, Response> {
  failure?: HoldfastError;
  #hasEnded = false;
  readonly #changed = new Condition();

  constructor(private readonly call: ClientDuplexStream<Request, Response>) {
    call.on('readable', this.#changed.notify);
    call.on('error', (error: ServiceError) => this.#end(fromStatus(error)));
    call.on('end', () => this.#end());
  }

  write(request: Request): void {
    if (!this.#hasEnded && !this.call.writableEnded) this.call.write(request);
  }

  /** Returns nothing after the last response, or when the signal is aborted. */
  async read(signal?: AbortSignal): Promise<Response | undefined> {
    const timer = setTimeout(() => this.#end(unavailable('the node has stopped answering')), SILENCE_MAX_MS);
    signal?.addEventListener('abort', this.#changed.notify);
    let response: Response | undefined;
    while (!signal?.aborted && !(response = this.call.read() as Response | undefined) && !this.#hasEnded) await this.#changed.wait();
    signal?.removeEventListener('abort', this.#changed.notify);
    clearTimeout(timer);
    return response ?? undefined;
  }

  /** Closes this side, and waits until the node has closed the other one. */
  async finish(): Promise<void> {
    this.call.end();
    const signal = AbortSignal.timeout(SILENCE_MAX_MS);
    while (await this.read(signal));
    if (signal.aborted) this.#end(unavailable('the node has not ended the stream'));
  }

  cancel(): void {
    this.#end();
  }

  #end(failure?: HoldfastError): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.failure = failure;
    this.call.cancel();
    this.#changed.notify();
  }
}
