import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
/**
 * When records are deleted that have a later record of the same key in their
 * partition. A record disappears from all replicas at the same point of the log.
 * Offsets do not change.
 *
 * The last record of a partition always stays. A replica that was away for longer than
 * storage.compaction-lag copies the whole partition again.
 */
export interface Compaction {
    /**
     * Records younger than this are not compacted, and do not replace older ones
     * yet. A reader that reads the whole partition in less time finds the last value
     * of each key. At most 1,000 years. Absent: 1 minute.
     */
    'after'?: (_google_protobuf_Duration | null);
    /**
     * A partition is compacted when half of its bytes are new, and after this time
     * in any case. 1 s to 1 year. Absent: 10 minutes, for more than 64 MiB 1 day.
     */
    'within'?: (_google_protobuf_Duration | null);
    /**
     * A record without a value marks its key as deleted. It is deleted itself this
     * long after the records that it replaced; a reader that is slower may miss it.
     * At most 1,000 years. Absent: 7 days.
     */
    'keepTombstones'?: (_google_protobuf_Duration | null);
}
/**
 * When records are deleted that have a later record of the same key in their
 * partition. A record disappears from all replicas at the same point of the log.
 * Offsets do not change.
 *
 * The last record of a partition always stays. A replica that was away for longer than
 * storage.compaction-lag copies the whole partition again.
 */
export interface Compaction__Output {
    /**
     * Records younger than this are not compacted, and do not replace older ones
     * yet. A reader that reads the whole partition in less time finds the last value
     * of each key. At most 1,000 years. Absent: 1 minute.
     */
    'after': (_google_protobuf_Duration__Output | null);
    /**
     * A partition is compacted when half of its bytes are new, and after this time
     * in any case. 1 s to 1 year. Absent: 10 minutes, for more than 64 MiB 1 day.
     */
    'within': (_google_protobuf_Duration__Output | null);
    /**
     * A record without a value marks its key as deleted. It is deleted itself this
     * long after the records that it replaced; a reader that is slower may miss it.
     * At most 1,000 years. Absent: 7 days.
     */
    'keepTombstones': (_google_protobuf_Duration__Output | null);
}
