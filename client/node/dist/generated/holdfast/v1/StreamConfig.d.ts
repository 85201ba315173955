import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { SettledRetention as _holdfast_v1_SettledRetention, SettledRetention__Output as _holdfast_v1_SettledRetention__Output } from '../../holdfast/v1/SettledRetention';
import type { Long } from '@grpc/proto-loader';
/**
 * A stream knows the subject and the size of each record. So its limits are exact, and an
 * append can depend on the last record of a subject. 0 means no limit.
 *
 * StreamService and queue groups never return a removed record. Readers of the log can get
 * it for about a second more, and while a backup runs.
 */
export interface StreamConfig {
    'recordsMax'?: (number | string | Long);
    /**
     * Of keys, values and headers.
     */
    'bytesMax'?: (number | string | Long);
    'subjectRecordsMax'?: (number | string | Long);
    /**
     * 100 ms to 1,000 years. Absent: no limit.
     */
    'ageMax'?: (_google_protobuf_Duration | null);
    /**
     * Of one record, without the headers whose names begin with holdfast-.
     */
    'recordBytesMax'?: (number);
    /**
     * At records_max and bytes_max, new records get TOPIC_FULL. Otherwise the oldest go.
     */
    'rejectWhenFull'?: (boolean);
    /**
     * The same at subject_records_max.
     */
    'rejectWhenSubjectFull'?: (boolean);
    /**
     * INTEREST: a record goes when no queue group wants it any more, or none ever did.
     * WORK_QUEUE: it goes when its queue group has settled it; the subjects of the groups
     * must not overlap. A stream cannot change to or from that. Consumer groups do not count.
     */
    'settled'?: (_holdfast_v1_SettledRetention);
    /**
     * A record with the header holdfast-rollup replaces the earlier ones of its subject
     * ("subject"), or all ("all").
     */
    'allowRollup'?: (boolean);
    /**
     * Takes no more records. Like the next two, it cannot be turned off.
     */
    'sealed'?: (boolean);
    'denyDelete'?: (boolean);
    /**
     * Of purges and trims.
     */
    'denyPurge'?: (boolean);
    /**
     * The offset of the first record.
     */
    'firstOffset'?: (number | string | Long);
    /**
     * What clients of JetStream have declared, and read back. It has no effect. At most 160 KiB.
     */
    'jetstreamJson'?: (string);
}
/**
 * A stream knows the subject and the size of each record. So its limits are exact, and an
 * append can depend on the last record of a subject. 0 means no limit.
 *
 * StreamService and queue groups never return a removed record. Readers of the log can get
 * it for about a second more, and while a backup runs.
 */
export interface StreamConfig__Output {
    'recordsMax': (number);
    /**
     * Of keys, values and headers.
     */
    'bytesMax': (number);
    'subjectRecordsMax': (number);
    /**
     * 100 ms to 1,000 years. Absent: no limit.
     */
    'ageMax': (_google_protobuf_Duration__Output | null);
    /**
     * Of one record, without the headers whose names begin with holdfast-.
     */
    'recordBytesMax': (number);
    /**
     * At records_max and bytes_max, new records get TOPIC_FULL. Otherwise the oldest go.
     */
    'rejectWhenFull': (boolean);
    /**
     * The same at subject_records_max.
     */
    'rejectWhenSubjectFull': (boolean);
    /**
     * INTEREST: a record goes when no queue group wants it any more, or none ever did.
     * WORK_QUEUE: it goes when its queue group has settled it; the subjects of the groups
     * must not overlap. A stream cannot change to or from that. Consumer groups do not count.
     */
    'settled': (_holdfast_v1_SettledRetention__Output);
    /**
     * A record with the header holdfast-rollup replaces the earlier ones of its subject
     * ("subject"), or all ("all").
     */
    'allowRollup': (boolean);
    /**
     * Takes no more records. Like the next two, it cannot be turned off.
     */
    'sealed': (boolean);
    'denyDelete': (boolean);
    /**
     * Of purges and trims.
     */
    'denyPurge': (boolean);
    /**
     * The offset of the first record.
     */
    'firstOffset': (number);
    /**
     * What clients of JetStream have declared, and read back. It has no effect. At most 160 KiB.
     */
    'jetstreamJson': (string);
}
