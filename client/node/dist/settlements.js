"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Settlements = void 0;
const promises_1 = require("node:timers/promises");
const api_1 = require("./api");
const clock_1 = require("./clock");
const cluster_1 = require("./cluster");
const errors_1 = require("./errors");
const stream_1 = require("./stream");
const ATTEMPT_MIN_MS = 2_000;
/** Sends the settlements of one turn of the event loop in one request. */
class Settlements {
    cluster;
    topic;
    group;
    #waiting = [];
    #response;
    constructor(cluster, topic, group) {
        this.cluster = cluster;
        this.topic = topic;
        this.group = group;
    }
    async settle(settlement, leaseMs) {
        const deadline = (0, clock_1.now)() + this.cluster.timeoutMs;
        for (let mayBeApplied = false;;) {
            const index = this.#waiting.push(settlement) - 1;
            const { results } = await (this.#response ??= this.#send(leaseMs)).catch((failure) => {
                throw mayBeApplied && failure instanceof errors_1.HoldfastError ? (0, errors_1.withOutcome)(failure, 'UNKNOWN') : failure;
            });
            const { error } = results[index];
            if (!error)
                return;
            const failure = (0, errors_1.fromItem)(error);
            if (failure.retryAfterMs === undefined || (0, clock_1.now)() > deadline)
                throw mayBeApplied ? (0, errors_1.withOutcome)(failure, 'UNKNOWN') : failure;
            mayBeApplied ||= failure.outcome !== 'NOT_APPLIED';
            await (0, promises_1.setTimeout)(Math.max(failure.retryAfterMs, cluster_1.RETRY_DELAY_MS));
        }
    }
    /** Accepts a job if the transaction commits. */
    async stage(leaseToken, transaction, patience) {
        const settlements = [{ leaseToken, outcome: 'OUTCOME_ACCEPT' }];
        (0, errors_1.checkItems)(await this.cluster.call(api_1.QueueService.Settle, () => ({ topic: this.topic, group: this.group, settlements, transaction }), patience));
    }
    async #send(leaseMs) {
        await (0, promises_1.setImmediate)();
        this.#response = undefined;
        const request = { topic: this.topic, group: this.group, settlements: this.#waiting.splice(0) };
        // If the node is silent, another one must get the request before the lease ends.
        const attemptMs = Math.min(Math.max(leaseMs / 4, ATTEMPT_MIN_MS), stream_1.SILENCE_MAX_MS);
        return this.cluster.call(api_1.QueueService.Settle, () => request, { attemptMs });
    }
}
exports.Settlements = Settlements;
