import type { Ownership as _holdfast_v1_Ownership, Ownership__Output as _holdfast_v1_Ownership__Output } from '../../holdfast/v1/Ownership';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { ConsumerGroupConfig as _holdfast_v1_ConsumerGroupConfig, ConsumerGroupConfig__Output as _holdfast_v1_ConsumerGroupConfig__Output } from '../../holdfast/v1/ConsumerGroupConfig';
import type { Long } from '@grpc/proto-loader';
export interface HeartbeatRequest {
    'group'?: (string);
    /**
     * A random id, new for each process and each time that it joins. 1 to 250
     * characters.
     */
    'memberId'?: (string);
    /**
     * Join if the caller is not a member. False: the request fails with
     * MEMBER_FENCED then.
     */
    'join'?: (boolean);
    /**
     * All topics of the subscription: names, or prefixes that end with `*`.
     */
    'topics'?: (string)[];
    /**
     * All partitions that the member still works on, also those that it has lost.
     */
    'owned'?: (_holdfast_v1_Ownership)[];
    /**
     * HeartbeatResponse.version of the last response. 0 at first.
     */
    'seenVersion'?: (number | string | Long);
    /**
     * How long to wait for a change, at most 5 s. Absent: do not wait.
     */
    'wait'?: (_google_protobuf_Duration | null);
    /**
     * Identifies a member over restarts: it gets the same partitions if it is back
     * within the session timeout. No two members may have the same.
     */
    'instanceId'?: (string);
    /**
     * The member preferably gets partitions with a replica in this rack, as long as
     * all members get equal shares.
     */
    'rack'?: (string);
    /**
     * Creates the group with this configuration if it does not exist. Absent: the
     * call fails with GROUP_NOT_FOUND then. A group that exists keeps its own.
     */
    'createWith'?: (_holdfast_v1_ConsumerGroupConfig | null);
    /**
     * The time that the member allows its application for the records in its hands. It may
     * keep a revoked partition for this long, if the group has the default rebalance_timeout.
     */
    'processingTimeout'?: (_google_protobuf_Duration | null);
}
export interface HeartbeatRequest__Output {
    'group': (string);
    /**
     * A random id, new for each process and each time that it joins. 1 to 250
     * characters.
     */
    'memberId': (string);
    /**
     * Join if the caller is not a member. False: the request fails with
     * MEMBER_FENCED then.
     */
    'join': (boolean);
    /**
     * All topics of the subscription: names, or prefixes that end with `*`.
     */
    'topics': (string)[];
    /**
     * All partitions that the member still works on, also those that it has lost.
     */
    'owned': (_holdfast_v1_Ownership__Output)[];
    /**
     * HeartbeatResponse.version of the last response. 0 at first.
     */
    'seenVersion': (number);
    /**
     * How long to wait for a change, at most 5 s. Absent: do not wait.
     */
    'wait': (_google_protobuf_Duration__Output | null);
    /**
     * Identifies a member over restarts: it gets the same partitions if it is back
     * within the session timeout. No two members may have the same.
     */
    'instanceId': (string);
    /**
     * The member preferably gets partitions with a replica in this rack, as long as
     * all members get equal shares.
     */
    'rack': (string);
    /**
     * Creates the group with this configuration if it does not exist. Absent: the
     * call fails with GROUP_NOT_FOUND then. A group that exists keeps its own.
     */
    'createWith': (_holdfast_v1_ConsumerGroupConfig__Output | null);
    /**
     * The time that the member allows its application for the records in its hands. It may
     * keep a revoked partition for this long, if the group has the default rebalance_timeout.
     */
    'processingTimeout': (_google_protobuf_Duration__Output | null);
}
