"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.PrefetchWindow = void 0;
const WORK_MS = 100;
const SPARE_MAX = 2_000;
/** A few quick jobs prove little. */
const GROWTH = 8;
/** Computes how many jobs a worker holds beside the running ones: as many as its handlers finish in 100 ms. */
class PrefetchWindow {
    concurrency;
    spare = 0;
    #finished = 0;
    #busyMs = 0;
    constructor(concurrency) {
        this.concurrency = concurrency;
    }
    count(handlerMs) {
        this.#finished++;
        this.#busyMs += handlerMs;
    }
    /** Call it before each poll. */
    resize() {
        if (!this.#finished)
            return;
        const needed = Math.floor(this.concurrency * WORK_MS * this.#finished / this.#busyMs);
        this.spare = Math.min(needed, SPARE_MAX, Math.max(this.spare, GROWTH * this.#finished));
        this.#finished = this.#busyMs = 0;
    }
    /** For when the past says nothing about the next jobs. */
    reset() {
        this.spare = this.#finished = this.#busyMs = 0;
    }
}
exports.PrefetchWindow = PrefetchWindow;
