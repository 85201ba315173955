"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.onExit = onExit;
const listeners = new Set();
const run = () => listeners.forEach((listener) => listener());
/** For work that keeps the process alive, but cannot stop `process.exit` or a crash. Returns the function that removes the listener. */
function onExit(listener) {
    // Node.js would warn of more than ten listeners.
    if (listeners.add(listener).size === 1)
        process.on('exit', run);
    return () => {
        listeners.delete(listener);
        if (!listeners.size)
            process.off('exit', run);
    };
}
