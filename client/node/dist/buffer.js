"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.SendBuffer = exports.AGAIN = exports.BUFFER_BYTES = void 0;
const promises_1 = require("node:timers/promises");
const clock_1 = require("./clock");
const cluster_1 = require("./cluster");
const errors_1 = require("./errors");
const exit_1 = require("./exit");
const records_1 = require("./records");
const waiting_1 = require("./waiting");
exports.BUFFER_BYTES = 32 << 20;
/** The result of a record that belongs in the next request. */
exports.AGAIN = Symbol('again');
/** The records that have no result yet, oldest first. Records that arrive during a request form the next one. */
class SendBuffer {
    cluster;
    destination;
    bytesMax;
    send;
    #records = [];
    #changed = new waiting_1.Condition();
    #bytes = 0;
    #count = 0;
    constructor(cluster, destination, bytesMax, send) {
        this.cluster = cluster;
        this.destination = destination;
        this.bytesMax = bytesMax;
        this.send = send;
    }
    get isFull() {
        return this.#bytes >= this.bytesMax;
    }
    add({ encoded, bytes }, timeoutMs, resolve, reject) {
        this.#bytes += bytes;
        this.#records.push({ encoded, bytes, number: this.#count++, deadline: (0, clock_1.now)() + timeoutMs, timeoutMs, resolve, reject });
        if (this.#records.length === 1)
            void this.#run();
    }
    /** Waits for the end of a request. */
    async progress() {
        await this.#changed.wait();
        // The next request leaves first, so the caller fills the buffer while the cluster works.
        if (this.#records.length)
            await (0, promises_1.setTimeout)(1);
    }
    /** Waits until each record that was added before has its result. */
    async flush() {
        const count = this.#count;
        while (this.#records.length && this.#records[0].number < count)
            await this.#changed.wait();
    }
    async #run() {
        this.cluster.buffers.add(this);
        const stopWatchingExit = (0, exit_1.onExit)(() => this.cluster.warnAtOnce(`await client.close() before the process exits: ${this.#records.length} records for ${this.destination} may be lost`));
        while (this.#records.length) {
            await (0, promises_1.setImmediate)();
            const batch = this.#nextBatch();
            const again = [];
            try {
                const { deadline, timeoutMs } = batch[batch.length - 1];
                if ((0, clock_1.now)() >= deadline)
                    throw new errors_1.HoldfastError('DEADLINE_EXPIRED', `check the cluster: it has not taken the record within ${timeoutMs} ms`);
                const results = await this.send(batch.map(({ encoded }) => encoded), deadline);
                batch.forEach((pending, i) => {
                    const result = results[i];
                    if (result === exports.AGAIN)
                        again.push(pending);
                    else if (result instanceof errors_1.HoldfastError)
                        pending.reject(result);
                    else
                        pending.resolve(result);
                });
            }
            catch (error) {
                batch.forEach((pending) => pending.reject(error));
            }
            this.#records.splice(0, batch.length, ...again);
            this.#bytes -= bytesOf(batch) - bytesOf(again);
            this.#changed.notify();
            if (again.length === batch.length)
                await this.#pause(again[0]);
        }
        this.cluster.buffers.delete(this);
        stopWatchingExit();
    }
    async #pause({ deadline, timeoutMs }) {
        this.cluster.reportDelay(`the cluster does not take records for ${this.destination}`, deadline - timeoutMs);
        await (0, promises_1.setTimeout)(cluster_1.RETRY_DELAY_MS);
    }
    /** A request has the deadline of its last record. So its records must have about the same one. */
    #nextBatch() {
        const [first] = this.#records;
        let bytes = 0;
        const end = this.#records.findIndex((pending) => (bytes += pending.bytes) > records_1.REQUEST_BYTES || Math.abs(pending.deadline - first.deadline) > Math.min(first.timeoutMs, pending.timeoutMs) / 10);
        return this.#records.slice(0, end < 0 ? undefined : Math.max(end, 1));
    }
}
exports.SendBuffer = SendBuffer;
const bytesOf = (records) => records.reduce((sum, { bytes }) => sum + bytes, 0);
