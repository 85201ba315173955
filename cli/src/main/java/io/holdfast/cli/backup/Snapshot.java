package io.holdfast.cli.backup;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.client.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state of a cluster at a time, without the records.
 *
 * @param time when the cut began, ISO 8601. The backup has all that was acknowledged by then
 * @param consumerGroups called {@code streamGroups} in the first backups
 * @param groupSnapshots snapshots of queue groups; null or empty if there are none
 * @param scheduled scheduled records, by topic
 * @param namespaces exchanges, declared queues and bindings, in the form of a file for holdfast apply; null if there are none
 * @param projects entries of Google Pub/Sub, by TOPIC or TOPIC/GROUP; null if there are none
 * @param sessions of MQTT; null if there are none
 * @param retained messages of MQTT; null if there are none
 * @param messageIds by TOPICID-PARTITION, see {@link MessageIdFiles}; null or empty if there are none
 * @param users and roles, with their permissions; null if the backup has none
 * @param partial whether the backup has only what its user may see; false in backups of version 0.1, which did not check
 * @param cut null unless the cluster has taken the cut; see {@link AtomicCut}
 * @param topicTimes null without such a cut
 * @param lacks null unless the backup was read from any replica, and can be behind. Then what it is known to lack, as texts
 */
record Snapshot(
        String time,
        List<TopicPart> topics,
        List<QueueGroupPart> queueGroups,

        @JsonAlias("streamGroups") List<ConsumerGroupPart> consumerGroups,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<GroupSnapshotPart> groupSnapshots,

        Map<String, ScheduledPart> scheduled,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ObjectNode namespaces,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, byte[]> projects,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ItemsPart sessions,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ItemsPart retained,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ItemsPart gaps,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        Map<String, ItemsPart> messageIds,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ItemsPart users,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean partial,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CutPart cut,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TopicTimes topicTimes,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> lacks) {

    /**
     * @param settings in the form of a file for holdfast apply
     * @param keys of each partition; null if all partitions have equal shares of the keys
     * @param deadLetters whether the topic holds the dead letters of a queue group; null in backups of version 0.1
     */
    record TopicPart(
            String name,
            long topicId,
            ObjectNode settings,
            List<Range> partitions,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<Keys> keys,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Boolean deadLetters) {
        TopicPartition partition(int partition) {
            return new TopicPartition(name, partition, topicId);
        }

        long records() {
            return partitions.stream()
                    .mapToLong(range -> range.end - range.start - range.skipped)
                    .sum();
        }
    }

    /**
     * A range of key hashes, both ends included.
     *
     * @param parent partition that has older records of these keys; null if there is none
     * @param parentEnd the parent has their records before this offset
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Keys(
            long first,
            long last,
            @Nullable Integer parent,
            @Nullable Long parentEnd) {}

    /**
     * Offsets from {@code start} to before {@code end}.
     *
     * @param skipped number of offsets that counts of records leave out
     * @param tail null unless records follow those of an open transaction
     */
    record Range(
            long start,
            long end,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long skipped,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Tail tail) {
        Range(long start, long end) {
            this(start, end, 0, null);
        }

        /** The records before it are in the files that all backups share. */
        long sharedEnd() {
            return tail == null ? end : Math.min(end, tail.from);
        }
    }

    /** The records from the first open transaction on. They have files of their own, because a later backup can have that transaction. */
    record Tail(long from, String id) {}

    /**
     * @param floors by partition: all records before this offset are settled
     * @param deadLetterStates by partition: which dead letters the group can take back; null in older backups
     * @param queue null unless it is the group of a declared queue
     */
    record QueueGroupPart(
            String topic,
            String name,
            ObjectNode settings,
            List<Long> floors,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<byte[]> deadLetterStates,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            QueuePart queue) {}

    /** Names a queue in {@code namespaces}. */
    record QueuePart(String namespace, String name, boolean ownsTopic) {}

    record ConsumerGroupPart(String name, ObjectNode settings, List<Committed> committed) {}

    /** @param metadata text that a client stored with the offset; null for none */
    record Committed(
            String topic,
            int partition,
            long offset,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
            String metadata) {}

    /**
     * @param prepared so many of the records. Versions that know no prepared records refuse a backup with this field
     * @param crc32c of the file with the records
     */
    record ScheduledPart(
            int records,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long prepared,
            int crc32c) {}

    /** @param crc32c of the {@link ItemFile} */
    record ItemsPart(long count, int crc32c) {}

    /** The numbers of sessions and retained messages; empty if there are none. */
    Optional<String> sessionsText() {
        return sessions == null && retained == null
                ? Optional.empty()
                : Optional.of(count(sessions) + " sessions, " + count(retained) + " retained messages");
    }

    private static long count(@Nullable ItemsPart part) {
        return part == null ? 0 : part.count;
    }

    boolean hasPrepared(String topic) {
        ScheduledPart part = scheduled.get(topic);
        return part != null && part.prepared > 0;
    }

    Instant instant() {
        return Instant.parse(time);
    }

    /** When the cut was complete, as far as the backup tells. */
    Instant completed() {
        return Instant.parse(cut == null ? time : cut.time());
    }

    /** Name of its files: the time without the characters that some file systems refuse. */
    String id() {
        return id(time);
    }

    static String id(String time) {
        return time.replaceAll("[^0-9TZ]", "");
    }
}
