import type { StoredRecord as _holdfast_v1_StoredRecord, StoredRecord__Output as _holdfast_v1_StoredRecord__Output } from '../../holdfast/v1/StoredRecord';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Long } from '@grpc/proto-loader';
/**
 * A record that is leased to the caller.
 */
export interface Delivery {
    'record'?: (_holdfast_v1_StoredRecord | null);
    /**
     * Identifies the lease in a Settlement. Opaque, at most 64 bytes, different for
     * each delivery. It is valid until the lease ends, also if the partition gets a new
     * leader.
     */
    'leaseToken'?: (Buffer | Uint8Array | string);
    /**
     * Time until the lease ends.
     */
    'lease'?: (_google_protobuf_Duration | null);
    /**
     * How often the record was delivered to the group, this time included.
     */
    'deliveryCount'?: (number);
    /**
     * How often the record failed: its consumer returned RETRY, or its lease expired.
     */
    'failureCount'?: (number);
    /**
     * The record may have crashed its last consumer, and becomes a dead letter if its
     * lease expires again. The caller gets no other record until it has settled this
     * one.
     */
    'alone'?: (boolean);
    /**
     * How long the lease can last with all its extensions, counted from the delivery.
     */
    'leaseTotalMax'?: (_google_protobuf_Duration | null);
    /**
     * The record continues the run of its key: see PollRequest.following_max.
     */
    'follows'?: (boolean);
    /**
     * With QueueConfig.stream_consumer: counts the deliveries of the group, from 1.
     */
    'number'?: (number | string | Long);
    /**
     * With it too: how many records await their first delivery after this one.
     */
    'pending'?: (number | string | Long);
}
/**
 * A record that is leased to the caller.
 */
export interface Delivery__Output {
    'record': (_holdfast_v1_StoredRecord__Output | null);
    /**
     * Identifies the lease in a Settlement. Opaque, at most 64 bytes, different for
     * each delivery. It is valid until the lease ends, also if the partition gets a new
     * leader.
     */
    'leaseToken': (Buffer);
    /**
     * Time until the lease ends.
     */
    'lease': (_google_protobuf_Duration__Output | null);
    /**
     * How often the record was delivered to the group, this time included.
     */
    'deliveryCount': (number);
    /**
     * How often the record failed: its consumer returned RETRY, or its lease expired.
     */
    'failureCount': (number);
    /**
     * The record may have crashed its last consumer, and becomes a dead letter if its
     * lease expires again. The caller gets no other record until it has settled this
     * one.
     */
    'alone': (boolean);
    /**
     * How long the lease can last with all its extensions, counted from the delivery.
     */
    'leaseTotalMax': (_google_protobuf_Duration__Output | null);
    /**
     * The record continues the run of its key: see PollRequest.following_max.
     */
    'follows': (boolean);
    /**
     * With QueueConfig.stream_consumer: counts the deliveries of the group, from 1.
     */
    'number': (number);
    /**
     * With it too: how many records await their first delivery after this one.
     */
    'pending': (number);
}
