import type { ConsumerGroupConfig as _holdfast_v1_ConsumerGroupConfig, ConsumerGroupConfig__Output as _holdfast_v1_ConsumerGroupConfig__Output } from '../../holdfast/v1/ConsumerGroupConfig';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Paused as _holdfast_v1_Paused, Paused__Output as _holdfast_v1_Paused__Output } from '../../holdfast/v1/Paused';
import type { RackPreference as _holdfast_v1_RackPreference, RackPreference__Output as _holdfast_v1_RackPreference__Output } from '../../holdfast/v1/RackPreference';
export interface ConsumeOpen {
    'group'?: (string);
    /**
     * Names, or prefixes that end with `*`.
     */
    'topics'?: (string)[];
    /**
     * Creates the group with this configuration if it does not exist. Absent: the
     * call fails with GROUP_NOT_FOUND then. A group that exists keeps its own.
     */
    'createWith'?: (_holdfast_v1_ConsumerGroupConfig | null);
    /**
     * The `member_id` of your stream that has failed. That member leaves, so the group does
     * not wait for its session timeout.
     */
    'previousMemberId'?: (string);
    /**
     * Most records without an acknowledgement, up to 10,000. 0: as many as the client
     * processes in about 2 s, so that a slow member hands over its partitions quickly.
     */
    'windowRecords'?: (number);
    /**
     * A client that has records and acknowledges none for this long loses its membership.
     * So does one that leaves an assignment with new partitions unanswered, unless they are
     * paused. 1 s to 12 hours. Absent: 5 minutes.
     */
    'processingTimeout'?: (_google_protobuf_Duration | null);
    /**
     * Asks for an `assignment` in the first response, and after each change. The node
     * delivers a new partition only after the rewind that answers its assignment.
     */
    'assignments'?: (boolean);
    'paused'?: (_holdfast_v1_Paused | null);
    /**
     * The client answers no ping while its handler computes. While it has records, only the
     * processing timeout then ends its connection.
     */
    'mayBlock'?: (boolean);
    /**
     * The group also prefers partitions with a replica in this rack for the member.
     */
    'rack'?: (_holdfast_v1_RackPreference | null);
}
export interface ConsumeOpen__Output {
    'group': (string);
    /**
     * Names, or prefixes that end with `*`.
     */
    'topics': (string)[];
    /**
     * Creates the group with this configuration if it does not exist. Absent: the
     * call fails with GROUP_NOT_FOUND then. A group that exists keeps its own.
     */
    'createWith': (_holdfast_v1_ConsumerGroupConfig__Output | null);
    /**
     * The `member_id` of your stream that has failed. That member leaves, so the group does
     * not wait for its session timeout.
     */
    'previousMemberId': (string);
    /**
     * Most records without an acknowledgement, up to 10,000. 0: as many as the client
     * processes in about 2 s, so that a slow member hands over its partitions quickly.
     */
    'windowRecords': (number);
    /**
     * A client that has records and acknowledges none for this long loses its membership.
     * So does one that leaves an assignment with new partitions unanswered, unless they are
     * paused. 1 s to 12 hours. Absent: 5 minutes.
     */
    'processingTimeout': (_google_protobuf_Duration__Output | null);
    /**
     * Asks for an `assignment` in the first response, and after each change. The node
     * delivers a new partition only after the rewind that answers its assignment.
     */
    'assignments': (boolean);
    'paused': (_holdfast_v1_Paused__Output | null);
    /**
     * The client answers no ping while its handler computes. While it has records, only the
     * processing timeout then ends its connection.
     */
    'mayBlock': (boolean);
    /**
     * The group also prefers partitions with a replica in this rack for the member.
     */
    'rack': (_holdfast_v1_RackPreference__Output | null);
}
