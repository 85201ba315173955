"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Worker = void 0;
const node_crypto_1 = require("node:crypto");
const promises_1 = require("node:timers/promises");
const api_1 = require("./api");
const checks_1 = require("./checks");
const clock_1 = require("./clock");
const exit_1 = require("./exit");
const job_1 = require("./job");
const prefetch_1 = require("./prefetch");
const receiver_1 = require("./receiver");
const records_1 = require("./records");
const settlements_1 = require("./settlements");
const waiting_1 = require("./waiting");
/** `stop` lets a poll finish, because the records of a cancelled one could stay leased. */
const POLL_WAIT_MS = 1_000;
const TICK_MS = 50;
/** After this time, a prefetched job is released for idle workers. */
const WAITING_MAX_MS = 1_000;
const WAITING_BYTES_MAX = 8 << 20;
const JOBS_MAX = 10_000;
const CLOSE_USUAL_MAX_MS = 10_000;
/** A member of a queue group. It extends the leases of its jobs while their handlers run. */
class Worker extends receiver_1.Receiver {
    topic;
    group;
    options;
    #request;
    #concurrency;
    #leaseMs;
    #window;
    #settlements;
    #changed = new waiting_1.Condition();
    #waiting = [];
    #running = new Set();
    #settling = new Set();
    #loops = 0;
    #isPolling = false;
    /** The running jobs whose handler has called close. */
    #closers = new WeakSet();
    #tickedAt = 0;
    #isRunning = false;
    constructor(cluster, topic, group, options) {
        (0, checks_1.checkOptions)(options, {
            concurrency: 'any', prefetch: 'any', selector: 'string', create: 'any', leaseMs: 'any', signal: 'AbortSignal', onError: 'function',
        });
        super(cluster, options.signal);
        this.topic = topic;
        this.group = group;
        this.options = options;
        const { concurrency = 1, create = true, prefetch, selector } = options;
        if (create && create !== true)
            (0, api_1.checkMessage)('QueueConfig', create);
        if (prefetch !== undefined)
            (0, checks_1.checkInteger)('prefetch', prefetch, 1, JOBS_MAX);
        this.#concurrency = (0, checks_1.checkInteger)('concurrency', concurrency, 1, JOBS_MAX);
        this.#leaseMs = (0, checks_1.checkMillis)('leaseMs', options.leaseMs, 100);
        this.#request = {
            topic, group, selector, member: `node-${process.pid}-${(0, node_crypto_1.randomUUID)().slice(0, 8)}`,
            lease: (0, api_1.fromMillis)(this.#leaseMs), createWith: create === true ? {} : create || undefined,
        };
        this.#window = new prefetch_1.PrefetchWindow(concurrency);
        this.#settlements = new settlements_1.Settlements(cluster, topic, group);
        (0, waiting_1.onAbort)(this.stopped, this.#changed.notify);
    }
    /** Accepts a record when the handler returns, and retries it when the handler throws. Ends after `stop`, when all records are settled. */
    async run(handler) {
        (0, checks_1.check)('the handler', handler, 'function');
        if (arguments.length > 1)
            throw new TypeError('give options such as concurrency to client.worker(), not to run()');
        this.begin();
        this.#isRunning = this.#isPolling = true;
        // A handler that hangs must not keep the process alive after the client is closed.
        const ticker = setInterval(() => (this.cluster.isClosed ? ticker.unref() : this.#tick()), TICK_MS);
        const stopWatchingExit = (0, exit_1.onExit)(() => this.#warnOfExit());
        try {
            while (!this.stopped.aborted) {
                if (this.#isPollDue)
                    await this.#poll(handler);
                else
                    await this.#changed.wait();
            }
        }
        catch (error) {
            if (!this.stopped.aborted)
                throw error;
        }
        finally {
            this.stop();
            this.#releaseWaiting();
            this.#isPolling = false;
            this.#changed.notify();
            while (this.#loops || this.#settling.size)
                await this.#changed.wait();
            clearInterval(ticker);
            stopWatchingExit();
            this.#isRunning = false;
            this.end();
            this.#changed.notify();
        }
    }
    async finish() {
        const warning = () => `close() still waits for ${this.#running.size} handlers of group ${this.group}, and for their sends`;
        const timer = setTimeout(() => this.cluster.warn(warning()), CLOSE_USUAL_MAX_MS).unref();
        const caller = this.#running.values().find(({ span }) => this.cluster.sends.isHandling(span));
        if (caller)
            this.#closers.add(caller);
        this.#changed.notify();
        // A handler cannot wait for itself, or for another one that waits for it.
        const hasOtherWork = () => this.#isPolling || this.#settling.size || this.#running.values().some((job) => !this.#closers.has(job));
        while (caller ? hasOtherWork() : this.#isRunning)
            await this.#changed.wait();
        clearTimeout(timer);
    }
    /** After a close in a handler, the client must still wait for the job of that handler. */
    end() {
        if (!this.#isRunning)
            super.end();
    }
    get #isPollDue() {
        if (this.#settling.size > JOBS_MAX)
            return false;
        if (!this.#waiting.length && this.#loops < this.#concurrency)
            return true;
        return !this.options.prefetch && this.#waiting.length < this.#window.spare / 2
            && this.#waiting.reduce((sum, { bytes }) => sum + bytes, 0) < WAITING_BYTES_MAX;
    }
    async #poll(handler) {
        const request = this.#request;
        // The first poll does not wait, because it has a deadline.
        const [wait, deadline] = request.groupId ? [(0, api_1.fromMillis)(POLL_WAIT_MS), Infinity] : [];
        let blockedBefore = 0;
        const poll = () => {
            blockedBefore = (0, clock_1.blockedMs)();
            this.#window.resize();
            const [free, { prefetch }] = [this.#concurrency - this.#loops, this.options];
            const wanted = prefetch ? Math.max(prefetch, free) : free + this.#window.spare - this.#waiting.length;
            return { ...request, wait, recordsMax: Math.max(1, Math.min(wanted, JOBS_MAX)) };
        };
        const { groupId, deliveries } = await this.cluster.call(api_1.QueueService.Poll, poll, { deadline, signal: this.stopped });
        request.groupId = groupId;
        if (!deliveries.length)
            this.#window.reset();
        const ageMs = (0, clock_1.blockedMs)() - blockedBefore;
        for (const delivery of deliveries)
            this.#waiting.push(new job_1.Job(this.#settlements, this.cluster.sends, delivery, ageMs, this.#report));
        while (this.#waiting.length && this.#loops < this.#concurrency && !this.stopped.aborted)
            void this.#work(handler);
    }
    async #work(handler) {
        this.#loops++;
        while (this.#waiting.length && !this.stopped.aborted) {
            // Handlers that never wait for I/O would keep settlements and extensions from being sent.
            if (performance.now() - this.#tickedAt > 2 * TICK_MS)
                await (0, promises_1.setTimeout)(2);
            const job = this.stopped.aborted ? undefined : this.#waiting.shift();
            if (!job)
                break;
            if (!job.checkLease()) {
                this.#settle(job, { outcome: 'OUTCOME_RELEASE' });
                continue;
            }
            this.#running.add(job);
            const start = performance.now();
            const settlement = await job.run(() => (0, records_1.runHandler)(this.cluster.hooks, job.delivery, () => handler(job.delivery)), this.stopped);
            this.#window.count(performance.now() - start);
            this.#running.delete(job);
            this.#settle(job, settlement);
            this.#changed.notify();
        }
        this.#loops--;
        this.#changed.notify();
    }
    #tick() {
        this.#tickedAt = performance.now();
        if (!this.options.prefetch && this.#tickedAt - this.#waiting[0]?.arrivedAt > WAITING_MAX_MS)
            this.#releaseWaiting();
        for (const job of [...this.#running, ...this.#waiting, ...this.#settling])
            job.keepLease(this.#leaseMs);
    }
    #releaseWaiting() {
        this.#window.reset();
        for (const job of this.#waiting.splice(0))
            this.#settle(job, { outcome: 'OUTCOME_RELEASE' });
    }
    #settle(job, settlement) {
        this.#settling.add(job);
        void job.settle(settlement).then(() => {
            this.#settling.delete(job);
            this.#changed.notify();
        });
    }
    #warnOfExit() {
        const count = this.#waiting.length + this.#running.size + this.#settling.size;
        if (count)
            this.cluster.warnAtOnce(`await client.close() before the process exits: ${count} jobs of group ${this.group} can come again`);
    }
    #report = (error, delivery) => {
        const { onError } = this.options;
        // An exception of onError must not leave the record leased.
        if (onError)
            queueMicrotask(() => onError(error, delivery));
        else
            this.cluster.warn(`${this.topic}/${delivery.partition}@${delivery.offset} failed`, error);
    };
}
exports.Worker = Worker;
