"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Producer = void 0;
const api_1 = require("./api");
const buffer_1 = require("./buffer");
const checks_1 = require("./checks");
const errors_1 = require("./errors");
const records_1 = require("./records");
const waiting_1 = require("./waiting");
const encoder = (0, api_1.recordEncoder)('ProduceRequest');
/** Stores each record once, and the records of a key in order. */
class Producer {
    cluster;
    topic;
    /** @internal */
    destination;
    #deliveryTimeoutMs;
    #buffer;
    #lastReady = Promise.resolve();
    #sequence = 0;
    #identity;
    #isClosed = false;
    constructor(cluster, topic, options) {
        this.cluster = cluster;
        this.topic = topic;
        (0, checks_1.checkNames)(options, ['deliveryTimeoutMs', 'bufferBytes']);
        this.#deliveryTimeoutMs = (0, checks_1.checkInteger)('deliveryTimeoutMs', options.deliveryTimeoutMs ?? 120_000, 1);
        const bufferBytes = (0, checks_1.checkInteger)('bufferBytes', options.bufferBytes ?? 32 << 20, 1);
        this.destination = `topic ${topic}`;
        this.#buffer = new buffer_1.SendBuffer(cluster, this.destination, bufferBytes, (records, deadline) => this.#send(records, deadline));
    }
    /** Resolves when the record is stored. If the buffer is full, it rejects with BUFFER_FULL: see `ready`. */
    send(record, options) {
        const send = () => this.cluster.sends.track(this, (resolve, reject) => this.#add(record, resolve, reject));
        // A function that is given to map or forEach also gets an index.
        return options === undefined || typeof options === 'number' ? send() : this.cluster.sends.follow(this, () => (0, waiting_1.wait)('send', options, send));
    }
    /** Sends the records as fast as the cluster takes them, and waits for their results. Stops at the first failure, and throws it. */
    sendAll(records, options = {}) {
        const failures = [];
        let last;
        const sendAll = () => (0, waiting_1.wait)('sendAll', options, async () => {
            try {
                for await (const record of records) {
                    while (this.#buffer.isFull)
                        await this.#buffer.progress();
                    if (failures.length)
                        break;
                    last = this.send(record).catch((error) => failures.push(error));
                }
            }
            finally {
                await this.#buffer.flush();
                await last;
            }
            if (failures.length)
                throw failures[0];
        }).catch((error) => {
            failures.push(error); // stops the loop after a timeout
            throw error;
        });
        // An acknowledgement cannot wait for the end of a stream, which may have none.
        return Array.isArray(records) ? this.cluster.sends.follow(this, sendAll) : sendAll();
    }
    /** Waits until the buffer has room for one record. Call `send` right after it. */
    ready(options) {
        if (options !== undefined)
            return (0, waiting_1.wait)('ready', options, () => this.ready());
        // Callers take turns, so that each one sees the record of the one before.
        return this.#lastReady = this.#lastReady.then(async () => {
            while (this.#buffer.isFull)
                await this.#buffer.progress();
        });
    }
    /** Waits until each record that was sent before has its result. Rejects if one has failed whose promise has no handler. */
    flush(options = {}) {
        return (0, waiting_1.wait)('flush', options, () => this.#buffer.flush()).then(() => this.cluster.sends.report(this));
    }
    /** Refuses further records, and flushes. */
    close(options = {}) {
        this.#isClosed = true;
        return this.flush(options);
    }
    [Symbol.asyncDispose]() {
        return this.close();
    }
    #add(record, resolve, reject) {
        if (this.#isClosed)
            throw (0, errors_1.closed)('producer');
        if (this.#buffer.isFull)
            throw new errors_1.HoldfastError('BUFFER_FULL', 'await ready() before send(), or use sendAll(): the buffer is full');
        this.#buffer.add((0, records_1.encodeWith)(encoder, (0, records_1.toApi)(record, this.topic, this.cluster.hooks)), this.#deliveryTimeoutMs, resolve, reject);
    }
    async #send(records, deadline) {
        let results;
        try {
            results = (await this.#produce(records, deadline)).map(({ sendAgain, error, partition, offset, duplicate, scheduleId }) => (sendAgain ? buffer_1.AGAIN : error ? (0, errors_1.fromItem)(error) : { partition, offset, duplicate, scheduleId }));
        }
        catch (error) {
            if (!(error instanceof errors_1.HoldfastError))
                throw error;
            results = records.map(() => error);
        }
        return results.map((result) => {
            if (!(0, errors_1.hasReason)(result, 'TOPIC_DELETED'))
                return result;
            // Only a new identity can write to a new topic with the same name.
            this.#identity = undefined;
            return result.outcome === 'NOT_APPLIED' ? buffer_1.AGAIN : result;
        });
    }
    async #produce(records, deadline) {
        try {
            if (!this.#identity) {
                this.#identity = (await this.cluster.call(api_1.RecordService.Produce, () => ({ topic: this.topic }), { deadline })).producer;
                this.#sequence = 0;
            }
        }
        catch (error) {
            throw error instanceof errors_1.HoldfastError ? (0, errors_1.withOutcome)(error, 'NOT_APPLIED') : error;
        }
        const request = { topic: this.topic, producer: this.#identity, sequence: ++this.#sequence };
        let attempts = 0;
        const response = await this.cluster.call((0, api_1.withRecords)(api_1.RecordService.Produce, records), () => ({ ...request, isRetry: attempts++ > 0 }), { deadline });
        this.#identity = response.producer;
        return response.results;
    }
}
exports.Producer = Producer;
