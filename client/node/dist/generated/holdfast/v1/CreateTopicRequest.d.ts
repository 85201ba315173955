import type { TopicConfig as _holdfast_v1_TopicConfig, TopicConfig__Output as _holdfast_v1_TopicConfig__Output } from '../../holdfast/v1/TopicConfig';
import type { PartitionKeys as _holdfast_v1_PartitionKeys, PartitionKeys__Output as _holdfast_v1_PartitionKeys__Output } from '../../holdfast/v1/PartitionKeys';
import type { TopicEntry as _holdfast_v1_TopicEntry, TopicEntry__Output as _holdfast_v1_TopicEntry__Output } from '../../holdfast/v1/TopicEntry';
export interface CreateTopicRequest {
    /**
     * 1 to 249 characters of a-z A-Z 0-9 . _ -
     */
    'name'?: (string);
    'config'?: (_holdfast_v1_TopicConfig | null);
    /**
     * Check the request and answer as if the topic were created, but do not create
     * it.
     */
    'planOnly'?: (boolean);
    /**
     * For restores of a topic whose partitions were added later: the key hashes of
     * each partition, which together must be all hashes. Empty: equal shares.
     */
    'keys'?: (_holdfast_v1_PartitionKeys)[];
    /**
     * For restores: the topic holds the dead letters of the queue group that its
     * name contains. It has one partition.
     */
    'deadLetters'?: (boolean);
    /**
     * See Topic.
     */
    'entry'?: (_holdfast_v1_TopicEntry | null);
}
export interface CreateTopicRequest__Output {
    /**
     * 1 to 249 characters of a-z A-Z 0-9 . _ -
     */
    'name': (string);
    'config': (_holdfast_v1_TopicConfig__Output | null);
    /**
     * Check the request and answer as if the topic were created, but do not create
     * it.
     */
    'planOnly': (boolean);
    /**
     * For restores of a topic whose partitions were added later: the key hashes of
     * each partition, which together must be all hashes. Empty: equal shares.
     */
    'keys': (_holdfast_v1_PartitionKeys__Output)[];
    /**
     * For restores: the topic holds the dead letters of the queue group that its
     * name contains. It has one partition.
     */
    'deadLetters': (boolean);
    /**
     * See Topic.
     */
    'entry': (_holdfast_v1_TopicEntry__Output | null);
}
