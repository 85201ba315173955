import type { Cluster } from './cluster';
import { closed } from './errors';
import { onAbort, wait, type WaitOptions } from './waiting';

/** The life of a reader, consumer, worker, subscription or checker: it runs once, until the application or the client stops it. */
export abstract class Receiver implements AsyncDisposable {
  readonly #stopper = new AbortController();
  protected readonly stopped: AbortSignal = this.#stopper.signal;
  #stopListening?: () => void;
  #hasRun = false;
  #isClosed = false;

  constructor(protected readonly cluster: Cluster, private readonly signal?: AbortSignal) {}

  /** Takes no further records. Those that the application is working on still count. */
  readonly stop = (): void => this.#stopper.abort();

  /** Stops. A consumer commits and leaves its group, but does not wait for its loop. A worker waits for its handlers. */
  close(options: WaitOptions = {}): Promise<void> {
    this.#isClosed = true;
    this.stop();
    const finished = Promise.resolve(this.finish()).finally(() => this.end());
    return wait('close', options, () => finished);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Runs after `stop`, perhaps several times. */
  protected abstract finish(): Promise<void> | void;

  /** Call it when the program starts to take records. */
  protected begin(): void {
    const kind = this.constructor.name.toLowerCase();
    if (this.#hasRun) throw new TypeError(`a ${kind} runs only once: create another one`);
    if (this.#isClosed) throw closed(kind);
    this.#hasRun = true;
    this.register();
  }

  /** From now on, the client closes this receiver, and the signal stops it. */
  protected register(): void {
    this.cluster.receivers.add(this);
    this.#stopListening ??= onAbort(this.signal, this.stop);
  }

  protected end(): void {
    this.cluster.receivers.delete(this);
    this.#stopListening?.();
  }
}
