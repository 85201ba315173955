package io.holdfast.client;

import io.holdfast.record.BackupSources;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part that a topic has in a mirror.
 *
 * @param epoch rises with {@link Role#FOLLOWING} and with {@link Role#PROMOTING}
 * @param source the {@link MirroredTopic#identity} that it follows, or followed until its promotion; empty if there is none
 * @param skip offsets that its promotion has left out; 0 for a planned one
 * @param queueGroups those that the source has too. They deliver nothing before the promotion
 * @param progress null unless it follows a source
 */
public record MirrorStatus(
        Topic topic,
        Role role,
        long epoch,
        String source,
        long skip,
        List<String> queueGroups,
        @Nullable Progress progress) {
    /** What the topic accepts. */
    public enum Role {
        /** It has never been read-only. */
        NONE,
        /** Only what is copied from its source. */
        FOLLOWING,
        /** Only the last positions of groups. */
        PROMOTING,
        /** The records of clients. */
        PROMOTED
    }

    /**
     * The last report of the process that copies.
     *
     * @param lag since the last moment whose records are all copied. It grows without reports
     * @param silence since the report
     * @param problem why something is not copied; empty if all is
     * @param missedRecords offsets that the source deleted before they were copied
     */
    public record Progress(
            long lagRecords,
            Duration lag,
            Duration silence,
            int stoppedPartitions,
            String problem,
            long missedRecords) {}

    /** Whether a restore has created the topic. It is read-only until that has ended. */
    public boolean isFromBackup() {
        return BackupSources.isBackup(source);
    }

    public boolean isReadOnly() {
        return role == Role.FOLLOWING || role == Role.PROMOTING;
    }

    public TopicPartition partition(int number) {
        return new TopicPartition(topic.name(), number, topic.id());
    }
}
