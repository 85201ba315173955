"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.headersOf = exports.text = exports.REQUEST_BYTES = exports.RECORD_FIELDS = exports.RECEIVE_KINDS = void 0;
exports.runHandler = runHandler;
exports.encodeWith = encodeWith;
exports.toApi = toApi;
exports.fromApi = fromApi;
exports.startAt = startAt;
exports.reportDeleted = reportDeleted;
// Records as applications see them, and their conversion from and to the API.
const types_1 = require("node:util/types");
const api_1 = require("./api");
const checks_1 = require("./checks");
const errors_1 = require("./errors");
exports.RECEIVE_KINDS = { signal: 'AbortSignal', onDeleted: 'function' };
function runHandler({ aroundHandler }, received, handle) {
    return aroundHandler ? aroundHandler(received, handle) : handle();
}
exports.RECORD_FIELDS = ['key', 'value', 'headers', 'eventTime', 'deliverAt', 'delayMs', 'ttlMs', 'priority', 'messageId', 'subject', 'replyTo'];
const DELAY_MAX_MS = 366 * 86_400_000;
/** For the objects of each record and header. It also keeps their number in a request below the limits of the API. */
const OVERHEAD_BYTES = 256;
exports.REQUEST_BYTES = 1 << 20;
function encodeWith(encoder, record) {
    const encoded = encoder(record);
    return { encoded, bytes: encoded.length + OVERHEAD_BYTES * (1 + (record.headers?.length ?? 0)) };
}
function toApi(record, destination, { onSend }, names = exports.RECORD_FIELDS) {
    (0, checks_1.checkNames)(record, names);
    const { ttlMs, priority } = record;
    const headers = record.headers == null ? [] : headerPairs(record.headers);
    onSend?.(headers, destination);
    const [deliverAt, delayMs] = [(0, checks_1.checkDeliverAt)(record.deliverAt), (0, checks_1.checkMillis)('delayMs', record.delayMs, 0, DELAY_MAX_MS)];
    if (deliverAt !== undefined && delayMs !== undefined)
        throw new TypeError('give deliverAt or delayMs, not both');
    return {
        key: bytes('key', record.key),
        value: bytes('value', record.value),
        headers: headers.map(header),
        eventTime: (0, api_1.fromMillis)((0, checks_1.checkTime)('eventTime', record.eventTime)),
        deliverAt: (0, api_1.fromMillis)(delayMs ? Date.now() + delayMs : deliverAt),
        ttl: ttlMs === undefined ? undefined : (0, api_1.fromMillis)((0, checks_1.checkInteger)('ttlMs', ttlMs, 0, Number.MAX_SAFE_INTEGER)),
        priority: priority === undefined ? undefined : (0, checks_1.checkInteger)('priority', priority, 0, 9),
        messageId: (0, exports.text)('messageId', record.messageId),
        subject: (0, exports.text)('subject', record.subject),
        replyTo: (0, exports.text)('replyTo', record.replyTo),
    };
}
function headerPairs(headers) {
    if (typeof headers !== 'object' || !(Symbol.iterator in headers)) {
        (0, checks_1.check)('headers', headers, 'object');
        return Object.entries(headers);
    }
    return [...headers].map((pair) => {
        if (!Array.isArray(pair) || pair.length > 2)
            throw new TypeError('a header is a pair of a name and a value');
        return [pair[0], pair[1]];
    });
}
function header([name, value]) {
    return { name: (0, exports.text)('the name of a header', name), value: bytes(`header ${name}`, value), noValue: value == null || undefined };
}
function bytes(name, data) {
    if (typeof data === 'string')
        return Buffer.from(data);
    if (data == null || (0, types_1.isUint8Array)(data))
        return data ?? undefined;
    throw new TypeError(`${name} must be a string or a Uint8Array: convert other values, for example with JSON.stringify`);
}
/** Replaces half of a surrogate pair, which is not valid UTF-8 and would fail the whole request. */
const text = (name, data) => (typeof data === 'string' ? data.toWellFormed() : bytes(name, data)?.toString());
exports.text = text;
const headersOf = ({ headers }) => headers.map((header) => [header.name, header.noValue ? null : Buffer.from(header.value)]);
exports.headersOf = headersOf;
function fromApi(topic, { partition, offset, appendTime, record }) {
    const { key = null, value = null, eventTime, subject, replyTo } = record;
    return {
        topic, partition, offset: (0, api_1.toNumber)(offset), key, value, subject, replyTo,
        headers: (0, exports.headersOf)(record),
        eventTime: new Date((0, api_1.toMillis)(eventTime)),
        appendTime: new Date((0, api_1.toMillis)(appendTime)),
    };
}
function startAt(start = 'earliest') {
    if (start === 'earliest' || start === 'latest')
        return { [start]: true };
    if ((0, types_1.isDate)(start))
        return { time: (0, api_1.fromMillis)((0, checks_1.checkTime)('start', start)) };
    if (typeof start === 'number')
        return { offset: (0, checks_1.checkInteger)('start', start, 0, Number.MAX_SAFE_INTEGER) };
    throw new TypeError("start must be 'earliest', 'latest', a Date or an offset");
}
/** The callback can return a promise. */
function reportDeleted(deleted, { onDeleted }) {
    if (onDeleted)
        return Promise.resolve(onDeleted(deleted));
    throw new errors_1.HoldfastError('RECORDS_DELETED', `give onDeleted to continue: the offsets ${deleted.fromOffset} to ${deleted.untilOffset - 1}`
        + ` of ${deleted.topic}/${deleted.partition} were deleted before they were read`);
}
