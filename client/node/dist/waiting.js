"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Condition = exports.WAIT_KINDS = void 0;
exports.onAbort = onAbort;
exports.wait = wait;
const node_events_1 = require("node:events");
const checks_1 = require("./checks");
const clock_1 = require("./clock");
const errors_1 = require("./errors");
exports.WAIT_KINDS = { timeoutMs: 'any', signal: 'AbortSignal' };
/** Lets tasks wait until another task has changed some state. */
class Condition {
    #change;
    wait() {
        return (this.#change ??= Promise.withResolvers()).promise;
    }
    notify = () => {
        this.#change?.resolve();
        this.#change = undefined;
    };
}
exports.Condition = Condition;
/** Returns the function that removes the listener. */
function onAbort(signal, listener) {
    // Many calls can share one signal.
    if (signal instanceof EventTarget)
        (0, node_events_1.setMaxListeners)(0, signal);
    signal?.addEventListener('abort', listener);
    if (signal?.aborted)
        listener();
    return () => signal?.removeEventListener('abort', listener);
}
/** @param graceMs lets work that has the same timeout fail first, with its better error */
async function wait(what, options, work, graceMs = 0) {
    // As a listener of process signals, close gets their name.
    if (typeof options === 'string' && /^SIG/.test(options))
        options = {};
    (0, checks_1.checkOptions)(options, exports.WAIT_KINDS);
    const [timeoutMs, signal] = [(0, checks_1.checkMillis)('timeoutMs', options.timeoutMs), options.signal];
    signal?.throwIfAborted();
    if (timeoutMs === undefined && !signal)
        return work();
    const cleanUps = [];
    return new Promise((resolve, reject) => {
        work(timeoutMs).then(resolve, reject);
        const expire = () => reject(new errors_1.HoldfastError('DEADLINE_EXPIRED', `${what} has not finished within ${timeoutMs} ms`, 'UNKNOWN', 0));
        if (timeoutMs !== undefined)
            cleanUps.push((0, clock_1.after)(timeoutMs + graceMs, expire));
        cleanUps.push(onAbort(signal, () => reject(signal.reason)));
    }).finally(() => cleanUps.forEach((cleanUp) => cleanUp()));
}
