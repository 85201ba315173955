"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Consumer = void 0;
const promises_1 = require("node:timers/promises");
const api_1 = require("./api");
const checks_1 = require("./checks");
const errors_1 = require("./errors");
const inputs_1 = require("./inputs");
const iterator_1 = require("./iterator");
const membership_1 = require("./membership");
const partitions_1 = require("./partitions");
const receiver_1 = require("./receiver");
const records_1 = require("./records");
const waiting_1 = require("./waiting");
const ACKNOWLEDGE_INTERVAL_MS = 100;
const PROCESSING_TIMEOUT_MS = 300_000;
/**
 * A member of a consumer group. A record counts as processed when the loop asks for the next one. An iterator cannot tell
 * `break` from an exception, so after both the group delivers the current record again. To end a loop, call `stop()`.
 */
class Consumer extends receiver_1.Receiver {
    group;
    topics;
    options;
    #open;
    #paused = new partitions_1.PausedPartitions();
    #changed = new waiting_1.Condition();
    #member;
    #unit;
    #isReading = false;
    #failure;
    #acknowledgedAt = 0;
    /** The time of the last unit. After a blocked event loop, its end comes before the failure that it has caused. */
    #lastUnitMs = 0;
    #leaving;
    constructor(cluster, group, topics, options) {
        (0, checks_1.checkOptions)(options, {
            start: 'any', create: 'boolean', sessionTimeoutMs: 'any', rebalanceTimeoutMs: 'any', windowRecords: 'any', processingTimeoutMs: 'any',
            onAssigned: 'function', onRevoked: 'function', onLost: 'function', ...records_1.RECEIVE_KINDS,
        });
        super(cluster, options.signal);
        this.group = group;
        this.topics = topics;
        this.options = options;
        const { start, create = true, windowRecords = 0 } = options;
        const timeout = (name) => (0, api_1.fromMillis)((0, checks_1.checkMillis)(name, options[name], 1_000));
        const config = { start: (0, records_1.startAt)(start), sessionTimeout: timeout('sessionTimeoutMs'), rebalanceTimeout: timeout('rebalanceTimeoutMs') };
        this.#open = {
            group, topics, createWith: create ? config : undefined, assignments: true, mayBlock: true,
            windowRecords: (0, checks_1.checkInteger)('windowRecords', windowRecords, 0), processingTimeout: timeout('processingTimeoutMs'),
        };
        (0, waiting_1.onAbort)(this.stopped, this.#changed.notify);
        inputs_1.INPUTS.set(this, (outcome) => this.#takeInput(outcome));
    }
    [Symbol.asyncIterator]() {
        return (0, iterator_1.raceable)(this.#consume(1, (records) => records[0]), this.stop);
    }
    /** Yields several records of one partition at a time. They count as processed together. */
    batches() {
        return (0, iterator_1.raceable)(this.#consume(Infinity, (records) => records), this.stop);
    }
    /** Yields no further record of these partitions, or of any. The consumer keeps them. */
    pause(partitions) {
        this.#paused.pause(partitions);
        this.#member?.rewind();
    }
    resume(partitions) {
        this.#paused.resume(partitions, this.#member?.owned ?? []);
        this.#member?.rewind();
    }
    /** Moves the group in one partition, or in all. A consumer of one topic needs no `topic`. */
    async seek(to, topic, partition, options = {}) {
        topic ??= this.topics.length === 1 && !this.topics[0].endsWith('*') ? this.topics[0] : undefined;
        (0, checks_1.check)('topic', topic, 'string');
        const target = { topic, partition: partition === undefined ? undefined : (0, checks_1.checkInteger)('partition', partition, 0), to: (0, records_1.startAt)(to ?? null) };
        let isOver = false;
        await this.cluster.within('seek', options, async () => {
            if (!this.stopped.aborted)
                void this.#read();
            while (!this.#member && !this.#failure && !this.stopped.aborted)
                await this.#changed.wait();
            if (this.#failure)
                throw this.#failure;
            if (this.stopped.aborted || isOver)
                throw (0, errors_1.closed)('consumer');
            await this.#member.seek(target);
        }).finally(() => (isOver = true));
    }
    /** Of all partitions of the group. */
    async lag(options = {}) {
        const { partitions } = await this.cluster.within('lag', options, (patience) => this.cluster.call(api_1.ConsumerGroupService.DescribeConsumerGroup, () => ({ name: this.group }), patience));
        return partitions.map(({ partition, lag, committed, end, error }) => {
            if (error)
                throw (0, errors_1.fromItem)(error);
            return { topic: partition.topic, partition: partition.partition, lag, committed, end };
        });
    }
    /** Reads ahead of the loop, so that a failure does not wait behind records. */
    async #read() {
        if (this.#isReading)
            return;
        this.#isReading = true;
        const first = (rack) => ({ open: { ...this.#open, paused: this.#paused.toApi(), rack } });
        this.register();
        try {
            for await (const [response, stream] of this.cluster.stream(api_1.RecordService.Consume, first, { signal: this.stopped, onFailure: this.#lose })) {
                if (response.memberId)
                    this.#member = new membership_1.Membership(stream, response, this.#paused, this.cluster.sends, this.#changed.notify);
                if (!this.#member)
                    continue;
                this.#open.previousMemberId = this.#member.id;
                this.#member.receive(response);
                this.#changed.notify();
            }
        }
        catch (error) {
            this.#failure = error;
            this.#member?.end(error);
            this.#changed.notify();
        }
    }
    #lose = async (failure) => {
        const busyMs = Math.round(Math.max(this.#lastUnitMs, this.#unit ? performance.now() - this.#unit.begunAt : 0));
        this.#lastUnitMs = 0;
        const isSlow = busyMs >= (this.options.processingTimeoutMs ?? PROCESSING_TIMEOUT_MS);
        const remedy = isSlow ? `raise processingTimeoutMs, because a record has taken ${busyMs} ms: ` : '';
        this.cluster.warn(`${remedy}a member of group ${this.group} has lost its partitions, so records can come again`, failure);
        this.#member?.end(failure);
        this.#changed.notify();
        // A loop that hangs must not get partitions again.
        while (this.#member && !this.stopped.aborted)
            await this.#changed.wait();
    };
    async *#consume(sizeMax, pick) {
        const { sends } = this.cluster;
        this.begin();
        void this.#read();
        try {
            while (!this.stopped.aborted) {
                const member = this.#member;
                const response = member?.responses[0];
                if (member?.refusal)
                    break; // the close throws it
                if (member?.failure)
                    await this.#forget(member);
                else if (this.#failure)
                    throw this.#failure;
                else if (member?.assignment)
                    await this.#reassign(member);
                else if (!response || member.isSilent)
                    await this.#changed.wait();
                else if (response.deleted)
                    await member.takeDeletion((deleted) => (0, records_1.reportDeleted)(deleted, this.options));
                else {
                    const records = member.take(sizeMax);
                    const unit = this.#unit = { member, response, last: records[records.length - 1], begunAt: performance.now(), span: sends.begin() };
                    yield pick(records);
                    sends.end(unit.span);
                    [this.#unit, this.#lastUnitMs] = [undefined, member.failure ? 0 : performance.now() - unit.begunAt];
                    member.finish(unit.outcome ? await unit.outcome : 'APPLIED', unit.span);
                    if (member.responses[0] !== response || performance.now() - this.#acknowledgedAt > ACKNOWLEDGE_INTERVAL_MS)
                        await this.#acknowledge();
                }
            }
        }
        finally {
            if (this.#unit)
                sends.end(this.#unit.span);
            await this.close();
        }
    }
    #takeInput(outcome) {
        const unit = this.#unit;
        if (!unit)
            throw new TypeError('a transaction takes the current records of a consumer: run it inside the loop');
        // A later abort does not undo a commit.
        unit.outcome = unit.outcome?.then((earlier) => (earlier === 'NOT_APPLIED' ? outcome : earlier)) ?? outcome;
        const { member, response: { topic, ownershipEpoch }, last: { partition, offset } } = unit;
        const offsets = [{ ownership: { partition: { topic, partition }, ownershipEpoch }, offset: offset + 1 }];
        // The commit also covers the earlier records.
        const spans = [...member.held.map(({ span }) => span), unit.span];
        return {
            isSpent: () => false,
            confirm: async () => {
                for (const span of spans)
                    await this.cluster.sends.confirm(span);
                if (member.refusal)
                    throw new errors_1.HoldfastError('OWNERSHIP_LOST', `the consumer ends: ${member.refusal.message}`);
            },
            stage: async (transaction, patience) => {
                const request = () => ({ group: this.group, memberId: member.id, offsets, transaction });
                (0, errors_1.checkItems)(await this.cluster.call(api_1.ConsumerGroupService.CommitOffsets, request, patience));
            },
        };
    }
    async #reassign(member) {
        const assigned = member.assignment;
        const [revoked, added] = [(0, partitions_1.without)(member.owned, assigned), (0, partitions_1.without)(assigned, member.owned)];
        member.assignment = undefined;
        member.owned = (0, partitions_1.without)(member.owned, revoked);
        await this.#acknowledge();
        if (revoked.length)
            await this.options.onRevoked?.(revoked);
        if (this.stopped.aborted || member.failure)
            return;
        member.owned = assigned;
        if (added.length)
            await this.options.onAssigned?.(added);
        member.answerAssignment();
    }
    async #forget(member) {
        const lost = member.owned.splice(0);
        if (lost.length)
            await this.options.onLost?.(lost);
        this.#member = undefined;
        this.#changed.notify();
    }
    async #acknowledge() {
        void this.#member?.acknowledge();
        this.#acknowledgedAt = performance.now();
        // A loop that never waits for I/O would keep the message from being sent.
        await (0, promises_1.setImmediate)();
    }
    finish() {
        return this.#leaving ??= this.#leave();
    }
    async #leave() {
        await this.#acknowledge();
        const member = this.#member;
        if (!member)
            return;
        try {
            const owned = member.owned.splice(0);
            if (owned.length)
                await this.options[member.stream.failure ? 'onLost' : 'onRevoked']?.(owned);
        }
        finally {
            await member.acknowledge();
            await member.stream.finish();
            const { failure } = member.stream;
            if (member.processed && failure && !member.failure)
                this.cluster.warn(`group ${this.group} may deliver processed records again`, failure);
            member.end((0, errors_1.closed)('consumer'));
        }
        if (member.refusal)
            throw member.refusal;
    }
}
exports.Consumer = Consumer;
