import type { Cluster } from './cluster';
import { Receiver } from './receiver';
import { type ReceivedRecord, type ReceiveOptions, type Start } from './records';
export interface ReaderOptions extends ReceiveOptions {
    /** An offset needs a single partition. Default: earliest. */
    start?: Start | number;
    /** Instead of `start`: the first offset by partition. Other partitions are read from their first record. */
    offsets?: Readonly<Record<number, number>>;
    /** Default: all, also those that are added later. */
    partitions?: readonly number[];
    /** How current the start and the end must be. With 'any', a follower is enough. Default: leader. */
    consistency?: 'leader' | 'any' | {
        stalenessMaxMs: number;
    };
    /** End after the records that exist at the start. */
    stopAtEnd?: boolean;
}
/** Yields each record of a topic once, and the records of a key in order. The cluster stores no position for it. */
export declare class Reader extends Receiver implements AsyncIterable<ReceivedRecord> {
    #private;
    readonly topic: string;
    private readonly options;
    constructor(cluster: Cluster, topic: string, options: ReaderOptions);
    [Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void>;
    protected finish(): void;
}
