import type { DeletedRecords__Output } from './generated/holdfast/v1/DeletedRecords';
import type { Record as ApiRecord, Record__Output } from './generated/holdfast/v1/Record';
import type { Start as ApiStart } from './generated/holdfast/v1/Start';
import type { StoredRecord__Output } from './generated/holdfast/v1/StoredRecord';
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
export type DeletedRecords = DeletedRecords__Output & {
    topic: string;
};
export type Start = 'earliest' | 'latest' | Date;
export interface ReceiveOptions {
    /** Ends the loop, as `stop()` does. */
    signal?: AbortSignal;
    /** Gets the records that were deleted before they were read. Without it, the loop throws RECORDS_DELETED. */
    onDeleted?: (deleted: DeletedRecords) => void;
}
export declare const RECEIVE_KINDS: {
    readonly signal: "AbortSignal";
    readonly onDeleted: "function";
};
/** A record, a job or a message. */
export type Received = Pick<ReceivedRecord, 'key' | 'value' | 'headers' | 'subject'> & {
    topic?: string;
};
export interface Hooks {
    /** Sees each outgoing record, and can change its headers. The destination is a topic or a subject. */
    onSend?: (headers: [string, Bytes][], destination: string) => void;
    /** Must call `handle` once, and return its result. */
    aroundHandler?: <Result>(received: Received, handle: () => Result) => Result;
}
export declare function runHandler<Result>({ aroundHandler }: Hooks, received: Received, handle: () => Result): Result;
export declare const RECORD_FIELDS: string[];
export declare const REQUEST_BYTES: number;
export interface Encoded {
    encoded: Uint8Array;
    /** With the overhead. */
    bytes: number;
}
export declare function encodeWith(encoder: (record: ApiRecord) => Uint8Array, record: ApiRecord): Encoded;
export declare function toApi(record: ProducerRecord, destination: string, { onSend }: Hooks, names?: string[]): ApiRecord;
/** Replaces half of a surrogate pair, which is not valid UTF-8 and would fail the whole request. */
export declare const text: (name: string, data?: string) => string | undefined;
export declare const headersOf: ({ headers }: Record__Output) => ReceivedRecord["headers"];
export declare function fromApi(topic: string, { partition, offset, appendTime, record }: StoredRecord__Output): ReceivedRecord;
export declare function startAt(start?: Start | number): ApiStart;
/** The callback can return a promise. */
export declare function reportDeleted(deleted: DeletedRecords, { onDeleted }: ReceiveOptions): Promise<void>;
