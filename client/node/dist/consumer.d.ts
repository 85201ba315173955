import type { Cluster } from './cluster';
import { type TopicPartition } from './partitions';
import { Receiver } from './receiver';
import { type ReceivedRecord, type ReceiveOptions, type Start } from './records';
import { type WaitOptions } from './waiting';
export interface ConsumerOptions extends ReceiveOptions {
    /** Where the group starts if this consumer creates it. Default: earliest. */
    start?: Start;
    /** Whether to create a missing group. Default: true. */
    create?: boolean;
    /** If this consumer creates the group: a member whose node has failed keeps its partitions for this long. Default: 10 s. */
    sessionTimeoutMs?: number;
    /** If this consumer creates the group: the least time that a member has to give up a partition. Default: 60 s. */
    rebalanceTimeoutMs?: number;
    /** Most records that the node sends ahead. Default: those of about 2 s. */
    windowRecords?: number;
    /** A member that finishes no record for this long loses its partitions. Default: 5 minutes. */
    processingTimeoutMs?: number;
    /** Runs before the first record of these partitions. The loop awaits all three callbacks between two records. */
    onAssigned?: (partitions: TopicPartition[]) => unknown;
    /** Runs before these partitions move to another member, also at the end. */
    onRevoked?: (partitions: TopicPartition[]) => unknown;
    /** Runs after a failure. Another member may have these partitions already. */
    onLost?: (partitions: TopicPartition[]) => unknown;
}
export interface PartitionLag extends TopicPartition {
    /** The records between the committed offset and the end. */
    lag: number;
    committed?: number;
    end: number;
}
/**
 * A member of a consumer group. A record counts as processed when the loop asks for the next one. An iterator cannot tell
 * `break` from an exception, so after both the group delivers the current record again. To end a loop, call `stop()`.
 */
export declare class Consumer extends Receiver implements AsyncIterable<ReceivedRecord> {
    #private;
    readonly group: string;
    private readonly topics;
    private readonly options;
    constructor(cluster: Cluster, group: string, topics: string[], options: ConsumerOptions);
    [Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void>;
    /** Yields several records of one partition at a time. They count as processed together. */
    batches(): AsyncGenerator<ReceivedRecord[], void>;
    /** Yields no further record of these partitions, or of any. The consumer keeps them. */
    pause(partitions?: readonly TopicPartition[]): void;
    resume(partitions?: readonly TopicPartition[]): void;
    /** Moves the group in one partition, or in all. A consumer of one topic needs no `topic`. */
    seek(to: Start | number, topic?: string, partition?: number, options?: WaitOptions): Promise<void>;
    /** Of all partitions of the group. */
    lag(options?: WaitOptions): Promise<PartitionLag[]>;
    protected finish(): Promise<void>;
}
