package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A topic at the source or the target of a mirror.
 *
 * @param identity CLUSTER/TOPIC, by their ids
 * @param definition its settings and keys: a serialized {@code holdfast.v1.TopicDefinition}
 * @param keepTombstones null unless it is compacted
 * @param formerSubjects see {@link BackupCut.Log}
 * @param projects of its queue groups; see {@link ProjectBackups#export}
 */
public record MirroredTopic(
        MirrorStatus status,
        String identity,
        byte[] definition,
        @Nullable Duration keepTombstones,
        Map<String, Long> formerSubjects,
        List<Partition> partitions,
        List<BackupCut.Queue> queueGroups,
        Map<String, byte[]> projects) {
    public String name() {
        return status.topic().name();
    }

    /**
     * Ranges are as in {@link BackupCut}.
     *
     * @param problem empty if the other components are known
     * @param end where open transactions begin, or else the high watermark
     * @param recordsEnd the offset after the last committed record
     * @param promotedAt where it ended at its last promotion, before it skipped ahead
     * @param missed offsets that the source deleted before they were copied
     * @param leader an address
     * @param scheduled the number of scheduled records
     * @param relayState see {@link BackupCut.Partition}
     * @param kept a mirror keeps all records from this offset on, because they are not compacted yet or can wait for a bound queue
     * @param localStart a copy moves only earlier records to its tier, because queue groups can need the others
     */
    public record Partition(
            String problem,
            long start,
            long end,
            long highWatermark,
            long recordsEnd,
            List<Long> skipped,
            List<Long> unrelayed,
            long promotedAt,
            long missed,
            String leader,
            long scheduled,
            byte[] relayState,
            long kept,
            long localStart) {

        /** How many offsets from this one on can have committed records. */
        public long offsetsFrom(long offset) {
            long from = Math.max(start, offset);
            long count = end - from;
            for (int i = 0; i < skipped.size(); i += 2) {
                count -= Math.max(0, skipped.get(i + 1) - Math.max(from, skipped.get(i)));
            }
            return Math.max(0, count);
        }
    }
}
