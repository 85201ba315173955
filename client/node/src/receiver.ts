import type { Cluster } from './cluster';

/** The life of a reader, consumer or worker: it runs once, until the application or the client stops it. */
export abstract class Receiver implements AsyncDisposable {
  readonly #stopper = new AbortController();
  protected readonly stopped: AbortSignal = this.#stopper.signal;
  #hasBegun = false;

  constructor(protected readonly cluster: Cluster, private readonly signal?: AbortSignal) {}

  /** Takes no further records. Those that the application is working on still count. */
  readonly stop = (): void => this.#stopper.abort();

  abstract close(): Promise<void>;

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  protected begin(): void {
    if (this.#hasBegun) throw new TypeError(`a ${this.constructor.name} runs only once: create another one`);
    this.#hasBegun = true;
    this.cluster.active.add(this);
    this.signal?.addEventListener('abort', this.stop);
    if (this.signal?.aborted) this.stop();
  }

  protected end(): void {
    this.cluster.active.delete(this);
    this.signal?.removeEventListener('abort', this.stop);
  }
}
