import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Long } from '@grpc/proto-loader';
/**
 * What `holdfast mirror run` has reported.
 */
export interface MirrorProgress {
    /**
     * Offsets that the source had beyond the mirror at the last report.
     */
    'lagRecords'?: (number | string | Long);
    /**
     * Since the last moment whose records are all copied, or else since the topic became
     * read-only. It grows without reports.
     */
    'lag'?: (_google_protobuf_Duration | null);
    /**
     * Since the last report.
     */
    'silence'?: (_google_protobuf_Duration | null);
    'stoppedPartitions'?: (number);
    /**
     * Why something is not copied. At most 500 characters.
     */
    'problem'?: (string);
    /**
     * Offsets that the source deleted before they were copied.
     */
    'missedRecords'?: (number | string | Long);
}
/**
 * What `holdfast mirror run` has reported.
 */
export interface MirrorProgress__Output {
    /**
     * Offsets that the source had beyond the mirror at the last report.
     */
    'lagRecords': (number);
    /**
     * Since the last moment whose records are all copied, or else since the topic became
     * read-only. It grows without reports.
     */
    'lag': (_google_protobuf_Duration__Output | null);
    /**
     * Since the last report.
     */
    'silence': (_google_protobuf_Duration__Output | null);
    'stoppedPartitions': (number);
    /**
     * Why something is not copied. At most 500 characters.
     */
    'problem': (string);
    /**
     * Offsets that the source deleted before they were copied.
     */
    'missedRecords': (number);
}
