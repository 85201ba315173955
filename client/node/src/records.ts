// Records as applications see them, and their conversion from and to the API.
import { isUint8Array } from 'node:util/types';
import type { DeletedRecords__Output } from './generated/holdfast/v1/DeletedRecords';
import type { Header } from './generated/holdfast/v1/Header';
import type { Record as ApiRecord } from './generated/holdfast/v1/Record';
import type { Start as ApiStart } from './generated/holdfast/v1/Start';
import type { StoredRecord__Output } from './generated/holdfast/v1/StoredRecord';
import { checkInteger, checkNames, fromMillis, toMillis, toNumber } from './api';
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
}

export type DeletedRecords = DeletedRecords__Output & { topic: string };
export type Start = 'earliest' | 'latest' | Date;

export interface ReceiveOptions {
  /** Ends the loop, as `stop()` does. */
  signal?: AbortSignal;
  /** Gets the records that were deleted before they were read. Without it, the loop throws RECORDS_DELETED. */
  onDeleted?: (deleted: DeletedRecords) => void;
}

const FIELDS = ['key', 'value', 'headers', 'eventTime', 'deliverAt', 'ttlMs', 'priority', 'messageId', 'subject', 'replyTo'];

export function toApi(record: ProducerRecord): ApiRecord {
  if (typeof record !== 'object' || record instanceof Uint8Array) throw new TypeError('a record is an object such as { key, value }');
  checkNames(record, FIELDS);
  const { headers, ttlMs, priority } = record;
  return {
    key: bytes('key', record.key),
    value: bytes('value', record.value),
    headers: headers && [...(Symbol.iterator in headers ? headers : Object.entries(headers))].map(header),
    eventTime: fromMillis(record.eventTime),
    deliverAt: fromMillis(record.deliverAt),
    ttl: ttlMs === undefined ? undefined : fromMillis(checkInteger('ttlMs', ttlMs, 0, Number.MAX_SAFE_INTEGER)),
    priority: priority === undefined ? undefined : checkInteger('priority', priority, 0, 9),
    messageId: text('messageId', record.messageId),
    subject: text('subject', record.subject),
    replyTo: text('replyTo', record.replyTo),
  };
}

function header(pair: readonly [string, Bytes]): Header {
  if (typeof pair !== 'object') throw new TypeError('a header is a pair of a name and a value');
  const [name, value] = pair;
  return { name: text('the name of a header', name), value: bytes(`header ${name}`, value), noValue: value == null || undefined };
}

function bytes(name: string, data?: Bytes): Uint8Array | undefined {
  if (typeof data === 'string') return Buffer.from(data);
  if (data == null || isUint8Array(data)) return data ?? undefined;
  throw new TypeError(`${name} must be a string or a Uint8Array`);
}

/** Replaces half of a surrogate pair, which is not valid UTF-8 and would fail the whole request. */
export const text = (name: string, data?: string): string | undefined => bytes(name, data)?.toString();

export function fromApi(topic: string, { partition, offset, appendTime, record }: StoredRecord__Output): ReceivedRecord {
  const { key = null, value = null, headers, eventTime, subject, replyTo } = record!;
  return {
    topic, partition, offset: toNumber(offset), key, value, subject, replyTo,
    headers: headers.map((header) => [header.name, header.noValue ? null : Buffer.from(header.value)]),
    eventTime: new Date(toMillis(eventTime)),
    appendTime: new Date(toMillis(appendTime)),
  };
}

export function startAt(start: Start | number = 'earliest'): ApiStart {
  if (start === 'earliest' || start === 'latest') return { [start]: true };
  if (start instanceof Date) return { time: fromMillis(start) };
  if (typeof start === 'number') return { offset: checkInteger('start', start, 0, Number.MAX_SAFE_INTEGER) };
  throw new TypeError("start must be 'earliest', 'latest', a Date or an offset");
}

export function reportDeleted(deleted: DeletedRecords, { onDeleted }: ReceiveOptions): void {
  if (onDeleted) return onDeleted(deleted);
  throw new HoldfastError('RECORDS_DELETED', `give onDeleted to continue: the offsets ${deleted.fromOffset} to ${deleted.untilOffset - 1}`
    + ` of ${deleted.topic}/${deleted.partition} were deleted before they were read`);
}
