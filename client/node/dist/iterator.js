"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.hasUnread = hasUnread;
exports.raceable = raceable;
const promises_1 = require("node:timers/promises");
/** The promise of one `next()`. `Promise.race` calls its `then`, but `await` does not. */
class Step extends Promise {
    isRaced = false;
    isRead = true;
    result;
    static {
        // With another constructor, `await` would call `then` too.
        this.prototype.constructor = Promise;
    }
    then(...handlers) {
        this.isRaced = true;
        return super.then(...handlers);
    }
}
/** Notes whether the program looks at the result. */
function watched(step, result) {
    step.result = result;
    step.isRead = false;
    const read = (name) => ({ enumerable: true, get: () => ((step.isRead = true), result[name]) });
    return Object.defineProperties({}, { value: read('value'), done: read('done') });
}
/** Each lost race leaves a waiting `next()`, so an idle loop would grow without this limit. */
const WAITING_MAX = 10_000;
function newWaiter() {
    const waiter = {};
    waiter.step = new Step((resolve, reject) => void Object.assign(waiter, { resolve, reject }));
    return waiter;
}
const SETTLED = new WeakMap();
/** Whether a `next()` that has lost its race holds an item. */
function hasUnread(iterator) {
    const step = SETTLED.get(iterator);
    return step !== undefined && !step.isRead && !step.result.done;
}
/**
 * Makes a generator safe for `Promise.race([iterator.next(), timeout])`. A `next()` that has lost such a race still takes a record, which
 * the program never sees. The following `next()` returns that record.
 *
 * @param stop ends a `next()` that waits, because a generator queues `return()` behind it
 * @param takeReady returns the next item if it has arrived, which is faster than a step of the generator
 */
function raceable(source, stop, takeReady) {
    const [next, end] = [source.next.bind(source), source.return.bind(source)];
    let last;
    let waiting = 0;
    async function after(earlier) {
        await earlier;
        if (!earlier.isRead)
            await (0, promises_1.setImmediate)();
        return earlier.isRead ? next() : earlier.result;
    }
    source.next = () => {
        const value = last && !last.step.isRaced ? takeReady?.() : undefined;
        if (value)
            return Promise.resolve({ value, done: false });
        if (last?.step.isRaced && waiting >= WAITING_MAX) {
            last.reject(new RangeError(`wait for the earlier calls of next(): ${WAITING_MAX} are waiting`));
            return Object.assign(last, newWaiter()).step;
        }
        const result = last?.step.isRaced ? after(last.step) : next();
        const waiter = last = newWaiter();
        waiting++;
        result.then((item) => {
            waiting--;
            SETTLED.set(source, waiter.step);
            waiter.resolve(waiter.step.isRaced ? watched(waiter.step, item) : item);
        }, (error) => {
            waiting--;
            waiter.reject(error);
        });
        return waiter.step;
    };
    source.return = (value) => {
        last = undefined;
        stop();
        return end(value);
    };
    return source;
}
