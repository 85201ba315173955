"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.fromText = void 0;
exports.check = check;
exports.checkNames = checkNames;
exports.checkOptions = checkOptions;
exports.checkInteger = checkInteger;
exports.checkMillis = checkMillis;
exports.checkTime = checkTime;
exports.checkDeliverAt = checkDeliverAt;
exports.checkStrings = checkStrings;
// Checks of arguments, for programs that no compiler has checked.
const node_util_1 = require("node:util");
const types_1 = require("node:util/types");
const KINDS = {
    any: () => true,
    array: Array.isArray,
    boolean: (value) => typeof value === 'boolean',
    function: (value) => typeof value === 'function',
    /** Not an array, a Date, a Map or a promise. */
    object: (value) => Object.prototype.toString.call(value) === '[object Object]',
    AbortSignal: (value) => typeof value?.aborted === 'boolean',
    string: (value) => typeof value === 'string',
};
/** 1973. A smaller number is a delay, or a time in seconds. */
const TIME_MIN_MS = 1e11;
/** Leaves out the text of strings, which can be secret. */
const show = (value) => (typeof value === 'string' ? 'a string' : (0, node_util_1.inspect)(value, { depth: -1 }));
function check(name, value, kind) {
    if (!KINDS[kind](value))
        throw new TypeError(`${name} must be ${/^[aeiou]/i.test(kind) ? 'an' : 'a'} ${kind}, not ${show(value)}`);
}
function checkNames(object, names) {
    if (!KINDS.object(object))
        throw new TypeError(`give an object with some of ${names.join(', ')}, not ${show(object)}`);
    for (const name in object) {
        if (!names.includes(name))
            throw new TypeError(`'${name}' is not one of ${names.join(', ')}`);
    }
}
function checkOptions(options, kinds) {
    checkNames(options, Object.keys(kinds));
    for (const name in options)
        if (options[name] != null)
            check(name, options[name], kinds[name]);
}
function checkInteger(name, value, min, max = 2 ** 31 - 1) {
    if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max)
        return value;
    throw new RangeError(`${name} must be an integer from ${min} to ${max}, not ${show(value)}`);
}
/** For a number from an environment variable. */
const fromText = (value) => (typeof value === 'string' && value.trim() ? Number(value) : value);
exports.fromText = fromText;
function checkMillis(name, value, min = 0, max = 2 ** 31 - 1) {
    const millis = (0, exports.fromText)(value);
    if (millis == null)
        return undefined;
    if (typeof millis === 'number' && millis >= min && millis <= max)
        return millis;
    throw new RangeError(`${name} must be a number of milliseconds from ${min} to ${max}, not ${show(millis)}`);
}
/** Returns the milliseconds since 1970. */
function checkTime(name, value) {
    if (value == null)
        return undefined;
    const time = (0, types_1.isDate)(value) ? value.getTime() : typeof value === 'number' && value >= TIME_MIN_MS ? value : NaN;
    if (!(time <= Number.MAX_SAFE_INTEGER))
        throw new TypeError(`${name} must be a valid Date, not ${show(value)}`);
    return time;
}
function checkDeliverAt(value) {
    const time = (0, types_1.isDate)(value) ? value.getTime() : value;
    if (typeof time === 'number' && time > 0 && time < TIME_MIN_MS) {
        throw new RangeError(`deliverAt is in ${new Date(time).getUTCFullYear()}: give the Date of the delivery, or use delayMs`);
    }
    return checkTime('deliverAt', value);
}
/** One string, or several. */
function checkStrings(name, value) {
    const strings = typeof value === 'object' && value && Symbol.iterator in value ? [...value] : [value];
    if (!strings.length)
        throw new RangeError(`give at least one ${name}`);
    for (const string of strings)
        check(`a ${name}`, string, 'string');
    return strings;
}
