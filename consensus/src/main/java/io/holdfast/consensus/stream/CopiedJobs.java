package io.holdfast.consensus.stream;

import com.google.common.math.LongMath;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.StreamConfig;

/**
 * Keeps the limits of a promoted stream from removing waiting jobs. A copy can have jobs that its original has finished, and cannot tell
 * which. So its rules have room for all copied jobs until the last one has left. The rules of a read-only stream and those with such room
 * lack the field {@code settled}, which no rule reads. Immutable.
 *
 * @param applied the rules of the last entry
 * @param first the offset of the stream's oldest record
 */
record CopiedJobs(StreamConfig applied, long first, long records, long bytes, long subjects) {
    /**
     * @param set the settings of a stream that removes finished jobs
     * @param promotedAt the end of the copied records
     * @param isLogNewer whether these records are newer than the positions of the groups
     */
    StreamConfig withRoom(StreamConfig set, long promotedAt, boolean isLogNewer) {
        if (first >= promotedAt || applied.getSettled() != SettledRetention.SETTLED_RETENTION_UNSPECIFIED) {
            return set;
        }
        boolean hasRoom =
                applied.getRecordsMax() > 0 || applied.getBytesMax() > 0 || applied.getSubjectRecordsMax() > 0;
        if (!hasRoom && !isLogNewer && !exceeds(set)) {
            return set;
        }
        StreamConfig.Builder rules = set.toBuilder().clearSettled();
        if (!set.getRejectWhenFull()) {
            rules.setRecordsMax(raised(set.getRecordsMax(), applied.getRecordsMax(), records))
                    .setBytesMax(raised(set.getBytesMax(), applied.getBytesMax(), bytes));
        }
        if (set.getSubjectRecordsMax() > 1) { // with 1, the original has removed each record that has a successor
            rules.setSubjectRecordsMax(raised(set.getSubjectRecordsMax(), applied.getSubjectRecordsMax(), records));
        }
        return rules.build();
    }

    /** The original can be a copy with such room itself. */
    private boolean exceeds(StreamConfig set) {
        return StreamAdmission.exceeds(records, set.getRecordsMax())
                || StreamAdmission.exceeds(bytes, set.getBytesMax())
                || StreamAdmission.exceeds(records, LongMath.saturatedMultiply(subjects, set.getSubjectRecordsMax()));
    }

    private static long raised(long limit, long applied, long copied) {
        if (limit == 0) {
            return 0;
        }
        return applied == 0 ? LongMath.saturatedAdd(limit, copied) : Math.max(limit, applied);
    }
}
