"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.TransactionalId = void 0;
const promises_1 = require("node:timers/promises");
const api_1 = require("./api");
const clock_1 = require("./clock");
const cluster_1 = require("./cluster");
const errors_1 = require("./errors");
/** The transaction is over, but the id can begin another one. */
const ENDED = ['TRANSACTION_EXPIRED', 'TRANSACTION_NOT_FOUND', 'TRANSACTION_NOT_OPEN'];
const ABORT_MIN_MS = 2_000;
/** The client's side of the protocol with the coordinator of a transactional id. */
class TransactionalId {
    cluster;
    name;
    timeoutMs;
    #current;
    /** The call that must succeed before the next transaction. */
    #due = 'open';
    #lastCommit = Promise.resolve();
    constructor(cluster, name, timeoutMs) {
        this.cluster = cluster;
        this.name = name;
        this.timeoutMs = timeoutMs;
    }
    async next(patience) {
        if (this.#due === 'abort') {
            try {
                this.#current = (await this.cluster.call(api_1.TransactionService.AbortTransaction, () => ({ transaction: this.#current }), patience)).next;
                this.#due = undefined;
            }
            catch (error) {
                if (!(0, errors_1.hasReason)(error, ...ENDED))
                    throw error;
                this.#due = 'open';
            }
        }
        if (this.#due === 'open') {
            // With `current`, this instance cannot fence its successor.
            const request = { id: this.name, timeout: (0, api_1.fromMillis)(this.timeoutMs), current: this.#current };
            this.#current = (await this.cluster.call(api_1.TransactionService.OpenTransactionalId, () => request, patience)).transaction;
            this.#due = undefined;
        }
        return this.#current;
    }
    /** Runs a whole transaction, after the earlier ones. Returns its failure, whose outcome is that of the transaction. */
    commit(requests, input) {
        if (!requests.length && !input)
            return Promise.resolve(undefined);
        const run = () => this.#run(requests, input);
        const committing = this.#lastCommit = this.#lastCommit.then(run, run);
        const work = { flush: () => committing };
        this.cluster.buffers.add(work);
        return committing.finally(() => this.cluster.buffers.delete(work));
    }
    async #run(requests, input) {
        const refusal = await input?.confirm().catch((error) => error);
        if (refusal)
            return refusal;
        const start = (0, clock_1.now)();
        const deadline = start + this.timeoutMs;
        for (;;) {
            const failure = await this.#stage(requests, input, deadline) ?? await this.#decide();
            if (!failure)
                return undefined;
            const canRepeat = failure.outcome === 'NOT_APPLIED' && !input?.isSpent() && ((0, errors_1.isTemporary)(failure) || ENDED.includes(failure.reason));
            const delayMs = Math.max(failure.retryAfterMs ?? 0, cluster_1.RETRY_DELAY_MS);
            if (!canRepeat || (0, clock_1.now)() + delayMs >= deadline)
                return failure;
            this.cluster.reportDelay(failure, start);
            await (0, promises_1.setTimeout)(delayMs);
        }
    }
    /** Sends the records and the input. Aborts after a failure. */
    async #stage(requests, input, deadline) {
        try {
            const transaction = await this.next({ deadline });
            this.#due = 'abort';
            // A repeated request could store its records twice.
            const patience = { deadline, atMostOnce: true };
            for (const { topic, records } of requests) {
                (0, errors_1.checkItems)(await this.cluster.call((0, api_1.withRecords)(api_1.LogService.Publish, records), () => ({ topic, transaction }), patience));
            }
            await input?.stage(transaction, patience);
        }
        catch (error) {
            if (!(error instanceof errors_1.HoldfastError))
                throw error;
            // An abort without an answer is repeated before the next transaction.
            const refusal = await this.next({ deadline: Math.max(deadline, (0, clock_1.now)() + ABORT_MIN_MS) }).catch((refused) => refused);
            return (0, errors_1.withOutcome)((0, errors_1.hasReason)(refusal, 'PRODUCER_FENCED') ? refusal : error, 'NOT_APPLIED');
        }
    }
    /** Repeats the commit until the coordinator answers. */
    async #decide() {
        const patience = { deadline: Infinity, finalReasons: [...ENDED, 'PRODUCER_FENCED'] };
        try {
            this.#current = (await this.cluster.call(api_1.TransactionService.CommitTransaction, () => ({ transaction: this.#current }), patience)).next;
            this.#due = undefined;
        }
        catch (error) {
            if (!(error instanceof errors_1.HoldfastError))
                throw error;
            return error.outcome === 'APPLIED' ? undefined : error;
        }
    }
}
exports.TransactionalId = TransactionalId;
