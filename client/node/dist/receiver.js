"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Receiver = void 0;
const errors_1 = require("./errors");
const waiting_1 = require("./waiting");
/** The life of a reader, consumer, worker, subscription or checker: it runs once, until the application or the client stops it. */
class Receiver {
    cluster;
    signal;
    #stopper = new AbortController();
    stopped = this.#stopper.signal;
    #stopListening;
    #hasRun = false;
    #isClosed = false;
    constructor(cluster, signal) {
        this.cluster = cluster;
        this.signal = signal;
    }
    /** Takes no further records. Those that the application is working on still count. */
    stop = () => this.#stopper.abort();
    /** Stops. A consumer commits and leaves its group, but does not wait for its loop. A worker waits for its handlers. */
    close(options = {}) {
        this.#isClosed = true;
        this.stop();
        const finished = Promise.resolve(this.finish()).finally(() => this.end());
        return (0, waiting_1.wait)('close', options, () => finished);
    }
    [Symbol.asyncDispose]() {
        return this.close();
    }
    /** Call it when the program starts to take records. */
    begin() {
        const kind = this.constructor.name.toLowerCase();
        if (this.#hasRun)
            throw new TypeError(`a ${kind} runs only once: create another one`);
        if (this.#isClosed)
            throw (0, errors_1.closed)(kind);
        this.#hasRun = true;
        this.register();
    }
    /** From now on, the client closes this receiver, and the signal stops it. */
    register() {
        this.cluster.receivers.add(this);
        this.#stopListening ??= (0, waiting_1.onAbort)(this.signal, this.stop);
    }
    end() {
        this.cluster.receivers.delete(this);
        this.#stopListening?.();
    }
}
exports.Receiver = Receiver;
