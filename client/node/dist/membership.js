"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Membership = void 0;
const errors_1 = require("./errors");
const records_1 = require("./records");
/** After a longer silence, the node may be gone, and another member may have the partitions. */
const SILENCE_MAX_MS = 5_000;
/** The state of one Consume stream. All counts begin with the stream. */
class Membership {
    stream;
    paused;
    sends;
    onRefusal;
    /** The responses with records or a deletion that the loop has not finished. The window of the node limits them. */
    responses = [];
    /** It has arrived, but the program does not know it yet. */
    assignment;
    /** As the program knows them. */
    owned = [];
    processed = 0;
    failure;
    /** A send has failed unseen, so the records from its input on are not acknowledged. */
    refusal;
    /** Counts of processed records, each with the sends that its acknowledgement waits for. */
    held = [];
    id;
    /** Of the next record in the first response. */
    #index = 0;
    #begun = 0;
    #deletions = 0;
    #reportedDeletions = 0;
    #sentDeletions = 0;
    #releasing;
    #assignments = 0;
    #heardAt = 0;
    #isRewindDue = false;
    #dueSeeks = [];
    /** Present while a rewind has no answer. */
    #sentSeeks;
    constructor(stream, first, paused, sends, onRefusal) {
        this.stream = stream;
        this.paused = paused;
        this.sends = sends;
        this.onRefusal = onRefusal;
        this.id = first.memberId;
    }
    get isSilent() {
        return performance.now() - this.#heardAt > SILENCE_MAX_MS;
    }
    receive(response) {
        const { assignment, rewound, records, deleted } = response;
        this.#heardAt = performance.now();
        if (assignment)
            this.assignment = assignment.partitions.map(({ topic, partition }) => ({ topic, partition }));
        if (rewound) {
            this.#sentSeeks?.forEach((seek) => (rewound.error ? seek.reject((0, errors_1.fromItem)(rewound.error)) : seek.resolve()));
            this.#sentSeeks = undefined;
            if (this.#isRewindDue)
                this.rewind();
        }
        if (!this.#sentSeeks && !this.failure && (records.length || deleted))
            this.responses.push(response);
    }
    /** Resolves when all processed records are acknowledged, or refused. Only a member that leaves must wait for that. */
    acknowledge() {
        this.#release();
        return this.held.length ? this.#releasing ??= this.#releaseAll() : Promise.resolve();
    }
    async #releaseAll() {
        for (; this.held.length; this.#release())
            await this.sends.all.reach(this.held[0].span.end);
        this.#releasing = undefined;
    }
    #release() {
        let count = 0;
        while (count < this.held.length && this.sends.all.hasReached(this.held[count].span.end)) {
            if ((this.refusal = this.sends.refusal(this.held[count].span)))
                break;
            count++;
        }
        const last = this.held[count - 1];
        this.held.splice(0, this.refusal ? Infinity : count);
        if (last)
            this.stream.write({ processed: last.processed });
        if (last && last.deletions > this.#sentDeletions)
            this.stream.write({ processedDeletions: this.#sentDeletions = last.deletions });
        if (this.refusal)
            this.onRefusal();
    }
    #hold(span) {
        if (this.refusal || this.failure)
            return;
        const [last, counts] = [this.held.at(-1), { processed: this.processed, deletions: this.#reportedDeletions }];
        if (last?.span.end === span.end)
            Object.assign(last, counts);
        else
            this.held.push({ ...counts, span });
    }
    /** Begins the next records of the first response. */
    take(countMax) {
        const { topic, records, ownershipEpoch } = this.responses[0];
        const taken = records.slice(this.#index, this.#index += countMax).map((stored) => Object.assign((0, records_1.fromApi)(topic, stored), { ownershipEpoch }));
        this.#begun += taken.length;
        if (this.#index >= records.length)
            this.#dropFirst();
        return taken;
    }
    /** Ends the records that are begun. Unless they have had their effect, they come again. */
    finish(outcome, span) {
        if (outcome === 'APPLIED') {
            this.processed = this.#begun;
            this.#hold(span);
        }
        else if (outcome === 'NOT_APPLIED') {
            this.#begun = this.processed;
            this.rewind();
        }
        else {
            // A new stream begins at the committed offsets.
            const failure = (0, errors_1.unavailable)('a transaction with its records has failed');
            this.end(failure);
            this.stream.cancel(failure);
        }
    }
    async takeDeletion(report) {
        const [response] = this.responses;
        const deleted = { topic: response.topic, ...response.deleted };
        response.deleted = null;
        if (!response.records.length)
            this.#dropFirst();
        this.#deletions++;
        const span = this.sends.begin();
        await report(deleted).finally(() => this.sends.end(span));
        this.#reportedDeletions = this.#deletions;
        this.#hold(span);
        void this.acknowledge();
    }
    #dropFirst() {
        this.responses.shift();
        this.#index = 0;
    }
    answerAssignment() {
        this.#assignments++;
        this.rewind();
    }
    seek(target) {
        return new Promise((resolve, reject) => {
            if (this.failure)
                throw (0, errors_1.withOutcome)(this.failure, 'NOT_APPLIED');
            this.#dueSeeks.push({ target, resolve, reject });
            this.rewind();
        });
    }
    /** Returns the records that are not begun, and tells the node what is paused. */
    rewind() {
        [this.responses, this.#index] = [[], 0];
        this.#isRewindDue = this.#sentSeeks !== undefined;
        if (this.#isRewindDue)
            return;
        // One at a time, so that a seek that fails does not fail another one.
        this.#sentSeeks = this.#dueSeeks.splice(0, 1);
        this.#isRewindDue = this.#dueSeeks.length > 0;
        const [paused, seeks] = [this.paused.toApi(), this.#sentSeeks.map(({ target }) => target)];
        this.stream.write({ rewind: { kept: this.#begun, keptDeletions: this.#deletions, assignments: this.#assignments, paused, seeks } });
    }
    end(failure) {
        this.failure ??= failure;
        this.responses = [];
        this.held.length = 0;
        this.#sentSeeks?.forEach((seek) => seek.reject((0, errors_1.withOutcome)(failure, 'UNKNOWN')));
        this.#dueSeeks.forEach((seek) => seek.reject((0, errors_1.withOutcome)(failure, 'NOT_APPLIED')));
    }
}
exports.Membership = Membership;
