import type { Topic__Output as Topic } from './generated/holdfast/v1/Topic';
import type { TopicConfig } from './generated/holdfast/v1/TopicConfig';
import type { Cluster } from './cluster';
export type { Topic, TopicConfig };
/** Creates, changes and deletes topics. */
export declare class Topics {
    private readonly cluster;
    constructor(cluster: Cluster);
    create(name: string, config?: TopicConfig): Promise<Topic>;
    /** Creates the topic if it is missing. An existing topic keeps its settings. */
    ensure(name: string, config?: TopicConfig): Promise<Topic>;
    get(name: string): Promise<Topic>;
    list(prefix?: string): Promise<Topic[]>;
    /**
     * Changes the given settings, all or none. Null restores a default.
     * `moveKeys` accepts that new partitions move most keys, which then lose their order.
     */
    update(name: string, config: TopicConfig, options?: {
        moveKeys?: boolean;
    }): Promise<Topic>;
    /** Deletes the records of a partition before an offset. */
    trim(topic: string, partition: number, beforeOffset: number): Promise<void>;
    delete(name: string): Promise<void>;
}
