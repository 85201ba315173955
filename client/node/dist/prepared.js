"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Checker = exports.PreparedRecord = void 0;
exports.prepare = prepare;
const node_crypto_1 = require("node:crypto");
const promises_1 = require("node:timers/promises");
const api_1 = require("./api");
const checks_1 = require("./checks");
const cluster_1 = require("./cluster");
const errors_1 = require("./errors");
const receiver_1 = require("./receiver");
const records_1 = require("./records");
/** A record that is appended only if it is committed. The first decision wins. */
class PreparedRecord {
    cluster;
    topic;
    scheduleId;
    messageId;
    constructor(cluster, topic, scheduleId, messageId) {
        this.cluster = cluster;
        this.topic = topic;
        this.scheduleId = scheduleId;
        this.messageId = messageId;
    }
    /** The offset is absent if it is no longer known. */
    async commit(options = {}) {
        const { partition, offset } = await this.cluster.within('commit', options, (patience) => this.cluster.call(api_1.ScheduleService.CommitPrepared, this.#request, { ...patience, finalReasons: ['ALREADY_DECIDED'] }));
        return { partition, offset };
    }
    async rollBack(options = {}) {
        await this.cluster.within('rollBack', options, (patience) => this.cluster.call(api_1.ScheduleService.RollBackPrepared, this.#request, { ...patience, finalReasons: ['ALREADY_DECIDED'] }));
    }
    #request = () => ({ topic: this.topic, scheduleId: this.scheduleId, messageId: this.messageId });
}
exports.PreparedRecord = PreparedRecord;
/** @internal */
async function prepare(cluster, topic, group, record, options) {
    (0, checks_1.check)('topic', topic, 'string');
    (0, checks_1.check)('group', group, 'string');
    const message = (0, records_1.toApi)(record, topic, cluster.hooks);
    const messageId = message.messageId || (0, node_crypto_1.randomUUID)();
    // The copy lets the caller use its buffers again.
    const request = api_1.LogService.Publish.requestSerialize({ topic, records: [{ ...message, messageId, preparedBy: group }] });
    // The partition takes a repeated request for a duplicate.
    const { results } = await cluster.within('prepare', options, (patience) => cluster.call({ ...api_1.LogService.Publish, requestSerialize: () => request }, () => ({}), { ...patience, check: errors_1.checkItems }));
    return new PreparedRecord(cluster, topic, results[0].scheduleId, messageId);
}
/** Answers the questions about the undecided records of a producer group, one at a time. */
class Checker extends receiver_1.Receiver {
    group;
    decide;
    #stream;
    constructor(cluster, group, decide, signal) {
        super(cluster, signal);
        this.group = group;
        this.decide = decide;
    }
    /** @internal */
    static async open(cluster, group, decide, options) {
        (0, checks_1.check)('group', group, 'string');
        (0, checks_1.check)('the checker', decide, 'function');
        const checker = new Checker(cluster, group, decide, options.signal);
        const open = ({ deadline }) => new Promise((resolve, reject) => void checker.#run(deadline, resolve).then(resolve, reject));
        await cluster.within('checker', options, open).catch(async (error) => {
            await checker.close();
            throw error;
        });
        return checker;
    }
    async #run(deadline, onOpen) {
        const watch = () => ({ producerGroup: this.group });
        this.begin();
        for (; !this.stopped.aborted; deadline = Infinity) {
            try {
                const responses = this.cluster.stream(api_1.ScheduleService.WatchPrepared, watch, { signal: this.stopped, deadline, silenceMaxMs: Infinity });
                for await (const [{ topic, prepared }, stream] of responses) {
                    this.#stream = stream;
                    onOpen();
                    if (!prepared)
                        continue;
                    const { record, scheduleId, messageId } = prepared;
                    const question = { topic, messageId, key: record.key ?? null, value: record.value ?? null, headers: (0, records_1.headersOf)(record), subject: record.subject };
                    await this.#answer(question, new PreparedRecord(this.cluster, topic, scheduleId, messageId));
                }
            }
            catch (error) {
                if (!this.#stream)
                    throw error;
                this.cluster.warn(`the checker of group ${this.group} has failed, and starts again`, error);
                await (0, promises_1.setTimeout)(5 * cluster_1.RETRY_DELAY_MAX_MS, undefined, { signal: this.stopped }).catch(() => undefined);
            }
        }
        await this.close();
    }
    async #answer(question, record) {
        try {
            const decision = await (0, records_1.runHandler)(this.cluster.hooks, question, () => this.decide(question));
            if (decision === 'commit' || decision === 'rollBack')
                await record[decision]();
            else if (decision !== 'unknown')
                throw new TypeError("a checker must return 'commit', 'rollBack' or 'unknown'");
        }
        catch (error) {
            this.cluster.warn(`the checker of group ${this.group} has not decided the record ${record.messageId}`, error);
        }
    }
    finish() {
        this.#stream?.cancel();
    }
}
exports.Checker = Checker;
