"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.INPUTS = void 0;
exports.takeInput = takeInput;
/** By consumer, and by job. */
exports.INPUTS = new WeakMap();
function takeInput(source) {
    if (source !== undefined && !exports.INPUTS.has(source))
        throw new TypeError('input must be a consumer, or the job that a handler has got');
    const { promise: outcome, resolve: end } = Promise.withResolvers();
    return { input: source && exports.INPUTS.get(source)(outcome), end };
}
