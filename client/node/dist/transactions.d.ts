import { Consumer } from './consumer';
import type { Delivery } from './job';
import { type ProducerRecord, type ReceivedRecord } from './records';
import { type WaitOptions } from './waiting';
import { Worker } from './worker';
export interface TransactionsOptions {
    /** The cluster aborts a transaction whose commit takes longer. It also limits the opening. Default: 60 s. */
    timeoutMs?: number;
    /** Ends the opening. */
    signal?: AbortSignal;
}
export interface RunOptions extends WaitOptions {
    /** A consumer, for the records that its loop is working on, or a job. They count as processed only if the transaction commits. */
    input?: Consumer | Delivery;
}
export interface Transaction {
    /** Collects a record in memory, until the commit. */
    send(topic: string, record: ProducerRecord): void;
}
/** The transactions of one transactional id. Their handlers can overlap, but they commit one at a time. */
export declare class Transactions {
    #private;
    private readonly cluster;
    private readonly id;
    private constructor();
    /** Commits when the handler returns, and aborts when it throws. */
    run<Result>(handler: (transaction: Transaction) => Result | Promise<Result>, options?: RunOptions): Promise<Result>;
    /**
     * Processes each record or job in exactly one committed transaction, until the source stops. It continues after temporary failures.
     * An exception of the handler ends the loop of a consumer, and retries a job.
     */
    process(source: Consumer, handler: (records: ReceivedRecord[], transaction: Transaction) => unknown): Promise<void>;
    process(source: Worker, handler: (job: Delivery, transaction: Transaction) => unknown): Promise<void>;
}
