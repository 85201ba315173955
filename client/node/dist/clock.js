"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.now = now;
exports.blockedMs = blockedMs;
exports.after = after;
// The time for timeouts. It stands still while the program blocks the event loop, because no answer can arrive then.
const TICK_MS = 250;
const GAP_MAX_MS = 2 * TICK_MS;
let seenAt = performance.now();
let blocked = 0;
let ticker;
function now() {
    ticker ??= setInterval(now, TICK_MS).unref();
    const real = performance.now();
    blocked += Math.max(0, real - seenAt - GAP_MAX_MS);
    seenAt = real;
    return real - blocked;
}
/** In total, since the start of the process. */
function blockedMs() {
    now();
    return blocked;
}
/** Returns the function that cancels the timer. */
function after(delayMs, expire) {
    const end = now() + delayMs;
    let isCancelled = false;
    const start = () => setTimeout(() => setImmediate(look), Math.max(0, Math.min(end - now(), 2 ** 31 - 1)));
    let timer = start();
    // Runs after the event loop has read the answers that have arrived.
    function look() {
        if (isCancelled)
            return;
        if (now() >= end)
            expire();
        else
            timer = start();
    }
    return () => {
        isCancelled = true;
        clearTimeout(timer);
    };
}
