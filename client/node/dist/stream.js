"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Stream = exports.SILENCE_MAX_MS = void 0;
const clock_1 = require("./clock");
const errors_1 = require("./errors");
const waiting_1 = require("./waiting");
/** A node sends something on most streams every 5 s. */
exports.SILENCE_MAX_MS = 15_000;
/** One streaming call. It fails if the node is silent while the client waits for it. */
class Stream {
    call;
    connection;
    failure;
    #hasEnded = false;
    #changed = new waiting_1.Condition();
    #unwatch;
    constructor(call, connection) {
        this.call = call;
        this.connection = connection;
        call.on('readable', this.#changed.notify);
        call.on('error', (error) => this.cancel((0, errors_1.fromStatus)(error)));
        call.on('end', () => this.cancel());
        this.#unwatch = connection.watch((failure) => this.cancel(failure));
    }
    write(request) {
        if (!this.#hasEnded && !this.call.writableEnded)
            this.call.write(request);
    }
    /** Closes this side. */
    end() {
        this.call.end();
    }
    /** Returns nothing after the last response, or when the signal is aborted. */
    async read(signal, silenceMaxMs = exports.SILENCE_MAX_MS) {
        while (!signal?.aborted) {
            const response = this.call.read();
            if (response || this.#hasEnded)
                return response ?? undefined;
            const stopTimer = (0, clock_1.after)(silenceMaxMs, () => this.cancel((0, errors_1.unavailable)('the node has stopped answering')));
            const stopListening = (0, waiting_1.onAbort)(signal, this.#changed.notify);
            await this.#changed.wait();
            stopListening();
            stopTimer();
            if (!this.#hasEnded)
                this.connection.heard();
        }
    }
    /** Closes this side, and waits until the node has closed the other one. */
    async finish() {
        this.end();
        const stopTimer = (0, clock_1.after)(exports.SILENCE_MAX_MS, () => this.cancel((0, errors_1.unavailable)('the node has not ended the stream')));
        while (await this.read())
            ;
        stopTimer();
    }
    cancel(failure) {
        if (this.#hasEnded)
            return;
        this.#hasEnded = true;
        this.failure = failure;
        this.#unwatch();
        this.call.cancel();
        this.#changed.notify();
    }
}
exports.Stream = Stream;
