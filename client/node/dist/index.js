"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Client = exports.Retry = exports.Reject = exports.HoldfastError = void 0;
/// <reference lib="esnext.disposable" preserve="true" />
const api_1 = require("./api");
const checks_1 = require("./checks");
const cluster_1 = require("./cluster");
const consumer_1 = require("./consumer");
const errors_1 = require("./errors");
const prepared_1 = require("./prepared");
const producer_1 = require("./producer");
const publisher_1 = require("./publisher");
const reader_1 = require("./reader");
const records_1 = require("./records");
const registry_1 = require("./registry");
const subscription_1 = require("./subscription");
const topics_1 = require("./topics");
const transactions_1 = require("./transactions");
const waiting_1 = require("./waiting");
const worker_1 = require("./worker");
var errors_2 = require("./errors");
Object.defineProperty(exports, "HoldfastError", { enumerable: true, get: function () { return errors_2.HoldfastError; } });
var job_1 = require("./job");
Object.defineProperty(exports, "Reject", { enumerable: true, get: function () { return job_1.Reject; } });
Object.defineProperty(exports, "Retry", { enumerable: true, get: function () { return job_1.Retry; } });
/** The client of one cluster. It connects at its first request. Without options, it finds the cluster as the command line does. */
class Client {
    topics;
    #cluster;
    #publisher;
    constructor(options = {}) {
        this.#cluster = new cluster_1.Cluster(typeof options === 'string' ? { addresses: options } : options);
        this.topics = new topics_1.Topics(this.#cluster);
        this.#publisher = new publisher_1.Publisher(this.#cluster);
        registry_1.REGISTRIES.set(this, new registry_1.Registry(this.#cluster));
    }
    producer(topic, options = {}) {
        (0, checks_1.check)('topic', topic, 'string');
        return new producer_1.Producer(this.#cluster, topic, options);
    }
    reader(topic, options = {}) {
        (0, checks_1.check)('topic', topic, 'string');
        return new reader_1.Reader(this.#cluster, topic, options);
    }
    /** @param topics names, or prefixes that end with `*` */
    consumer(topics, group, options = {}) {
        (0, checks_1.check)('group', group, 'string');
        return new consumer_1.Consumer(this.#cluster, group, (0, checks_1.checkStrings)('topic', topics), options);
    }
    worker(topic, group, options = {}) {
        (0, checks_1.check)('topic', topic, 'string');
        (0, checks_1.check)('group', group, 'string');
        return new worker_1.Worker(this.#cluster, topic, group, options);
    }
    /** Stores a message in the topic that claims its subject, if there is one, and sends it to the subscribers. */
    publish(subject, value, options) {
        return this.#publisher.publish(subject, value, options);
    }
    /** Resolves when the node has confirmed the subscription. In a subject, `*` stands for one token, and `>` at the end for one or more. */
    async subscribe(subjects, options = {}) {
        return subscription_1.Subscription.open(this.#cluster, this.#publisher, (0, checks_1.checkStrings)('subject', subjects), options);
    }
    /** Returns the first reply. The default timeout is 5 s. */
    request(subject, value, options = {}) {
        return this.#publisher.request(subject, value, options);
    }
    /** Answers a request that has arrived as a message, a record or a job, when the earlier sends are stored. */
    reply(request, value, options = {}) {
        return request instanceof publisher_1.Message ? request.reply(value, options) : this.#publisher.reply(request, value, options);
    }
    /** Opens a transactional id, and fences the instance that had it. */
    transactions(id, options = {}) {
        return transactions_1.Transactions.open(this.#cluster, id, options);
    }
    /** Stores a record outside the log, until the program or a checker of the producer group decides. */
    prepare(topic, group, record, options = {}) {
        return (0, prepared_1.prepare)(this.#cluster, topic, group, record, options);
    }
    /** Resolves when the checker gets questions. It runs until it is closed. */
    checker(group, decide, options = {}) {
        return prepared_1.Checker.open(this.#cluster, group, decide, options);
    }
    /** Rejects with SCHEDULE_NOT_FOUND if the record is appended or cancelled already. */
    async cancelScheduled(topic, scheduleId, options = {}) {
        (0, checks_1.check)('topic', topic, 'string');
        (0, checks_1.check)('scheduleId', scheduleId, 'string');
        await this.#cluster.within('cancelScheduled', options, (patience) => this.#cluster.call(api_1.ScheduleService.CancelScheduled, () => ({ topic, scheduleIds: [scheduleId] }), { ...patience, check: errors_1.checkItems }));
    }
    /** Runs the work on one record or message of a loop inside the hook `aroundHandler`. Workers and checkers do that themselves. */
    handle(received, handler) {
        return (0, records_1.runHandler)(this.#cluster.hooks, received, handler);
    }
    /**
     * Closes all that receives records. Then it flushes what their handlers may have sent, and rejects if a send has failed whose promise
     * has no handler. After a timeout, unfinished calls fail with CLOSED.
     */
    async close(options = {}) {
        const { receivers, buffers, sends } = this.#cluster;
        let isWaiting = false;
        await (0, waiting_1.wait)('close', options, async () => {
            isWaiting = true;
            const closings = await Promise.allSettled([...receivers].map((receiver) => receiver.close()));
            await Promise.allSettled([sends.all.reach(sends.count), ...[...buffers].map((buffer) => buffer.flush())]);
            isWaiting = false;
            this.#cluster.close(false);
            for (const closing of closings)
                if (closing.status === 'rejected')
                    throw closing.reason;
            sends.report();
        }).finally(() => isWaiting && this.#cluster.close(true));
    }
    [Symbol.asyncDispose]() {
        return this.close();
    }
}
exports.Client = Client;
