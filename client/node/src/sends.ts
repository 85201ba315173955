import { AsyncLocalStorage } from 'node:async_hooks';
import { HoldfastError, messageOf } from './errors';
import { onExit } from './exit';
import { Watermark } from './watermark';

/** The numbers of the sends that began while the program worked on an input. `end` is exclusive. */
export interface Span {
  first: number;
  end: number;
}

/** A producer, or the publisher of the client. */
export interface Source {
  readonly destination: string;
}

interface Failure {
  error: unknown;
  source: Source;
  /** The job whose handler has sent the record. Without one, the failure concerns each input of its time. */
  owner?: Span;
  isReported: boolean;
  /** On the count of the sends. An input that has ended before still comes again. */
  seenAt: number;
}

interface Warnings {
  warnAtOnce(message: string, cause?: unknown): void;
}

const FAILURES_MAX = 1_000;
const WARNING_INTERVAL_MS = 1_000;

const handled = new AsyncLocalStorage<Span>();

/** The promise of a send. `await` calls the `then` of a subclass, so it knows whether the program looks at the result. */
class Receipt<T> extends Promise<T> {
  static override readonly [Symbol.species] = Promise;
  isWatched = false;
  onWatched?: () => void;

  override then<A = T, B = never>(
    onStored?: ((value: T) => A | PromiseLike<A>) | null, onFailed?: ((reason: unknown) => B | PromiseLike<B>) | null): Promise<A | B> {
    if (!this.isWatched) this.onWatched?.();
    this.isWatched = true;
    return super.then(onStored, onFailed);
  }

  /** Its failure is no unhandled rejection, because a flush, a close or an input reports it. */
  mute(): void {
    void super.then(undefined, () => undefined);
  }
}

/** Follows all sends of a client, so that no input is acknowledged before its results are stored. */
export class Sends {
  /** An acknowledgement waits for these. */
  readonly all = new Watermark();
  /** A reply waits for these. They lack the replies that still wait, which would leave one at a time otherwise. */
  readonly records = new Watermark();
  #count = 0;
  #openSpans = 0;
  #lastEnd = 0;
  readonly #failures = new Map<number, Failure>();
  #lastFailed = -1;
  /** What remains of the failures beyond the limit. */
  #forgotten?: { last: number; failure: Failure };
  readonly #unreported = new Map<string, Failure>();
  #isReviewDue = false;
  #warnedAt = -Infinity;
  #stopWatchingExit?: () => void;

  constructor(private readonly warnings: Warnings) {}

  get count(): number {
    return this.#count;
  }

