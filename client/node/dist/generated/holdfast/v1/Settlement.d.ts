import type { Outcome as _holdfast_v1_Outcome, Outcome__Output as _holdfast_v1_Outcome__Output } from '../../holdfast/v1/Outcome';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Long } from '@grpc/proto-loader';
export interface Settlement {
    /**
     * Delivery.lease_token.
     */
    'leaseToken'?: (Buffer | Uint8Array | string);
    'outcome'?: (_holdfast_v1_Outcome);
    /**
     * RETRY: time until the record is delivered again, at most 1,000 years. Absent: the
     * retry delay of the group. EXTEND: time from now until the lease ends, 100 ms to
     * 12 hours. Absent: the lease of the group.
     */
    'delay'?: (_google_protobuf_Duration | null);
    /**
     * RETRY and REJECT: why the record failed. Operators see it, and a dead letter has
     * it as a header. Longer texts are cut to 200 characters.
     */
    'reason'?: (string);
    /**
     * ACCEPT: succeeds also after the lease has expired, if the record is settled, or if it
     * waits for its next delivery because of an expired lease. Not if the group had a seek or
     * a redrive since the delivery. Has no effect in a transaction.
     * In a run, an early accept also succeeds, but the record can come again until the
     * earlier ones are accepted.
     */
    'evenIfExpired'?: (boolean);
    /**
     * Instead of the token: the record, whoever holds it. ACCEPT also takes effect after its
     * lease, but not before its first delivery. What has no effect succeeds too. Not in a
     * transaction. A record stays in a
     * ReceiveRequest.window until its lease would have ended.
     */
    'offset'?: (number | string | Long);
    /**
     * With `offset` and ACCEPT: also all earlier records of the partition that were delivered.
     */
    'cumulative'?: (boolean);
    /**
     * With `offset`: the partition of the record.
     */
    'partition'?: (number);
    '_offset'?: "offset";
}
export interface Settlement__Output {
    /**
     * Delivery.lease_token.
     */
    'leaseToken': (Buffer);
    'outcome': (_holdfast_v1_Outcome__Output);
    /**
     * RETRY: time until the record is delivered again, at most 1,000 years. Absent: the
     * retry delay of the group. EXTEND: time from now until the lease ends, 100 ms to
     * 12 hours. Absent: the lease of the group.
     */
    'delay': (_google_protobuf_Duration__Output | null);
    /**
     * RETRY and REJECT: why the record failed. Operators see it, and a dead letter has
     * it as a header. Longer texts are cut to 200 characters.
     */
    'reason': (string);
    /**
     * ACCEPT: succeeds also after the lease has expired, if the record is settled, or if it
     * waits for its next delivery because of an expired lease. Not if the group had a seek or
     * a redrive since the delivery. Has no effect in a transaction.
     * In a run, an early accept also succeeds, but the record can come again until the
     * earlier ones are accepted.
     */
    'evenIfExpired': (boolean);
    /**
     * Instead of the token: the record, whoever holds it. ACCEPT also takes effect after its
     * lease, but not before its first delivery. What has no effect succeeds too. Not in a
     * transaction. A record stays in a
     * ReceiveRequest.window until its lease would have ended.
     */
    'offset'?: (number);
    /**
     * With `offset` and ACCEPT: also all earlier records of the partition that were delivered.
     */
    'cumulative': (boolean);
    /**
     * With `offset`: the partition of the record.
     */
    'partition': (number);
}
