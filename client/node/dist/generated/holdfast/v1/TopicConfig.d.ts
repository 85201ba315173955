import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { SettledRetention as _holdfast_v1_SettledRetention, SettledRetention__Output as _holdfast_v1_SettledRetention__Output } from '../../holdfast/v1/SettledRetention';
import type { Compaction as _holdfast_v1_Compaction, Compaction__Output as _holdfast_v1_Compaction__Output } from '../../holdfast/v1/Compaction';
import type { Partitioner as _holdfast_v1_Partitioner, Partitioner__Output as _holdfast_v1_Partitioner__Output } from '../../holdfast/v1/Partitioner';
import type { StreamConfig as _holdfast_v1_StreamConfig, StreamConfig__Output as _holdfast_v1_StreamConfig__Output } from '../../holdfast/v1/StreamConfig';
import type { Long } from '@grpc/proto-loader';
export interface TopicConfig {
    /**
     * 1 to 10,000. 0: 1. Can be raised later, except in a topic with a dedup_window:
     * see Partitioner and UpdateTopicRequest.move_keys for what happens to the keys.
     *
     * With ranges, an ordered queue group delivers a key from a new partition after it has
     * settled that key's records in the old one. The whole new partition waits while more than 10,000
     * such keys are unsettled; in an EXCLUSIVE group, while any is ready or leased. A
     * seek or redrive in the old partition makes the new one wait again, and so needs its
     * leader. A consumer group gets the new partition when it has committed the older
     * records.
     */
    'partitions'?: (number);
    /**
     * Copies of each partition, each on another node. An odd number. 0: 3, or 1 until the
     * cluster has three nodes.
     */
    'replicas'?: (number);
    /**
     * Records older than this are deleted. At least 1 s. Absent: no limit by age.
     */
    'retainFor'?: (_google_protobuf_Duration | null);
    /**
     * The oldest records are deleted when a partition is larger than this. 0: no
     * limit by size.
     *
     * Aborted records count until their segment is deleted or rewritten, but they alone
     * cause no TOPIC_FULL. A replica rewrites a segment after storage.compaction-lag, if a
     * quarter of its records are aborted. Hibernated partitions apply retention every 30 s.
     */
    'retainBytes'?: (number | string | Long);
    /**
     * Whether records are deleted once groups have processed them.
     */
    'settled'?: (_holdfast_v1_SettledRetention);
    /**
     * No record is deleted before all groups of the topic have processed it: queue
     * groups have settled it, consumer groups have committed a later offset. A
     * partition that reaches retain_bytes then refuses new records.
     */
    'protectUnsettled'?: (boolean);
    /**
     * A partition that reaches retain_bytes refuses new records instead of deleting
     * the oldest.
     */
    'rejectWhenFull'?: (boolean);
    /**
     * A record is not stored again if one with the same message_id was stored in the
     * same partition within this time, by whichever producer. 1 s to 100 years.
     * Absent: message ids are ignored.
     *
     * The other records of a batch with duplicates are stored. A longer window does not
     * bring forgotten ids back. The window of a scheduled record begins when the node
     * accepts it, and a cancellation does not free its id.
     */
    'dedupWindow'?: (_google_protobuf_Duration | null);
    /**
     * Keeps the last record of each key and deletes the earlier ones. Records
     * without a key stay. Absent: no compaction.
     */
    'compaction'?: (_holdfast_v1_Compaction | null);
    /**
     * Largest rate of new records per partition, in bytes as they are sent: encoded,
     * and compressed if they are. More is refused with QUOTA_EXCEEDED and not
     * stored. 0: no limit.
     */
    'publishBytesPerSecond'?: (number | string | Long);
    /**
     * How a key chooses its partition. It cannot be changed later. Default: KAFKA.
     */
    'partitioner'?: (_holdfast_v1_Partitioner);
    /**
     * Largest batch of new records, in bytes as it is sent: encoded, and compressed if
     * it is. Kafka calls it max.message.bytes. At most 17 MiB, or limits.batch-size of the
     * nodes if that is more. Absent: the limits of the nodes.
     */
    'maxMessageBytes'?: (number);
    /**
     * The timestamp of each new record is the time at which its leader accepted it,
     * not the time that its producer gave it. Kafka calls it LogAppendTime.
     */
    'stampAppendTime'?: (boolean);
    /**
     * A record is refused if its timestamp is more than this before the leader's
     * clock. No effect with stamp_append_time. At most 1,000 years. Absent: no limit.
     */
    'timestampBeforeMax'?: (_google_protobuf_Duration | null);
    /**
     * The same for a timestamp after the leader's clock.
     */
    'timestampAfterMax'?: (_google_protobuf_Duration | null);
    /**
     * Settings under Kafka's names that the other fields cannot express, such as
     * segment.ms. They have no effect: Kafka's clients read back what they have set.
     * At most 64, with names of up to 100 and values of up to 4,096 characters.
     */
    'kafkaSettings'?: ({
        [key: string]: string;
    });
    /**
     * The subjects whose messages this topic stores: at most 1,000 filters, such as
     * orders.>. Each begins with a token that is no wildcard. No other topic may list
     * one of these subjects. A topic also claims its own name, unless another one lists it.
     *
     * An overlap fails with SUBJECT_CLAIMED. A filter cannot begin with _INBOX or $, and a
     * dead-letter topic is the home of no subject. A change of the list does not affect
     * stored or scheduled records.
     */
    'subjects'?: (string)[];
    /**
     * Makes the topic a stream. This is decided when it is created; the limits can change.
     * A stream has one partition. It cannot have retain_for,
     * retain_bytes, settled, protect_unsettled or compaction. Its subjects can also begin
     * with $KV, $O or $JS.EVENT.
     */
    'stream'?: (_holdfast_v1_StreamConfig | null);
    /**
     * The topic is deleted with its last queue group. It cannot be changed.
     */
    'ephemeral'?: (boolean);
    /**
     * Pulsar's clients see a partitioned topic even if it has only one partition.
     */
    'partitioned'?: (boolean);
    /**
     * `settled` deletes no record that was appended less than this time ago, so that
     * groups can seek back to it. retain_for and retain_bytes still apply. At most 1,000
     * years. Absent: 0.
     */
    'keepSettledFor'?: (_google_protobuf_Duration | null);
    /**
     * Partitions remember the last number of each producer that numbers its records, so
     * that no number is stored twice: see Sequence.numbers. After it was off, producers
     * open without a last number.
     */
    'deduplicate'?: (boolean);
    /**
     * Records older than this move from the nodes' disks to the tier: see TierService. They
     * stay readable, and count for retain_for and retain_bytes. At most 1,000 years. Absent:
     * no local limit by age.
     *
     * A topic that has had a local limit cannot have compaction, subjects or a stream, and
     * its new queue groups must start at the latest record.
     */
    'retainLocalFor'?: (_google_protobuf_Duration | null);
    /**
     * The oldest records move to the tier when a partition has more than this on a node's
     * disk. Absent: no local limit by size.
     */
    'retainLocalBytes'?: (number | string | Long);
    '_maxMessageBytes'?: "maxMessageBytes";
    '_retainLocalBytes'?: "retainLocalBytes";
}
export interface TopicConfig__Output {
    /**
     * 1 to 10,000. 0: 1. Can be raised later, except in a topic with a dedup_window:
     * see Partitioner and UpdateTopicRequest.move_keys for what happens to the keys.
     *
     * With ranges, an ordered queue group delivers a key from a new partition after it has
     * settled that key's records in the old one. The whole new partition waits while more than 10,000
     * such keys are unsettled; in an EXCLUSIVE group, while any is ready or leased. A
     * seek or redrive in the old partition makes the new one wait again, and so needs its
     * leader. A consumer group gets the new partition when it has committed the older
     * records.
     */
    'partitions': (number);
    /**
     * Copies of each partition, each on another node. An odd number. 0: 3, or 1 until the
     * cluster has three nodes.
     */
    'replicas': (number);
    /**
     * Records older than this are deleted. At least 1 s. Absent: no limit by age.
     */
    'retainFor': (_google_protobuf_Duration__Output | null);
    /**
     * The oldest records are deleted when a partition is larger than this. 0: no
     * limit by size.
     *
     * Aborted records count until their segment is deleted or rewritten, but they alone
     * cause no TOPIC_FULL. A replica rewrites a segment after storage.compaction-lag, if a
     * quarter of its records are aborted. Hibernated partitions apply retention every 30 s.
     */
    'retainBytes': (number);
    /**
     * Whether records are deleted once groups have processed them.
     */
    'settled': (_holdfast_v1_SettledRetention__Output);
    /**
     * No record is deleted before all groups of the topic have processed it: queue
     * groups have settled it, consumer groups have committed a later offset. A
     * partition that reaches retain_bytes then refuses new records.
     */
    'protectUnsettled': (boolean);
    /**
     * A partition that reaches retain_bytes refuses new records instead of deleting
     * the oldest.
     */
    'rejectWhenFull': (boolean);
    /**
     * A record is not stored again if one with the same message_id was stored in the
     * same partition within this time, by whichever producer. 1 s to 100 years.
     * Absent: message ids are ignored.
     *
     * The other records of a batch with duplicates are stored. A longer window does not
     * bring forgotten ids back. The window of a scheduled record begins when the node
     * accepts it, and a cancellation does not free its id.
     */
    'dedupWindow': (_google_protobuf_Duration__Output | null);
    /**
     * Keeps the last record of each key and deletes the earlier ones. Records
     * without a key stay. Absent: no compaction.
     */
    'compaction': (_holdfast_v1_Compaction__Output | null);
    /**
     * Largest rate of new records per partition, in bytes as they are sent: encoded,
     * and compressed if they are. More is refused with QUOTA_EXCEEDED and not
     * stored. 0: no limit.
     */
    'publishBytesPerSecond': (number);
    /**
     * How a key chooses its partition. It cannot be changed later. Default: KAFKA.
     */
    'partitioner': (_holdfast_v1_Partitioner__Output);
    /**
     * Largest batch of new records, in bytes as it is sent: encoded, and compressed if
     * it is. Kafka calls it max.message.bytes. At most 17 MiB, or limits.batch-size of the
     * nodes if that is more. Absent: the limits of the nodes.
     */
    'maxMessageBytes'?: (number);
    /**
     * The timestamp of each new record is the time at which its leader accepted it,
     * not the time that its producer gave it. Kafka calls it LogAppendTime.
     */
    'stampAppendTime': (boolean);
    /**
     * A record is refused if its timestamp is more than this before the leader's
     * clock. No effect with stamp_append_time. At most 1,000 years. Absent: no limit.
     */
    'timestampBeforeMax': (_google_protobuf_Duration__Output | null);
    /**
     * The same for a timestamp after the leader's clock.
     */
    'timestampAfterMax': (_google_protobuf_Duration__Output | null);
    /**
     * Settings under Kafka's names that the other fields cannot express, such as
     * segment.ms. They have no effect: Kafka's clients read back what they have set.
     * At most 64, with names of up to 100 and values of up to 4,096 characters.
     */
    'kafkaSettings': ({
        [key: string]: string;
    });
    /**
     * The subjects whose messages this topic stores: at most 1,000 filters, such as
     * orders.>. Each begins with a token that is no wildcard. No other topic may list
     * one of these subjects. A topic also claims its own name, unless another one lists it.
     *
     * An overlap fails with SUBJECT_CLAIMED. A filter cannot begin with _INBOX or $, and a
     * dead-letter topic is the home of no subject. A change of the list does not affect
     * stored or scheduled records.
     */
    'subjects': (string)[];
    /**
     * Makes the topic a stream. This is decided when it is created; the limits can change.
     * A stream has one partition. It cannot have retain_for,
     * retain_bytes, settled, protect_unsettled or compaction. Its subjects can also begin
     * with $KV, $O or $JS.EVENT.
     */
    'stream': (_holdfast_v1_StreamConfig__Output | null);
    /**
     * The topic is deleted with its last queue group. It cannot be changed.
     */
    'ephemeral': (boolean);
    /**
     * Pulsar's clients see a partitioned topic even if it has only one partition.
     */
    'partitioned': (boolean);
    /**
     * `settled` deletes no record that was appended less than this time ago, so that
     * groups can seek back to it. retain_for and retain_bytes still apply. At most 1,000
     * years. Absent: 0.
     */
    'keepSettledFor': (_google_protobuf_Duration__Output | null);
    /**
     * Partitions remember the last number of each producer that numbers its records, so
     * that no number is stored twice: see Sequence.numbers. After it was off, producers
     * open without a last number.
     */
    'deduplicate': (boolean);
    /**
     * Records older than this move from the nodes' disks to the tier: see TierService. They
     * stay readable, and count for retain_for and retain_bytes. At most 1,000 years. Absent:
     * no local limit by age.
     *
     * A topic that has had a local limit cannot have compaction, subjects or a stream, and
     * its new queue groups must start at the latest record.
     */
    'retainLocalFor': (_google_protobuf_Duration__Output | null);
    /**
     * The oldest records move to the tier when a partition has more than this on a node's
     * disk. Absent: no local limit by size.
     */
    'retainLocalBytes'?: (number);
}
