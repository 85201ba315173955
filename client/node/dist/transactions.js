"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Transactions = void 0;
const promises_1 = require("node:timers/promises");
const api_1 = require("./api");
const buffer_1 = require("./buffer");
const checks_1 = require("./checks");
const cluster_1 = require("./cluster");
const consumer_1 = require("./consumer");
const errors_1 = require("./errors");
const inputs_1 = require("./inputs");
const records_1 = require("./records");
const transactional_id_1 = require("./transactional-id");
const waiting_1 = require("./waiting");
const worker_1 = require("./worker");
const encoder = (0, api_1.recordEncoder)('PublishRequest');
/** The transactions of one transactional id. Their handlers can overlap, but they commit one at a time. */
class Transactions {
    cluster;
    id;
    constructor(cluster, id) {
        this.cluster = cluster;
        this.id = id;
    }
    /** @internal */
    static async open(cluster, name, options) {
        (0, checks_1.check)('id', name, 'string');
        (0, checks_1.checkOptions)(options, waiting_1.WAIT_KINDS);
        const timeoutMs = (0, checks_1.checkMillis)('timeoutMs', options.timeoutMs, 100) ?? 60_000;
        const id = new transactional_id_1.TransactionalId(cluster, name, timeoutMs);
        await cluster.within('transactions', { timeoutMs, signal: options.signal }, (patience) => id.next(patience));
        return new Transactions(cluster, id);
    }
    /** Commits when the handler returns, and aborts when it throws. */
    async run(handler, options = {}) {
        // A loop counts an input as processed unless a transaction has taken it, so this comes before all that can fail.
        const taken = (0, inputs_1.takeInput)(options?.input);
        const draft = new Draft(this.cluster);
        try {
            (0, checks_1.check)('the handler', handler, 'function');
            (0, checks_1.checkOptions)(options, { input: 'any', ...waiting_1.WAIT_KINDS });
            const { timeoutMs, signal } = options;
            const { result, failure } = await (0, waiting_1.wait)('the transaction', { timeoutMs, signal }, () => this.#attempt(handler, draft, taken, signal));
            if (failure)
                throw failure;
            return result;
        }
        finally {
            // A handler that is still running must neither hold the input nor commit later.
            if (!draft.isSealed)
                taken.end('NOT_APPLIED');
            draft.seal();
        }
    }
    async process(source, handler) {
        (0, checks_1.check)('the handler', handler, 'function');
        let fatal;
        const step = async (item, input) => {
            const { failure } = await this.#attempt((transaction) => handler(item, transaction), new Draft(this.cluster), (0, inputs_1.takeInput)(input));
            if (!failure)
                return;
            if (canContinueAfter(failure)) {
                this.cluster.warn(`a transaction of ${this.id.name} has failed, so its records can come again`, failure);
                await (0, promises_1.setTimeout)(cluster_1.RETRY_DELAY_MS);
            }
            else if ((0, errors_1.hasReason)(failure, 'RECORD_TOO_LARGE', 'INVALID_REQUEST', 'INVALID_BATCH')) {
                throw failure; // only this input has the fault
            }
            else {
                fatal ??= failure;
                source.stop();
            }
        };
        if (source instanceof worker_1.Worker)
            await source.run((job) => step(job, job));
        else if (source instanceof consumer_1.Consumer)
            for await (const records of source.batches())
                await step(records, source);
        else
            throw new TypeError('process takes a consumer or a worker');
        if (fatal)
            throw fatal;
    }
    /** Throws the exception of the handler, and returns the failure of the commit. */
    async #attempt(handler, draft, { input, end }, signal) {
        try {
            const result = await handler(draft);
            signal?.throwIfAborted();
            draft.checkOpen();
            const failure = await this.id.commit(draft.seal(), input);
            end(failure?.outcome ?? 'APPLIED');
            return { result, failure };
        }
        finally {
            end(draft.isSealed ? 'UNKNOWN' : 'NOT_APPLIED');
            draft.seal();
        }
    }
}
exports.Transactions = Transactions;
/** The records of a transaction before its commit. */
class Draft {
    cluster;
    #requests = [];
    #lastRequests = new Map();
    #bytes = 0;
    #isSealed = false;
    constructor(cluster) {
        this.cluster = cluster;
    }
    send(topic, record) {
        (0, checks_1.check)('topic', topic, 'string');
        this.checkOpen();
        const message = (0, records_1.toApi)(record, topic, this.cluster.hooks);
        if (message.deliverAt)
            throw new TypeError('a transaction cannot send a scheduled record');
        const { encoded, bytes } = (0, records_1.encodeWith)(encoder, message);
        if (this.#bytes + bytes > buffer_1.BUFFER_BYTES)
            throw new errors_1.HoldfastError('BUFFER_FULL', 'send less: a transaction holds at most 32 MiB');
        this.#bytes += bytes;
        let request = this.#lastRequests.get(topic);
        if (!request || request.bytes + bytes > records_1.REQUEST_BYTES) {
            request = { topic, records: [], bytes: 0 };
            this.#requests.push(request);
            this.#lastRequests.set(topic, request);
        }
        request.records.push(encoded);
        request.bytes += bytes;
    }
    get isSealed() {
        return this.#isSealed;
    }
    checkOpen() {
        if (this.#isSealed)
            throw new errors_1.HoldfastError('TRANSACTION_NOT_OPEN', 'await all work inside the handler: its transaction has ended');
    }
    seal() {
        this.#isSealed = true;
        return this.#requests;
    }
}
function canContinueAfter(failure) {
    // After CLOSED, the source has stopped.
    return (0, errors_1.isTemporary)(failure) || failure.reason.startsWith('TRANSACTION_')
        || (0, errors_1.hasReason)(failure, 'OWNERSHIP_LOST', 'MEMBER_FENCED', 'LEASE_LOST', 'CLOSED');
}
