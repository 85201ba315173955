import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Long } from '@grpc/proto-loader';
/**
 * A queue group that behaves as a consumer of JetStream:
 * - Deliveries have numbers, and members can settle records by their offsets.
 * - Records that wait for a retry count for in_flight_max, and none is leased alone.
 * - `subjects` can change, except on a work queue. failures_max has no upper limit.
 * - It cannot have a `filter`, an order or priorities.
 */
export interface StreamConsumerConfig {
    /**
     * How long a record waits after its first lease has expired, after its second, and so
     * on. The last one repeats. At most 1,000, each of at most 1,000 years.
     */
    'expiryDelays'?: (_google_protobuf_Duration)[];
    /**
     * The group is deleted when no member has used it for this time. A new leader begins
     * the time again. Absent: never.
     */
    'idleMax'?: (_google_protobuf_Duration | null);
    /**
     * See FindRecordsRequest.
     */
    'lastPerSubjectUntil'?: (number | string | Long);
    /**
     * A record that has failed too often is parked, so that the stream keeps it.
     */
    'parkDead'?: (boolean);
    /**
     * See StreamConfig.
     */
    'jetstreamJson'?: (string);
    /**
     * Clients of NATS that subscribe to this subject get the records, if they may consume
     * them. Setting it needs the permission to publish to it.
     */
    'deliverSubject'?: (string);
}
/**
 * A queue group that behaves as a consumer of JetStream:
 * - Deliveries have numbers, and members can settle records by their offsets.
 * - Records that wait for a retry count for in_flight_max, and none is leased alone.
 * - `subjects` can change, except on a work queue. failures_max has no upper limit.
 * - It cannot have a `filter`, an order or priorities.
 */
export interface StreamConsumerConfig__Output {
    /**
     * How long a record waits after its first lease has expired, after its second, and so
     * on. The last one repeats. At most 1,000, each of at most 1,000 years.
     */
    'expiryDelays': (_google_protobuf_Duration__Output)[];
    /**
     * The group is deleted when no member has used it for this time. A new leader begins
     * the time again. Absent: never.
     */
    'idleMax': (_google_protobuf_Duration__Output | null);
    /**
     * See FindRecordsRequest.
     */
    'lastPerSubjectUntil': (number);
    /**
     * A record that has failed too often is parked, so that the stream keeps it.
     */
    'parkDead': (boolean);
    /**
     * See StreamConfig.
     */
    'jetstreamJson': (string);
    /**
     * Clients of NATS that subscribe to this subject get the records, if they may consume
     * them. Setting it needs the permission to publish to it.
     */
    'deliverSubject': (string);
}
