import type { TopicConfig as _holdfast_v1_TopicConfig, TopicConfig__Output as _holdfast_v1_TopicConfig__Output } from '../../holdfast/v1/TopicConfig';
import type { FieldMask as _google_protobuf_FieldMask, FieldMask__Output as _google_protobuf_FieldMask__Output } from '../../google/protobuf/FieldMask';
import type { TopicEntry as _holdfast_v1_TopicEntry, TopicEntry__Output as _holdfast_v1_TopicEntry__Output } from '../../holdfast/v1/TopicEntry';
import type { Long } from '@grpc/proto-loader';
export interface UpdateTopicRequest {
    'name'?: (string);
    /**
     * New values of the fields that update_mask names.
     */
    'config'?: (_holdfast_v1_TopicConfig | null);
    /**
     * Fields of TopicConfig, for example "retain_for". The others keep their values.
     * A field that is named and not set in `config` gets its default. Required.
     */
    'updateMask'?: (_google_protobuf_FieldMask | null);
    /**
     * Topic.version that the change is meant for: if the topic has another one, the
     * request fails with VERSION_MISMATCH and changes nothing. 0: any version.
     */
    'expectedVersion'?: (number | string | Long);
    /**
     * Check the request and answer as if the topic were changed, but do not change it.
     */
    'planOnly'?: (boolean);
    /**
     * Replaces Topic.entry; update_mask can then be empty. Absent: it stays.
     */
    'entry'?: (_holdfast_v1_TopicEntry | null);
    /**
     * Accepts that new partitions move keys away from their older records: their order is
     * lost, and compaction keeps their old values. Without it, a topic with Kafka's
     * partitioner gets more partitions only if it has never had a record.
     */
    'moveKeys'?: (boolean);
}
export interface UpdateTopicRequest__Output {
    'name': (string);
    /**
     * New values of the fields that update_mask names.
     */
    'config': (_holdfast_v1_TopicConfig__Output | null);
    /**
     * Fields of TopicConfig, for example "retain_for". The others keep their values.
     * A field that is named and not set in `config` gets its default. Required.
     */
    'updateMask': (_google_protobuf_FieldMask__Output | null);
    /**
     * Topic.version that the change is meant for: if the topic has another one, the
     * request fails with VERSION_MISMATCH and changes nothing. 0: any version.
     */
    'expectedVersion': (number);
    /**
     * Check the request and answer as if the topic were changed, but do not change it.
     */
    'planOnly': (boolean);
    /**
     * Replaces Topic.entry; update_mask can then be empty. Absent: it stays.
     */
    'entry': (_holdfast_v1_TopicEntry__Output | null);
    /**
     * Accepts that new partitions move keys away from their older records: their order is
     * lost, and compaction keeps their old values. Without it, a topic with Kafka's
     * partitioner gets more partitions only if it has never had a record.
     */
    'moveKeys': (boolean);
}
