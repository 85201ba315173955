"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Sends = void 0;
const node_async_hooks_1 = require("node:async_hooks");
const errors_1 = require("./errors");
const exit_1 = require("./exit");
const watermark_1 = require("./watermark");
const FAILURES_MAX = 1_000;
const WARNING_INTERVAL_MS = 1_000;
const handled = new node_async_hooks_1.AsyncLocalStorage();
/** The promise of a send. `await` calls the `then` of a subclass, so it knows whether the program looks at the result. */
class Receipt extends Promise {
    static [Symbol.species] = Promise;
    isWatched = false;
    onWatched;
    then(onStored, onFailed) {
        if (!this.isWatched)
            this.onWatched?.();
        this.isWatched = true;
        return super.then(onStored, onFailed);
    }
    /** Its failure is no unhandled rejection, because a flush, a close or an input reports it. */
    mute() {
        void super.then(undefined, () => undefined);
    }
}
/** Follows all sends of a client, so that no input is acknowledged before its results are stored. */
class Sends {
    warnings;
    /** An acknowledgement waits for these. */
    all = new watermark_1.Watermark();
    /** A reply waits for these. They lack the replies that still wait, which would leave one at a time otherwise. */
    records = new watermark_1.Watermark();
    #count = 0;
    #openSpans = 0;
    #lastEnd = 0;
    #failures = new Map();
    #lastFailed = -1;
    /** What remains of the failures beyond the limit. */
    #forgotten;
    #unreported = new Map();
    #isReviewDue = false;
    #warnedAt = -Infinity;
    #stopWatchingExit;
    constructor(warnings) {
        this.warnings = warnings;
    }
    get count() {
        return this.#count;
    }
    /** `start` must call one of its arguments once, or throw. */
    track(source, start, isReply = false) {
        const [number, owner] = [this.#count++, this.#handledSpan()];
        let resolve;
        let reject;
        const receipt = new Receipt((...settlers) => ([resolve, reject] = settlers));
        const fail = (error) => {
            if (!receipt.isWatched)
                this.#keep(number, { error, source, owner, isReported: false, seenAt: Infinity }, receipt);
            reject(error);
            this.#finish(number);
        };
        this.all.add(number);
        if (!isReply)
            this.records.add(number);
        try {
            start((result) => {
                resolve(result);
                this.#finish(number);
            }, fail);
        }
        catch (error) {
            fail(error);
        }
        return receipt;
    }
    /** For work that sends later, or that can end before its records. */
    follow(source, work, isReply = false) {
        return this.track(source, (resolve, reject) => void work().then(resolve, reject), isReply);
    }
    /** The program begins to work on an input. Call `end` after it. */
    begin() {
        this.#openSpans++;
        return { first: this.#count, end: Infinity };
    }
    /** The sends of the handler belong to this span alone. */
    handle(span, handler) {
        return handled.run(span, handler);
    }
    /** Whether the caller is the handler of this span. */
    isHandling(span) {
        return span !== undefined && span === this.#handledSpan();
    }
    end(span) {
        if (span.end !== Infinity)
            return span;
        this.#openSpans--;
        span.end = this.#lastEnd = this.#count;
        return span;
    }
    /** Why the input must not be acknowledged. Call it when the sends before `end` are done. */
    refusal(span, end = span.end) {
        if (this.#lastFailed < span.first || span.first === end)
            return undefined;
        const failures = [...this.#failures]
            .filter(([number, { owner = span, seenAt }]) => number >= span.first && number < end && owner === span && seenAt >= end)
            .map(([, failure]) => failure);
        if (this.#forgotten && this.#forgotten.last >= span.first)
            failures.push(this.#forgotten.failure);
        return this.#summary(failures);
    }
    /** Waits for the sends of a span so far, and throws its refusal. The caller then changes nothing. */
    async confirm(span, awaited = this.all) {
        const end = Math.min(span.end, this.#count);
        await awaited.reach(end);
        const error = this.refusal(span, end);
        if (error instanceof errors_1.HoldfastError)
            throw new errors_1.HoldfastError(error.reason, error.message, 'NOT_APPLIED', error.retryAfterMs, error.details);
        if (error)
            throw new errors_1.HoldfastError('INVALID_REQUEST', error.message);
    }
    /** The span of the running handler, or else one from this number on. */
    spanSince(first) {
        return this.#handledSpan() ?? { first, end: Infinity };
    }
    /** Throws the unreported failures of a source, or of all. A handler does not get those of other handlers. */
    report(source) {
        const own = this.#handledSpan();
        const failures = [...this.#unreported.values(), ...this.#failures.values()].filter((failure) => !failure.isReported
            && (!source || failure.source === source) && (!own || (failure.owner ?? own) === own));
        // With several open inputs, the caller may not be the one whose send has failed.
        for (const failure of failures)
            if (failure.owner ? failure.owner === own : this.#openSpans <= 1)
                this.#see(failure);
        const error = this.#summary(failures);
        if (error)
            throw error;
    }
    #handledSpan() {
        const span = handled.getStore();
        return span?.end === Infinity ? span : undefined;
    }
    #finish(number) {
        this.all.finish(number);
        this.records.finish(number);
    }
    #keep(number, failure, receipt) {
        this.#failures.set(number, failure);
        this.#lastFailed = Math.max(this.#lastFailed, number);
        receipt.mute();
        receipt.onWatched = () => {
            this.#see(failure);
            if (this.#lastEnd <= number || failure.owner?.end === Infinity)
                this.#failures.delete(number); // no input waits for it
        };
        if (!this.#isReviewDue)
            setImmediate(this.#review);
        this.#isReviewDue = true;
        this.#stopWatchingExit ??= (0, exit_1.onExit)(() => this.#reportAtExit());
    }
    #see(failure) {
        [failure.isReported, failure.seenAt] = [true, Math.min(failure.seenAt, this.#count++)];
    }
    /** Runs when the program has had the time to await the latest failures. */
    #review = () => {
        this.#isReviewDue = false;
        for (const [number, failure] of this.#failures) {
            if (this.#failures.size <= FAILURES_MAX)
                break;
            this.#failures.delete(number);
            if (!failure.isReported)
                this.#unreported.set(failure.source.destination, failure);
            this.#forgotten = { last: Math.max(number, this.#forgotten?.last ?? 0), failure };
        }
        const unseen = [...this.#failures.values()].findLast(({ isReported }) => !isReported);
        this.#tidy();
        if (!unseen || performance.now() - this.#warnedAt < WARNING_INTERVAL_MS)
            return;
        this.#warnedAt = performance.now();
        this.warnings.warnAtOnce(`a record for ${unseen.source.destination} has failed`, unseen.error);
    };
    #tidy() {
        for (const [destination, { isReported }] of this.#unreported)
            if (isReported)
                this.#unreported.delete(destination);
        if (this.#unreported.size || this.#failures.values().some(({ isReported }) => !isReported))
            return;
        this.#stopWatchingExit?.();
        this.#stopWatchingExit = undefined;
    }
    #reportAtExit() {
        try {
            this.report();
        }
        catch (error) {
            process.exitCode ||= 1;
            const reason = error instanceof errors_1.HoldfastError ? error.reason : 'a failure';
            this.warnings.warnAtOnce(`await the sends, flush() or close(): the program ends, and has not seen ${reason}`, error);
        }
    }
    /** The failures count as reported. The outcome is NOT_APPLIED only if that holds for each. */
    #summary(failures) {
        if (!failures.length)
            return undefined;
        for (const failure of failures)
            failure.isReported = true;
        this.#tidy();
        const { error, source } = failures.find((one) => one.error instanceof errors_1.HoldfastError && one.error.outcome !== 'NOT_APPLIED') ?? failures[0];
        const others = failures.length > 1 ? `, and so have ${failures.length - 1} more` : '';
        const message = `${(0, errors_1.messageOf)(error)}; a record for ${source.destination} has failed${others}`;
        return error instanceof errors_1.HoldfastError
            ? new errors_1.HoldfastError(error.reason, message, error.outcome, error.retryAfterMs, error.details)
            : new Error(message, { cause: error });
    }
}
exports.Sends = Sends;
