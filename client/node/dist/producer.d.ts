import type { ProduceResult__Output as ProduceResult } from './generated/holdfast/v1/ProduceResult';
import type { Cluster } from './cluster';
import { type ProducerRecord } from './records';
import { type WaitOptions } from './waiting';
export interface ProducerOptions {
    /** How long the producer tries to store a record. Default: 2 minutes. */
    deliveryTimeoutMs?: number;
    /** Memory for records that have no result yet. Default: 32 MiB. */
    bufferBytes?: number;
}
export type SendResult = Omit<ProduceResult, 'error' | 'sendAgain'>;
/** Stores each record once, and the records of a key in order. */
export declare class Producer implements AsyncDisposable {
    #private;
    private readonly cluster;
    readonly topic: string;
    constructor(cluster: Cluster, topic: string, options: ProducerOptions);
    /** Resolves when the record is stored. If the buffer is full, it rejects with BUFFER_FULL: see `ready`. */
    send(record: ProducerRecord, options?: WaitOptions): Promise<SendResult>;
    /** Sends the records as fast as the cluster takes them, and waits for their results. Stops at the first failure, and throws it. */
    sendAll(records: Iterable<ProducerRecord> | AsyncIterable<ProducerRecord>, options?: WaitOptions): Promise<void>;
    /** Waits until the buffer has room for one record. Call `send` right after it. */
    ready(options?: WaitOptions): Promise<void>;
    /** Waits until each record that was sent before has its result. Rejects if one has failed whose promise has no handler. */
    flush(options?: WaitOptions): Promise<void>;
    /** Refuses further records, and flushes. */
    close(options?: WaitOptions): Promise<void>;
    [Symbol.asyncDispose](): Promise<void>;
}
