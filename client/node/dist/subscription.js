"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Subscription = void 0;
const api_1 = require("./api");
const checks_1 = require("./checks");
const iterator_1 = require("./iterator");
const publisher_1 = require("./publisher");
const receiver_1 = require("./receiver");
const records_1 = require("./records");
const waiting_1 = require("./waiting");
/** Yields each stored message once. It yields a live message only while it is connected and keeps up. */
class Subscription extends receiver_1.Receiver {
    publisher;
    options;
    #request;
    #responses;
    #response;
    #stream;
    #position;
    #positionBeforeLast;
    #iterator;
    constructor(cluster, publisher, subjects, options) {
        (0, checks_1.checkOptions)(options, {
            group: 'string', live: 'boolean', start: 'any', lastValues: 'boolean', after: 'string', onMissed: 'function', timeoutMs: 'any', signal: 'AbortSignal',
        });
        super(cluster, options.signal);
        this.publisher = publisher;
        this.options = options;
        const { group, live, start, lastValues, after } = options;
        if (typeof start === 'number')
            throw new TypeError("start must be 'earliest', 'latest' or a Date");
        if (start !== undefined && lastValues)
            throw new TypeError('give start or lastValues, not both');
        this.#request = { subjects, group, live, messagePositions: true };
        this.#position = after || undefined;
    }
    /** @internal */
    static async open(cluster, publisher, subjects, options) {
        const subscription = new Subscription(cluster, publisher, subjects, options);
        const { timeoutMs, signal } = options;
        await cluster.within('subscribe', { timeoutMs, signal }, ({ deadline }) => subscription.#open(deadline)).catch(async (error) => {
            await subscription.close();
            throw error;
        });
        return subscription;
    }
    /** Covers the stored messages that the loop has got. Save it for the option `after`. */
    get position() {
        return this.#iterator && (0, iterator_1.hasUnread)(this.#iterator) ? this.#positionBeforeLast : this.#position;
    }
    [Symbol.asyncIterator]() {
        const iterator = (0, iterator_1.raceable)(this.#read(), this.stop, this.#take);
        this.#iterator ??= iterator;
        return iterator;
    }
    async #open(deadline) {
        const { start, lastValues } = this.options;
        const begin = lastValues ? { lastValues } : start === undefined ? {} : { start: (0, records_1.startAt)(start) };
        const request = () => ({ ...this.#request, ...(this.#position ? { after: this.#position } : begin) });
        this.register();
        this.#responses = this.cluster.stream(api_1.Subscribe, request, { signal: this.stopped, deadline });
        await this.#receive();
        // A subscription that is stopped before its loop must not keep the process alive.
        (0, waiting_1.onAbort)(this.stopped, () => {
            this.finish();
            this.end();
        });
    }
    async #receive() {
        const { done, value } = await this.#responses.next();
        if (done)
            return this.stop();
        const [response, stream] = value;
        if (this.#stream && stream !== this.#stream)
            this.#report({ kind: 'reconnected' }, 'has reconnected, and may have missed live messages');
        this.#stream = stream;
        this.#reportGaps(response);
        this.#response = response;
        if (!response.hasMessages)
            this.#take();
    }
    async *#read() {
        this.begin();
        try {
            while (!this.stopped.aborted) {
                const message = this.#take();
                if (message)
                    yield message;
                else
                    await this.#receive();
            }
        }
        finally {
            await this.close();
        }
    }
    #take = () => {
        if (this.stopped.aborted)
            return undefined;
        const message = this.#response?.nextMessage();
        if (message)
            this.#positionBeforeLast = this.#position;
        this.#position = (message ?? this.#response)?.position || this.#position;
        return message && new publisher_1.Message(this.publisher, message.record, message.stored, message.lastValue);
    };
    #reportGaps({ dropped, missed }) {
        if (dropped)
            this.#report({ kind: 'dropped', count: dropped }, `is too slow, and has missed ${dropped} live messages`);
        for (const { partition: place, fromOffset, untilOffset } of missed) {
            const { topic, partition } = place;
            this.#report({ kind: 'deleted', topic, partition, fromOffset, untilOffset }, `has missed the offsets ${fromOffset} to ${untilOffset - 1} of ${topic}/${partition}, which were deleted`);
        }
    }
    #report(missed, message) {
        if (this.options.onMissed)
            this.options.onMissed(missed);
        else
            this.cluster.warn(`the subscription to ${this.#request.subjects.join(', ')} ${message}`);
    }
    finish() {
        this.#stream?.cancel();
    }
}
exports.Subscription = Subscription;
