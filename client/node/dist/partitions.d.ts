import type { Paused } from './generated/holdfast/v1/Paused';
export interface TopicPartition {
    topic: string;
    partition: number;
}
export declare function without(partitions: readonly TopicPartition[], others: readonly TopicPartition[]): TopicPartition[];
/** The partitions that a program has paused. They need not be those of its consumer. */
export declare class PausedPartitions {
    #private;
    /** @param partitions absent: all, also later ones */
    pause(partitions?: readonly TopicPartition[]): void;
    /** If all are paused and some are resumed, the other `owned` ones stay paused, but later ones do not. */
    resume(partitions: readonly TopicPartition[] | undefined, owned: readonly TopicPartition[]): void;
    toApi(): Paused;
}