  /** `start` must call one of its arguments once, or throw. */
  track<T>(source: Source, start: (resolve: (result: T) => void, reject: (error: unknown) => void) => void, isReply = false): Promise<T> {
    const [number, owner] = [this.#count++, this.#handledSpan()];
    let resolve!: (result: T) => void;
    let reject!: (error: unknown) => void;
    const receipt = new Receipt<T>((...settlers) => ([resolve, reject] = settlers));
    const fail = (error: unknown) => {
      if (!receipt.isWatched) this.#keep(number, { error, source, owner, isReported: false, seenAt: Infinity }, receipt);
      reject(error);
      this.#finish(number);
    };
    this.all.add(number);
    if (!isReply) this.records.add(number);
    try {
      start((result) => {
        resolve(result);
        this.#finish(number);
      }, fail);
    } catch (error) {
      fail(error);
    }
    return receipt;
  }

  /** For work that sends later, or that can end before its records. */
  follow<T>(source: Source, work: () => Promise<T>, isReply = false): Promise<T> {
    return this.track<T>(source, (resolve, reject) => void work().then(resolve, reject), isReply);
  }

  /** The program begins to work on an input. Call `end` after it. */
  begin(): Span {
    this.#openSpans++;
    return { first: this.#count, end: Infinity };
  }

  /** The sends of the handler belong to this span alone. */
  handle<T>(span: Span, handler: () => T): T {
    return handled.run(span, handler);
  }

  /** Whether the caller is the handler of this span. */
  isHandling(span?: Span): boolean {
    return span !== undefined && span === this.#handledSpan();
  }

  end(span: Span): Span {
    if (span.end !== Infinity) return span;
    this.#openSpans--;
    span.end = this.#lastEnd = this.#count;
    return span;
  }

  /** Why the input must not be acknowledged. Call it when the sends before `end` are done. */
  refusal(span: Span, end = span.end): Error | undefined {
    if (this.#lastFailed < span.first || span.first === end) return undefined;
    const failures = [...this.#failures]
      .filter(([number, { owner = span, seenAt }]) => number >= span.first && number < end && owner === span && seenAt >= end)
      .map(([, failure]) => failure);
    if (this.#forgotten && this.#forgotten.last >= span.first) failures.push(this.#forgotten.failure);
    return this.#summary(failures);
  }

  /** Waits for the sends of a span so far, and throws its refusal. The caller then changes nothing. */
  async confirm(span: Span, awaited = this.all): Promise<void> {
    const end = Math.min(span.end, this.#count);
    await awaited.reach(end);
    const error = this.refusal(span, end);
    if (error instanceof HoldfastError) throw new HoldfastError(error.reason, error.message, 'NOT_APPLIED', error.retryAfterMs, error.details);
    if (error) throw new HoldfastError('INVALID_REQUEST', error.message);
  }

  /** The span of the running handler, or else one from this number on. */
  spanSince(first: number): Span {
    return this.#handledSpan() ?? { first, end: Infinity };
  }

  /** Throws the unreported failures of a source, or of all. A handler does not get those of other handlers. */
  report(source?: Source): void {
    const own = this.#handledSpan();
    const failures = [...this.#unreported.values(), ...this.#failures.values()].filter((failure) => !failure.isReported
      && (!source || failure.source === source) && (!own || (failure.owner ?? own) === own));
    // With several open inputs, the caller may not be the one whose send has failed.
    for (const failure of failures) if (failure.owner ? failure.owner === own : this.#openSpans <= 1) this.#see(failure);
    const error = this.#summary(failures);
    if (error) throw error;
  }

  #handledSpan(): Span | undefined {
    const span = handled.getStore();
    return span?.end === Infinity ? span : undefined;
  }

  #finish(number: number): void {
    this.all.finish(number);
    this.records.finish(number);
  }

  #keep(number: number, failure: Failure, receipt: Receipt<unknown>): void {
    this.#failures.set(number, failure);
    this.#lastFailed = Math.max(this.#lastFailed, number);
    receipt.mute();
    receipt.onWatched = () => {
      this.#see(failure);
      if (this.#lastEnd <= number || failure.owner?.end === Infinity) this.#failures.delete(number); // no input waits for it
    };
    if (!this.#isReviewDue) setImmediate(this.#review);
    this.#isReviewDue = true;
    this.#stopWatchingExit ??= onExit(() => this.#reportAtExit());
  }

  #see(failure: Failure): void {
    [failure.isReported, failure.seenAt] = [true, Math.min(failure.seenAt, this.#count++)];
  }

  /** Runs when the program has had the time to await the latest failures. */
  readonly #review = (): void => {
    this.#isReviewDue = false;
    for (const [number, failure] of this.#failures) {
      if (this.#failures.size <= FAILURES_MAX) break;
      this.#failures.delete(number);
      if (!failure.isReported) this.#unreported.set(failure.source.destination, failure);
      this.#forgotten = { last: Math.max(number, this.#forgotten?.last ?? 0), failure };
    }
    const unseen = [...this.#failures.values()].findLast(({ isReported }) => !isReported);
    this.#tidy();
    if (!unseen || performance.now() - this.#warnedAt < WARNING_INTERVAL_MS) return;
    this.#warnedAt = performance.now();
    this.warnings.warnAtOnce(`a record for ${unseen.source.destination} has failed`, unseen.error);
  };

  #tidy(): void {
    for (const [destination, { isReported }] of this.#unreported) if (isReported) this.#unreported.delete(destination);
    if (this.#unreported.size || this.#failures.values().some(({ isReported }) => !isReported)) return;
    this.#stopWatchingExit?.();
    this.#stopWatchingExit = undefined;
  }

  #reportAtExit(): void {
    try {
      this.report();
    } catch (error) {
      process.exitCode ||= 1;
      const reason = error instanceof HoldfastError ? error.reason : 'a failure';
      this.warnings.warnAtOnce(`await the sends, flush() or close(): the program ends, and has not seen ${reason}`, error);
    }
  }

  /** The failures count as reported. The outcome is NOT_APPLIED only if that holds for each. */
  #summary(failures: Failure[]): Error | undefined {
    if (!failures.length) return undefined;
    for (const failure of failures) failure.isReported = true;
    this.#tidy();
    const { error, source } = failures.find((one) => one.error instanceof HoldfastError && one.error.outcome !== 'NOT_APPLIED') ?? failures[0];
    const others = failures.length > 1 ? `, and so have ${failures.length - 1} more` : '';
    const message = `${messageOf(error)}; a record for ${source.destination} has failed${others}`;
    return error instanceof HoldfastError
      ? new HoldfastError(error.reason, message, error.outcome, error.retryAfterMs, error.details)
      : new Error(message, { cause: error });
  }
}
