// Records as applications see them, and their conversion from and to the API.
import { isDate, isUint8Array } from 'node:util/types';
import type { DeletedRecords__Output } from './generated/holdfast/v1/DeletedRecords';
import type { Header } from './generated/holdfast/v1/Header';
import type { Record as ApiRecord, Record__Output } from './generated/holdfast/v1/Record';
import type { Start as ApiStart } from './generated/holdfast/v1/Start';
import type { StoredRecord__Output } from './generated/holdfast/v1/StoredRecord';
import { fromMillis, toMillis, toNumber } from './api';
import { check, checkDeliverAt, checkInteger, checkMillis, checkNames, checkTime } from './checks';
import { HoldfastError } from './errors';

/** A string is stored as UTF-8. Null differs from an empty value. */
export type Bytes = string | Uint8Array | null;

export interface ProducerRecord {
  key?: Bytes;
  value?: Bytes;
  headers?: Readonly<Record<string, Bytes>> | Iterable<readonly [string, Bytes]>;
  eventTime?: Date;
  /** The record is appended to the log at this time. */
  deliverAt?: Date;
  /** The same as `deliverAt`, counted from now. */
  delayMs?: number;
  /** After this time, queue groups do not deliver the record. */
  ttlMs?: number;
  /** 0 to 9, for queue groups. */
  priority?: number;
  /** A topic with a dedupWindow stores each id once. */
  messageId?: string;
  subject?: string;
  replyTo?: string;
}

export interface ReceivedRecord extends Pick<ProducerRecord, 'subject' | 'replyTo'> {
  topic: string;
  partition: number;
  offset: number;
  key: Buffer | null;
  value: Buffer | null;
  /** A name can repeat. */
  headers: [string, Buffer | null][];
  eventTime: Date;
  appendTime: Date;
  /** Only from a consumer. It rises each time that the partition gets another owner. */
  ownershipEpoch?: number;
}

export type DeletedRecords = DeletedRecords__Output & { topic: string };
export type Start = 'earliest' | 'latest' | Date;

export interface ReceiveOptions {
  /** Ends the loop, as `stop()` does. */
  signal?: AbortSignal;
  /** Gets the records that were deleted before they were read. Without it, the loop throws RECORDS_DELETED. */
  onDeleted?: (deleted: DeletedRecords) => void;
}

export const RECEIVE_KINDS = { signal: 'AbortSignal', onDeleted: 'function' } as const;

/** A record, a job or a message. */
export type Received = Pick<ReceivedRecord, 'key' | 'value' | 'headers' | 'subject'> & { topic?: string };

export interface Hooks {
  /** Sees each outgoing record, and can change its headers. The destination is a topic or a subject. */
  onSend?: (headers: [string, Bytes][], destination: string) => void;
  /** Must call `handle` once, and return its result. */
  aroundHandler?: <Result>(received: Received, handle: () => Result) => Result;
}

export function runHandler<Result>({ aroundHandler }: Hooks, received: Received, handle: () => Result): Result {
  return aroundHandler ? aroundHandler(received, handle) : handle();
}

export const RECORD_FIELDS = ['key', 'value', 'headers', 'eventTime', 'deliverAt', 'delayMs', 'ttlMs', 'priority', 'messageId', 'subject', 'replyTo'];
const DELAY_MAX_MS = 366 * 86_400_000;
/** For the objects of each record and header. It also keeps their number in a request below the limits of the API. */
const OVERHEAD_BYTES = 256;
export const REQUEST_BYTES = 1 << 20;

export interface Encoded {
  encoded: Uint8Array;
  /** With the overhead. */
  bytes: number;
}

export function encodeWith(encoder: (record: ApiRecord) => Uint8Array, record: ApiRecord): Encoded {
  const encoded = encoder(record);
  return { encoded, bytes: encoded.length + OVERHEAD_BYTES * (1 + (record.headers?.length ?? 0)) };
}

