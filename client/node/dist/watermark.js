"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Watermark = void 0;
/** Knows up to which number all work is finished. The numbers rise, and can have gaps. */
class Watermark {
    #oldest = 0;
    #end = 0;
    #unfinished = new Set();
    #waiters = [];
    add(number) {
        if (!this.#unfinished.size)
            this.#oldest = number;
        this.#unfinished.add(number);
        this.#end = number + 1;
    }
    finish(number) {
        this.#unfinished.delete(number);
        while (this.#oldest < this.#end && !this.#unfinished.has(this.#oldest))
            this.#oldest++;
        while (this.#waiters.length && this.hasReached(this.#waiters[0].end))
            this.#waiters.shift().resolve();
    }
    /** Whether all work before this number is finished. */
    hasReached(end) {
        return !this.#unfinished.size || this.#oldest >= end;
    }
    reach(end) {
        if (this.hasReached(end))
            return Promise.resolve();
        return new Promise((resolve) => {
            this.#waiters.splice(this.#waiters.findLastIndex((waiter) => waiter.end <= end) + 1, 0, { end, resolve });
        });
    }
}
exports.Watermark = Watermark;
