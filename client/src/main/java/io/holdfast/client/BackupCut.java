package io.holdfast.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The positions of all groups and the ends of all logs, for a backup. Lists of ranges have the first offset of each range and the offset after
 * it, in turn.
 *
 * @param projects see {@link ProjectBackups#export}
 */
public record BackupCut(
        List<Log> logs, List<Queue> queueGroups, List<Offsets> consumerGroups, Map<String, byte[]> projects) {
    /**
     * A topic.
     *
     * @param deleted whether it only stays for the dead letters of its groups or for unrelayed records, under a made-up name
     * @param formerSubjects filters that it has stopped listing, and when, in milliseconds since 1970
     */
    public record Log(Topic topic, List<Partition> partitions, boolean deleted, Map<String, Long> formerSubjects) {}

    /**
     * The records from {@code start} to before {@code end}.
     *
     * @param skipped number of offsets that a recovery or a restore has skipped
     * @param uncommitted ranges that belong to open transactions, and not to the cut
     * @param unrelayed ranges that may not have reached the queues of their subjects
     * @param relayState opaque, for {@link BackupCuts#restoreUnrelayed(TopicPartition, List, byte[])}; may be empty
     * @param numbers opaque, for {@link MirrorAdmin#copyNumbers}; may be empty
     * @param localStart the records before it are only in the tier; 0 if there are none
     */
    public record Partition(
            long start,
            long end,
            long skipped,
            PartitionKeys keys,
            List<Long> uncommitted,
            List<Long> unrelayed,
            Schedule schedule,
            byte[] relayState,
            byte[] numbers,
            long localStart) {}

    /** The scheduled records of a partition: those with a number below {@code end}, without the uncommitted ones. */
    public record Schedule(long records, long end, Set<Long> uncommitted) {
        public static final Schedule EMPTY = new Schedule(0, 0, Set.of());

        public boolean includes(ScheduledRecord record) {
            long number = Long.parseLong(record.id().split("-", -1)[2]);
            return number < end && !uncommitted.contains(number);
        }
    }

    /**
     * A queue group.
     *
     * @param declared null unless it is the group of a declared queue
     * @param deleted whether it only stays for its dead letters, under a made-up name
     */
    public record Queue(
            QueueGroup group, @Nullable DeclaredQueue declared, List<QueuePosition> positions, boolean deleted) {}

    /**
     * A queue group in a partition. The first two components are for {@link BackupAdmin#restorePosition}, the others for {@link
     * BackupCuts#restoreQueuePart}.
     */
    public record QueuePosition(long floor, byte[] deadLetterState, List<byte[]> settled, List<byte[]> deadLetters) {}

    /**
     * A consumer group. It can name topics that the cut does not have.
     *
     * @param interest ids of the topics that it reads even without an offset
     * @param isCopy whether it has offsets that a mirror has set, and neither other offsets nor members
     */
    public record Offsets(ConsumerGroup group, List<Offset> committed, List<Long> interest, boolean isCopy) {}

    /** A committed offset. */
    public record Offset(long topicId, int partition, long offset, String metadata) {}
}
