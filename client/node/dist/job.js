"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Job = exports.Retry = exports.Reject = void 0;
const api_1 = require("./api");
const checks_1 = require("./checks");
const errors_1 = require("./errors");
const inputs_1 = require("./inputs");
const records_1 = require("./records");
const RETRY_DELAY_MAX_MS = 30 * 86_400_000;
const REASON_LENGTH_MAX = 200;
/** A handler throws it to make the record a dead letter. */
class Reject extends Error {
}
exports.Reject = Reject;
/** A handler throws it to get the record again, after this delay or that of the group. */
class Retry extends Error {
    delayMs;
    constructor(reason, delayMs) {
        super(reason);
        this.delayMs = delayMs;
        if (typeof reason === 'number')
            throw new TypeError('give the reason first, and then the delay');
        (0, checks_1.checkInteger)('delayMs', Math.floor(delayMs ?? 0), 0, RETRY_DELAY_MAX_MS);
    }
}
exports.Retry = Retry;
/** A leased record, from its arrival until its settlement. Its times are real ones, because a lease also runs while the event loop is blocked. */
class Job {
    settlements;
    sends;
    report;
    delivery;
    bytes;
    arrivedAt = performance.now();
    #token;
    #leaseMs;
    #lost = new AbortController();
    #extendAt;
    #endsAt;
    /** Of the last transaction that has taken the job. */
    #outcome;
    #isStaged = false;
    /** Present once the handler has begun. */
    span;
    #isOver = false;
    /** @param ageMs how long ago the lease may have begun */
    constructor(settlements, sends, { record, lease, leaseToken, deliveryCount, failureCount }, ageMs, report) {
        this.settlements = settlements;
        this.sends = sends;
        this.report = report;
        this.delivery = Object.assign((0, records_1.fromApi)(settlements.topic, record), { deliveryCount, failureCount, signal: this.#lost.signal });
        this.bytes = this.delivery.headers.reduce((sum, [, value]) => sum + (value?.length ?? 0), this.delivery.value?.length ?? 0);
        this.#token = leaseToken;
        this.#leaseMs = (0, api_1.toMillis)(lease);
        this.#extendAt = this.arrivedAt - ageMs + this.#leaseMs / 3;
        this.#endsAt = this.arrivedAt - ageMs + this.#leaseMs;
        inputs_1.INPUTS.set(this.delivery, (outcome) => this.#takeInput(outcome));
    }
    /** Reports the end of the lease, once. */
    checkLease() {
        if (!this.#isStaged && performance.now() > this.#endsAt) {
            this.#lose(new errors_1.HoldfastError('LEASE_LOST', `raise leaseMs, or do not block the event loop: the lease of ${this.#leaseMs} ms could not be`
                + ' extended in time, so another worker may get the job', 'UNKNOWN'));
        }
        return !this.#lost.signal.aborted;
    }
    /** Call it often. */
    keepLease(extensionMs) {
        if (this.#isOver)
            return;
        const sentAt = performance.now();
        this.checkLease();
        if (this.#isStaged || sentAt < this.#extendAt)
            return;
        this.#extendAt = Infinity;
        this.#send({ outcome: 'OUTCOME_EXTEND', delay: (0, api_1.fromMillis)(extensionMs) }).then(() => {
            [this.#extendAt, this.#endsAt] = [sentAt + this.#leaseMs / 3, sentAt + this.#leaseMs];
        }, (error) => {
            if ((0, errors_1.isTemporary)(error))
                this.#extendAt = 0;
            else
                this.#lose(error);
        });
    }
    /** Runs the handler, and returns how to settle. A transaction may have done that already. */
    async run(handle, stopped) {
        let settlement = { outcome: 'OUTCOME_ACCEPT', evenIfExpired: true };
        const span = this.span = this.sends.begin();
        try {
            await this.sends.handle(span, handle);
        }
        catch (error) {
            settlement = this.#afterFailure(error, stopped);
        }
        this.sends.end(span);
        const outcome = this.#outcome && await this.#outcome;
        this.checkLease();
        if (!outcome)
            return settlement;
        if (outcome !== 'NOT_APPLIED')
            return undefined;
        return this.#isStaged || settlement.outcome === 'OUTCOME_ACCEPT' ? { outcome: 'OUTCOME_RELEASE' } : settlement;
    }
    /** An accept waits for the earlier sends, and the caller keeps the lease meanwhile. */
    async settle(settlement) {
        if (settlement?.outcome === 'OUTCOME_ACCEPT') {
            await this.sends.all.reach(this.span.end);
            const refusal = this.sends.refusal(this.span);
            if (refusal)
                settlement = this.#afterFailure(refusal);
        }
        this.#isOver = true;
        await (settlement && this.#send(settlement))?.catch((error) => {
            // The abort of a transaction, or the end of a lease, releases the job too.
            if (settlement?.outcome !== 'OUTCOME_RELEASE' || (0, errors_1.isTemporary)(error))
                this.report(error, this.delivery);
        });
    }
    #afterFailure(error, stopped) {
        const reason = (0, records_1.text)('reason', (0, errors_1.messageOf)(error).slice(0, REASON_LENGTH_MAX));
        if (error instanceof Reject)
            return { outcome: 'OUTCOME_REJECT', reason };
        if (error instanceof Retry)
            return { outcome: 'OUTCOME_RETRY', reason, delay: (0, api_1.fromMillis)(error.delayMs) };
        if (stopped?.aborted && error?.name === 'AbortError')
            return { outcome: 'OUTCOME_RELEASE' };
        this.report(error, this.delivery);
        return { outcome: 'OUTCOME_RETRY', reason };
    }
    #takeInput(outcome) {
        if (this.span?.end !== Infinity)
            throw new TypeError('a transaction takes a job only while its handler runs: await the transaction there');
        if (this.#isStaged)
            throw new errors_1.HoldfastError('LEASE_LOST', 'end the handler: an earlier transaction has accepted or released the job');
        this.#outcome = outcome;
        return {
            isSpent: () => this.#isStaged,
            confirm: () => this.sends.confirm(this.span),
            stage: (transaction, patience) => {
                this.#isStaged = true;
                return this.settlements.stage(this.#token, transaction, patience);
            },
        };
    }
    #send(settlement) {
        return this.settlements.settle({ leaseToken: this.#token, ...settlement }, this.#leaseMs);
    }
    #lose(error) {
        if (this.#isOver || this.#isStaged || this.#lost.signal.aborted)
            return;
        this.#lost.abort(error);
        this.report(error, this.delivery);
    }
}
exports.Job = Job;
