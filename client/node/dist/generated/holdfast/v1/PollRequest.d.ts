import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { QueueConfig as _holdfast_v1_QueueConfig, QueueConfig__Output as _holdfast_v1_QueueConfig__Output } from '../../holdfast/v1/QueueConfig';
import type { Long } from '@grpc/proto-loader';
export interface PollRequest {
    'topic'?: (string);
    'group'?: (string);
    /**
     * Name of the worker, 1 to 100 characters. Give each worker its own: limits per
     * member and the protection from records that crash their consumer rely on it.
     */
    'member'?: (string);
    /**
     * 0: 1. At most 10,000.
     */
    'recordsMax'?: (number);
    /**
     * Size limit for the records of the response. The last record can exceed it, so a
     * large record is delivered, too. 0: 2 MiB. At most 4 MiB.
     */
    'bytesMax'?: (number | string | Long);
    /**
     * How long to wait if there are no records. At most 1 hour; ends with the deadline
     * of the call. Absent: do not wait.
     */
    'wait'?: (_google_protobuf_Duration | null);
    /**
     * How long the records are leased, 100 ms to 12 hours. A value above the
     * lease_total_max of the group is reduced to it. Absent: the lease of the group.
     */
    'lease'?: (_google_protobuf_Duration | null);
    /**
     * Only records of these partitions. Empty: all.
     */
    'partitions'?: (number)[];
    /**
     * PollResponse.group_id of an earlier response: only this group, and no later one
     * with the same name. If the group or its topic was deleted, the call fails with
     * GROUP_NOT_FOUND. 0: the group that has the name now.
     */
    'groupId'?: (number | string | Long);
    /**
     * Creates the group with this configuration if it does not exist. An existing group
     * keeps its configuration. Absent: the call fails with GROUP_NOT_FOUND if the group
     * does not exist. If it has `subjects` and the group has others, the call fails with
     * INVALID_REQUEST. Ignored if group_id is set.
     */
    'createWith'?: (_holdfast_v1_QueueConfig | null);
    /**
     * In a group with a keyed order: how many records of a partition may follow another
     * one of their key in the response. More than 500 count as 500. On a stream, they take
     * at most half of the credit. 0: one record of a key.
     *
     * The records of one key in a response are a run. Process and accept them in order:
     * an early accept fails with UNAVAILABLE. The next run comes when all are settled. If
     * a record gets another outcome, is accepted in a transaction, or its lease expires,
     * the later ones are released. Do not process them.
     */
    'followingMax'?: (number);
    /**
     * The member settles by Settlement.offset. Only the list of its held records depends on it.
     */
    'settlesByOffset'?: (boolean);
    /**
     * Only records whose headers match this condition in the SQL of JMS, such as
     * `region = 'eu' AND price > 10`. The others stay ready for other members. A text counts
     * as the number or boolean that it spells. At most 8,192 characters. Needs feature level
     * 3, and a group without a keyed order. Empty: all records.
     */
    'selector'?: (string);
}
export interface PollRequest__Output {
    'topic': (string);
    'group': (string);
    /**
     * Name of the worker, 1 to 100 characters. Give each worker its own: limits per
     * member and the protection from records that crash their consumer rely on it.
     */
    'member': (string);
    /**
     * 0: 1. At most 10,000.
     */
    'recordsMax': (number);
    /**
     * Size limit for the records of the response. The last record can exceed it, so a
     * large record is delivered, too. 0: 2 MiB. At most 4 MiB.
     */
    'bytesMax': (number);
    /**
     * How long to wait if there are no records. At most 1 hour; ends with the deadline
     * of the call. Absent: do not wait.
     */
    'wait': (_google_protobuf_Duration__Output | null);
    /**
     * How long the records are leased, 100 ms to 12 hours. A value above the
     * lease_total_max of the group is reduced to it. Absent: the lease of the group.
     */
    'lease': (_google_protobuf_Duration__Output | null);
    /**
     * Only records of these partitions. Empty: all.
     */
    'partitions': (number)[];
    /**
     * PollResponse.group_id of an earlier response: only this group, and no later one
     * with the same name. If the group or its topic was deleted, the call fails with
     * GROUP_NOT_FOUND. 0: the group that has the name now.
     */
    'groupId': (number);
    /**
     * Creates the group with this configuration if it does not exist. An existing group
     * keeps its configuration. Absent: the call fails with GROUP_NOT_FOUND if the group
     * does not exist. If it has `subjects` and the group has others, the call fails with
     * INVALID_REQUEST. Ignored if group_id is set.
     */
    'createWith': (_holdfast_v1_QueueConfig__Output | null);
    /**
     * In a group with a keyed order: how many records of a partition may follow another
     * one of their key in the response. More than 500 count as 500. On a stream, they take
     * at most half of the credit. 0: one record of a key.
     *
     * The records of one key in a response are a run. Process and accept them in order:
     * an early accept fails with UNAVAILABLE. The next run comes when all are settled. If
     * a record gets another outcome, is accepted in a transaction, or its lease expires,
     * the later ones are released. Do not process them.
     */
    'followingMax': (number);
    /**
     * The member settles by Settlement.offset. Only the list of its held records depends on it.
     */
    'settlesByOffset': (boolean);
    /**
     * Only records whose headers match this condition in the SQL of JMS, such as
     * `region = 'eu' AND price > 10`. The others stay ready for other members. A text counts
     * as the number or boolean that it spells. At most 8,192 characters. Needs feature level
     * 3, and a group without a keyed order. Empty: all records.
     */
    'selector': (string);
}
