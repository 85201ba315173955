import type { Header as _holdfast_v1_Header, Header__Output as _holdfast_v1_Header__Output } from '../../holdfast/v1/Header';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
export interface Record {
    /**
     * An absent key or value is different from an empty one.
     */
    'key'?: (Buffer | Uint8Array | string);
    'value'?: (Buffer | Uint8Array | string);
    'headers'?: (_holdfast_v1_Header)[];
    /**
     * When the event happened, according to the producer. Absent: the time of the
     * producer's clock when it publishes the record. Stored as milliseconds since 1970
     * in 64 bits. Every such value is valid here, also outside the years 1 to 9999.
     */
    'eventTime'?: (_google_protobuf_Timestamp | null);
    /**
     * Time to live, from the append. After it, queue groups do not deliver the
     * record; it stays in the log. Absent: no limit. Stored as header
     * holdfast-ttl-ms.
     */
    'ttl'?: (_google_protobuf_Duration | null);
    /**
     * 0 to 9, 9 is the highest. Queue groups can deliver high priorities first.
     * Absent: 4. Stored as header holdfast-priority.
     */
    'priority'?: (number);
    /**
     * The record is appended to the log at this time, at most a year ahead. Until
     * then the partition keeps it as a scheduled record. Absent, or in the past: it
     * is appended at once. Stored as header holdfast-deliver-at-ms.
     */
    'deliverAt'?: (_google_protobuf_Timestamp | null);
    /**
     * In a topic with a dedup_window, the record is a duplicate if one with the same
     * id was stored within the window. Also chooses the partition of a record
     * without key and subject. Empty: no id. Stored as header holdfast-message-id.
     */
    'messageId'?: (string);
    /**
     * What the record is about, such as orders.eu.created; see SubjectService. In a
     * topic that lists subjects, it must be one of them. Also chooses the partition of a
     * record without a key. Empty: the name of the topic counts as the subject. Stored
     * as header holdfast-subject.
     *
     * Of several such headers, the first counts. A topic that lists subjects refuses the
     * whole batch with INVALID_BATCH if a subject is neither listed nor the topic's name.
     */
    'subject'?: (string);
    /**
     * The subject to which a receiver sends its reply. Stored as header
     * holdfast-reply-to.
     */
    'replyTo'?: (string);
    /**
     * Prepares the record: it is appended only when it is committed; see ScheduleService.
     * Names the group of producers that can tell the outcome, in at most 255 bytes. Needs a
     * `message_id` of at most 255 bytes. Not with `deliver_at`, an expected offset or a
     * transaction, and not in SubjectService.
     *
     * A partition takes a record with the same group, message id, key and value as a
     * duplicate while the first is undecided, and for up to 2 minutes after its commit.
     *
     * Until the commit, stored as header holdfast-prepared-by. A record with that header and
     * without this field is refused.
     */
    'preparedBy'?: (string);
    '_key'?: "key";
    '_value'?: "value";
    '_priority'?: "priority";
    '_preparedBy'?: "preparedBy";
}
export interface Record__Output {
    /**
     * An absent key or value is different from an empty one.
     */
    'key'?: (Buffer);
    'value'?: (Buffer);
    'headers': (_holdfast_v1_Header__Output)[];
    /**
     * When the event happened, according to the producer. Absent: the time of the
     * producer's clock when it publishes the record. Stored as milliseconds since 1970
     * in 64 bits. Every such value is valid here, also outside the years 1 to 9999.
     */
    'eventTime': (_google_protobuf_Timestamp__Output | null);
    /**
     * Time to live, from the append. After it, queue groups do not deliver the
     * record; it stays in the log. Absent: no limit. Stored as header
     * holdfast-ttl-ms.
     */
    'ttl': (_google_protobuf_Duration__Output | null);
    /**
     * 0 to 9, 9 is the highest. Queue groups can deliver high priorities first.
     * Absent: 4. Stored as header holdfast-priority.
     */
    'priority'?: (number);
    /**
     * The record is appended to the log at this time, at most a year ahead. Until
     * then the partition keeps it as a scheduled record. Absent, or in the past: it
     * is appended at once. Stored as header holdfast-deliver-at-ms.
     */
    'deliverAt': (_google_protobuf_Timestamp__Output | null);
    /**
     * In a topic with a dedup_window, the record is a duplicate if one with the same
     * id was stored within the window. Also chooses the partition of a record
     * without key and subject. Empty: no id. Stored as header holdfast-message-id.
     */
    'messageId': (string);
    /**
     * What the record is about, such as orders.eu.created; see SubjectService. In a
     * topic that lists subjects, it must be one of them. Also chooses the partition of a
     * record without a key. Empty: the name of the topic counts as the subject. Stored
     * as header holdfast-subject.
     *
     * Of several such headers, the first counts. A topic that lists subjects refuses the
     * whole batch with INVALID_BATCH if a subject is neither listed nor the topic's name.
     */
    'subject': (string);
    /**
     * The subject to which a receiver sends its reply. Stored as header
     * holdfast-reply-to.
     */
    'replyTo': (string);
    /**
     * Prepares the record: it is appended only when it is committed; see ScheduleService.
     * Names the group of producers that can tell the outcome, in at most 255 bytes. Needs a
     * `message_id` of at most 255 bytes. Not with `deliver_at`, an expected offset or a
     * transaction, and not in SubjectService.
     *
     * A partition takes a record with the same group, message id, key and value as a
     * duplicate while the first is undecided, and for up to 2 minutes after its commit.
     *
     * Until the commit, stored as header holdfast-prepared-by. A record with that header and
     * without this field is refused.
     */
    'preparedBy'?: (string);
}
