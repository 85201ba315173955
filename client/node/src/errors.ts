import { inspect } from 'node:util';
import { status, type StatusObject } from '@grpc/grpc-js';
import { parse } from 'protobufjs';
import type { ItemError__Output as ItemError } from './generated/holdfast/v1/ItemError';
import { CONVERSIONS, toMillis } from './api';

/** Whether a write that failed has taken effect. */
export type WriteOutcome = 'NOT_APPLIED' | 'UNKNOWN' | 'APPLIED';

export class HoldfastError extends Error {
  override name = 'HoldfastError';

  constructor(
    /** An ErrorReason of the API such as TOPIC_NOT_FOUND, or BUFFER_FULL, CLOSED or RECORDS_DELETED. */
    readonly reason: string,
    message: string,
    readonly outcome: WriteOutcome = 'NOT_APPLIED',
    /** Present if a later attempt can succeed. */
    readonly retryAfterMs?: number,
    readonly details: Readonly<Record<string, string>> = {},
  ) {
    super(message);
  }
}

export const unavailable = (message: string): HoldfastError => new HoldfastError('UNAVAILABLE', message, 'NOT_APPLIED', 0);

export const closed = (what: string): HoldfastError => new HoldfastError('CLOSED', `create another ${what}: this one is closed`);

/** Whether a later attempt can succeed. */
export const isTemporary = (error: unknown): boolean => error instanceof HoldfastError && error.retryAfterMs !== undefined;

export const hasReason = (error: unknown, ...reasons: string[]): error is HoldfastError => error instanceof HoldfastError && reasons.includes(error.reason);

/** A program can throw any value, also one that has no conversion to a string. */
export const messageOf = (error: unknown): string => (error instanceof Error ? String(error.message) : typeof error === 'string' ? error : inspect(error));

export function withOutcome(error: HoldfastError, outcome: WriteOutcome): HoldfastError {
  return new HoldfastError(error.reason, error.message, outcome, error.retryAfterMs, error.details);
}

export function fromItem(item: ItemError): HoldfastError {
  // A reason that is newer than this package is a number.
  const reason = String(item.reason).replace('ERROR_REASON_', '');
  const outcome = outcomeOf(String(item.outcome).replace('WRITE_OUTCOME_', ''));
  return new HoldfastError(reason, item.message, outcome, item.retryAfter ? toMillis(item.retryAfter) : undefined, item.metadata);
}

/** For a response whose items fail one by one. */
export function checkItems({ results }: { results: { error: ItemError | null }[] }): void {
  for (const { error } of results) if (error) throw fromItem(error);
}

// The parts of google.rpc that nodes use.
const RPC = parse(`syntax = "proto3";
  message Status { repeated Any details = 3; }
  message Any { string type_url = 1; bytes value = 2; }
  message ErrorInfo { string reason = 1; map<string, string> metadata = 3; }
  message RetryInfo { Duration retry_delay = 1; }
  message Duration { int64 seconds = 1; int32 nanos = 2; }`).root;

interface Rpc {
  Status: { details: { typeUrl: string; value: Buffer }[] };
  ErrorInfo: { reason: string; metadata: Record<string, string> };
  RetryInfo: { retryDelay: ItemError['retryAfter'] };
}

const RETRIED = [status.UNAVAILABLE, status.UNKNOWN, status.DEADLINE_EXCEEDED, status.CANCELLED];

export function fromStatus({ code, details: message, metadata }: StatusObject): HoldfastError {
  const details = decode('Status', metadata.get('grpc-status-details-bin')[0] as Buffer | undefined)?.details;
  const find = <Name extends keyof Rpc>(name: Name) => decode(name, details?.find((any) => any.typeUrl.endsWith(`.${name}`))?.value);
  const [info, retry] = [find('ErrorInfo'), find('RetryInfo')];
  if (info) {
    const retryAfterMs = retry || RETRIED.includes(code) ? toMillis(retry?.retryDelay ?? null) : undefined;
    return new HoldfastError(info.reason, message, outcomeOf(info.metadata.outcome), retryAfterMs, info.metadata);
  }
  // The node's gRPC library refuses such a request, and adds no details.
  if (message.startsWith('gRPC message exceeds maximum size')) return new HoldfastError('RECORD_TOO_LARGE', `send less: ${message}`);
  if (code === status.UNIMPLEMENTED) return new HoldfastError('UNIMPLEMENTED', `upgrade the cluster: ${message}`);
  // grpc-js reports some broken connections as INTERNAL.
  if (!RETRIED.includes(code) && code !== status.INTERNAL) return new HoldfastError(status[code], message, 'UNKNOWN');
  return new HoldfastError(code === status.DEADLINE_EXCEEDED ? 'DEADLINE_EXPIRED' : 'UNAVAILABLE', message, 'UNKNOWN', 0);
}

function decode<Name extends keyof Rpc>(name: Name, bytes?: Buffer): Rpc[Name] | undefined {
  const type = RPC.lookupType(name);
  return bytes && (type.toObject(type.decode(bytes), CONVERSIONS) as Rpc[Name]);
}

const outcomeOf = (name: string): WriteOutcome => (name === 'NOT_APPLIED' || name === 'APPLIED' ? name : 'UNKNOWN');
