"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.messageOf = exports.hasReason = exports.isTemporary = exports.closed = exports.unavailable = exports.HoldfastError = void 0;
exports.withOutcome = withOutcome;
exports.fromItem = fromItem;
exports.checkItems = checkItems;
exports.fromStatus = fromStatus;
const node_util_1 = require("node:util");
const grpc_js_1 = require("@grpc/grpc-js");
const protobufjs_1 = require("protobufjs");
const api_1 = require("./api");
class HoldfastError extends Error {
    reason;
    outcome;
    retryAfterMs;
    details;
    name = 'HoldfastError';
    constructor(
    /** An ErrorReason of the API such as TOPIC_NOT_FOUND, or BUFFER_FULL, CLOSED or RECORDS_DELETED. */
    reason, message, outcome = 'NOT_APPLIED', 
    /** Present if a later attempt can succeed. */
    retryAfterMs, details = {}) {
        super(message);
        this.reason = reason;
        this.outcome = outcome;
        this.retryAfterMs = retryAfterMs;
        this.details = details;
    }
}
exports.HoldfastError = HoldfastError;
const unavailable = (message) => new HoldfastError('UNAVAILABLE', message, 'NOT_APPLIED', 0);
exports.unavailable = unavailable;
const closed = (what) => new HoldfastError('CLOSED', `create another ${what}: this one is closed`);
exports.closed = closed;
/** Whether a later attempt can succeed. */
const isTemporary = (error) => error instanceof HoldfastError && error.retryAfterMs !== undefined;
exports.isTemporary = isTemporary;
const hasReason = (error, ...reasons) => error instanceof HoldfastError && reasons.includes(error.reason);
exports.hasReason = hasReason;
/** A program can throw any value, also one that has no conversion to a string. */
const messageOf = (error) => (error instanceof Error ? String(error.message) : typeof error === 'string' ? error : (0, node_util_1.inspect)(error));
exports.messageOf = messageOf;
function withOutcome(error, outcome) {
    return new HoldfastError(error.reason, error.message, outcome, error.retryAfterMs, error.details);
}
function fromItem(item) {
    // A reason that is newer than this package is a number.
    const reason = String(item.reason).replace('ERROR_REASON_', '');
    const outcome = outcomeOf(String(item.outcome).replace('WRITE_OUTCOME_', ''));
    return new HoldfastError(reason, item.message, outcome, item.retryAfter ? (0, api_1.toMillis)(item.retryAfter) : undefined, item.metadata);
}
/** For a response whose items fail one by one. */
function checkItems({ results }) {
    for (const { error } of results)
        if (error)
            throw fromItem(error);
}
// The parts of google.rpc that nodes use.
const RPC = (0, protobufjs_1.parse)(`syntax = "proto3";
  message Status { repeated Any details = 3; }
  message Any { string type_url = 1; bytes value = 2; }
  message ErrorInfo { string reason = 1; map<string, string> metadata = 3; }
  message RetryInfo { Duration retry_delay = 1; }
  message Duration { int64 seconds = 1; int32 nanos = 2; }`).root;
const RETRIED = [grpc_js_1.status.UNAVAILABLE, grpc_js_1.status.UNKNOWN, grpc_js_1.status.DEADLINE_EXCEEDED, grpc_js_1.status.CANCELLED];
function fromStatus({ code, details: message, metadata }) {
    const details = decode('Status', metadata.get('grpc-status-details-bin')[0])?.details;
    const find = (name) => decode(name, details?.find((any) => any.typeUrl.endsWith(`.${name}`))?.value);
    const [info, retry] = [find('ErrorInfo'), find('RetryInfo')];
    if (info) {
        const retryAfterMs = retry || RETRIED.includes(code) ? (0, api_1.toMillis)(retry?.retryDelay ?? null) : undefined;
        return new HoldfastError(info.reason, message, outcomeOf(info.metadata.outcome), retryAfterMs, info.metadata);
    }
    // The node's gRPC library refuses such a request, and adds no details.
    if (message.startsWith('gRPC message exceeds maximum size'))
        return new HoldfastError('RECORD_TOO_LARGE', `send less: ${message}`);
    if (code === grpc_js_1.status.UNIMPLEMENTED)
        return new HoldfastError('UNIMPLEMENTED', `upgrade the cluster: ${message}`);
    // grpc-js reports some broken connections as INTERNAL.
    if (!RETRIED.includes(code) && code !== grpc_js_1.status.INTERNAL)
        return new HoldfastError(grpc_js_1.status[code], message, 'UNKNOWN');
    return new HoldfastError(code === grpc_js_1.status.DEADLINE_EXCEEDED ? 'DEADLINE_EXPIRED' : 'UNAVAILABLE', message, 'UNKNOWN', 0);
}
function decode(name, bytes) {
    const type = RPC.lookupType(name);
    return bytes && type.toObject(type.decode(bytes), api_1.CONVERSIONS);
}
const outcomeOf = (name) => (name === 'NOT_APPLIED' || name === 'APPLIED' ? name : 'UNKNOWN');