export function toApi(record: ProducerRecord, destination: string, { onSend }: Hooks, names = RECORD_FIELDS): ApiRecord {
  checkNames(record, names);
  const { ttlMs, priority } = record;
  const headers = record.headers == null ? [] : headerPairs(record.headers);
  onSend?.(headers, destination);
  const [deliverAt, delayMs] = [checkDeliverAt(record.deliverAt), checkMillis('delayMs', record.delayMs, 0, DELAY_MAX_MS)];
  if (deliverAt !== undefined && delayMs !== undefined) throw new TypeError('give deliverAt or delayMs, not both');
  return {
    key: bytes('key', record.key),
    value: bytes('value', record.value),
    headers: headers.map(header),
    eventTime: fromMillis(checkTime('eventTime', record.eventTime)),
    deliverAt: fromMillis(delayMs ? Date.now() + delayMs : deliverAt),
    ttl: ttlMs === undefined ? undefined : fromMillis(checkInteger('ttlMs', ttlMs, 0, Number.MAX_SAFE_INTEGER)),
    priority: priority === undefined ? undefined : checkInteger('priority', priority, 0, 9),
    messageId: text('messageId', record.messageId),
    subject: text('subject', record.subject),
    replyTo: text('replyTo', record.replyTo),
  };
}

function headerPairs(headers: NonNullable<ProducerRecord['headers']>): [string, Bytes][] {
  if (typeof headers !== 'object' || !(Symbol.iterator in headers)) {
    check('headers', headers, 'object');
    return Object.entries(headers);
  }
  return [...headers].map((pair) => {
    if (!Array.isArray(pair) || pair.length > 2) throw new TypeError('a header is a pair of a name and a value');
    return [pair[0], pair[1]];
  });
}

function header([name, value]: [string, Bytes]): Header {
  return { name: text('the name of a header', name), value: bytes(`header ${name}`, value), noValue: value == null || undefined };
}

function bytes(name: string, data?: Bytes): Uint8Array | undefined {
  if (typeof data === 'string') return Buffer.from(data);
  if (data == null || isUint8Array(data)) return data ?? undefined;
  throw new TypeError(`${name} must be a string or a Uint8Array: convert other values, for example with JSON.stringify`);
}

/** Replaces half of a surrogate pair, which is not valid UTF-8 and would fail the whole request. */
export const text = (name: string, data?: string): string | undefined =>
  (typeof data === 'string' ? data.toWellFormed() : bytes(name, data)?.toString());

export const headersOf = ({ headers }: Record__Output): ReceivedRecord['headers'] =>
  headers.map((header) => [header.name, header.noValue ? null : Buffer.from(header.value)]);

export function fromApi(topic: string, { partition, offset, appendTime, record }: StoredRecord__Output): ReceivedRecord {
  const { key = null, value = null, eventTime, subject, replyTo } = record!;
  return {
    topic, partition, offset: toNumber(offset), key, value, subject, replyTo,
    headers: headersOf(record!),
    eventTime: new Date(toMillis(eventTime)),
    appendTime: new Date(toMillis(appendTime)),
  };
}

export function startAt(start: Start | number = 'earliest'): ApiStart {
  if (start === 'earliest' || start === 'latest') return { [start]: true };
  if (isDate(start)) return { time: fromMillis(checkTime('start', start)) };
  if (typeof start === 'number') return { offset: checkInteger('start', start, 0, Number.MAX_SAFE_INTEGER) };
  throw new TypeError("start must be 'earliest', 'latest', a Date or an offset");
}

/** The callback can return a promise. */
export function reportDeleted(deleted: DeletedRecords, { onDeleted }: ReceiveOptions): Promise<void> {
  if (onDeleted) return Promise.resolve(onDeleted(deleted));
  throw new HoldfastError('RECORDS_DELETED', `give onDeleted to continue: the offsets ${deleted.fromOffset} to ${deleted.untilOffset - 1}`
    + ` of ${deleted.topic}/${deleted.partition} were deleted before they were read`);
}
