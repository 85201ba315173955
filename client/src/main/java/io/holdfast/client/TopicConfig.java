package io.holdfast.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a topic keeps, for how long, and in how many copies. Settings that are not set take the cluster's default.
 *
 * <pre>{@code
 * TopicConfig.builder().partitions(16).retainFor(Duration.ofDays(7)).build()
 * }</pre>
 *
 * <p>Use the builder: new settings are not in older constructors.
 *
 * @param partitions 1 to 10,000; 0 for 1. It can be raised later, but not lowered
 * @param replicas copies of each partition, on as many nodes: 1, 3 or 5. 0 for 3, or for 1 until the cluster has three nodes
 * @param retainFor records older than this are deleted; at least 1 s. null: no limit
 * @param retainBytes when a partition is larger than this many bytes its oldest records are deleted. 0: no limit
 * @param settled whether records are deleted after all groups have processed them
 * @param protectUnsettled a record is deleted only after all groups of the topic have processed it. With {@code retainBytes} a full
 *     partition then refuses new records
 * @param rejectWhenFull a partition that has reached {@code retainBytes} refuses new records, instead of deleting the oldest
 * @param dedupWindow a partition ignores a record if it stored one with the same message id within this time; 1 s
 *     to 100 years. null: message ids are ignored
 * @param compaction of the records with the same key only the last one is kept. null: all are kept
 * @param publishBytesPerSecond bytes of new records that each partition accepts per second, as they are sent. More is refused with
 *     QUOTA_EXCEEDED. 0: no limit
 * @param partitioner how a key chooses its partition. It cannot be changed later. null: Kafka's, or in an update: it stays
 * @param maxMessageBytes largest batch of new records, as it is sent. null: the limits of the nodes
 * @param stampAppendTime each new record gets the time at which its leader accepted it as its timestamp
 * @param timestampBeforeMax a record is refused if its timestamp is more than this before the leader's clock. null: no limit
 * @param timestampAfterMax the same for a timestamp after the leader's clock
 * @param kafkaSettings settings that Kafka's clients have set and read back, such as {@code segment.ms}. They have no effect
 * @param subjects the topic stores the messages of these subjects: at most 1,000 filters, such as {@code orders.>}. No other topic may list
 *     one of the subjects
 * @param stream makes a new topic a stream, with one partition. null: it is none, or in an update: its limits stay
 * @param ephemeral a new topic is deleted with its last queue group. An update cannot change it
 * @param partitioned Pulsar's clients see a partitioned topic even if it has only one partition
 * @param keepSettledFor {@code settled} deletes no record that is younger than this. null: it deletes them at once
 * @param deduplicate the topic accepts a {@link NumberedProducer}, and drops the repeated messages of Pulsar's producers
 * @param retainLocalFor older records move from the nodes' disks to the tier; see {@link TierAdmin}. null: no local limit by age
 * @param retainLocalBytes the oldest records move there when a partition has more than this on a disk. null: no local limit by size
 */
public record TopicConfig(
        int partitions,
        int replicas,
        @Nullable Duration retainFor,
        long retainBytes,
        SettledRetention settled,
        boolean protectUnsettled,
        boolean rejectWhenFull,
        @Nullable Duration dedupWindow,
        @Nullable Compaction compaction,
        long publishBytesPerSecond,
        @Nullable Partitioner partitioner,
        @Nullable Integer maxMessageBytes,
        boolean stampAppendTime,
        @Nullable Duration timestampBeforeMax,
        @Nullable Duration timestampAfterMax,
        Map<String, String> kafkaSettings,
        List<String> subjects,
        @Nullable StreamConfig stream,
        boolean ephemeral,
        boolean partitioned,
        @Nullable Duration keepSettledFor,
        boolean deduplicate,
        @Nullable Duration retainLocalFor,
        @Nullable Long retainLocalBytes) {

    public TopicConfig {
        subjects = List.copyOf(subjects);
        kafkaSettings = Collections.unmodifiableMap(new TreeMap<>(kafkaSettings));
    }

    /** Whether older records move to the tier. */
    public boolean hasLocalLimit() {
        return retainLocalFor != null || retainLocalBytes != null;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.partitions = partitions;
        builder.replicas = replicas;
        builder.retainFor = retainFor;
        builder.retainBytes = retainBytes;
        builder.settled = settled;
        builder.protectUnsettled = protectUnsettled;
        builder.rejectWhenFull = rejectWhenFull;
        builder.dedupWindow = dedupWindow;
        builder.compaction = compaction;
        builder.publishBytesPerSecond = publishBytesPerSecond;
        builder.partitioner = partitioner;
        builder.maxMessageBytes = maxMessageBytes;
        builder.stampAppendTime = stampAppendTime;
        builder.timestampBeforeMax = timestampBeforeMax;
        builder.timestampAfterMax = timestampAfterMax;
        builder.kafkaSettings = kafkaSettings;
        builder.subjects = subjects;
        builder.stream = stream;
        builder.ephemeral = ephemeral;
        builder.partitioned = partitioned;
        builder.keepSettledFor = keepSettledFor;
        builder.deduplicate = deduplicate;
        builder.retainLocalFor = retainLocalFor;
        builder.retainLocalBytes = retainLocalBytes;
        return builder;
    }

    /** Each method sets the component of its name; see {@link TopicConfig}. Not thread-safe. */
    public static final class Builder {
        private int partitions;
        private int replicas;
        private @Nullable Duration retainFor;
        private long retainBytes;
        private SettledRetention settled = SettledRetention.KEEP;
        private boolean protectUnsettled;
        private boolean rejectWhenFull;
        private @Nullable Duration dedupWindow;
        private @Nullable Compaction compaction;
        private long publishBytesPerSecond;
        private @Nullable Partitioner partitioner;
        private @Nullable Integer maxMessageBytes;
        private boolean stampAppendTime;
        private @Nullable Duration timestampBeforeMax;
        private @Nullable Duration timestampAfterMax;
        private Map<String, String> kafkaSettings = Map.of();
        private List<String> subjects = List.of();
        private @Nullable StreamConfig stream;
        private boolean ephemeral;
        private boolean partitioned;
        private @Nullable Duration keepSettledFor;
        private boolean deduplicate;
        private @Nullable Duration retainLocalFor;
        private @Nullable Long retainLocalBytes;

        private Builder() {}

        public Builder partitions(int partitions) {
            this.partitions = partitions;
            return this;
        }

        public Builder replicas(int replicas) {
            this.replicas = replicas;
            return this;
        }

        public Builder retainFor(@Nullable Duration retainFor) {
            this.retainFor = retainFor;
            return this;
        }

        public Builder retainBytes(long retainBytes) {
            this.retainBytes = retainBytes;
            return this;
        }

        public Builder settled(SettledRetention settled) {
            this.settled = settled;
            return this;
        }

        public Builder protectUnsettled(boolean protectUnsettled) {
            this.protectUnsettled = protectUnsettled;
            return this;
        }

        public Builder rejectWhenFull(boolean rejectWhenFull) {
            this.rejectWhenFull = rejectWhenFull;
            return this;
        }

        public Builder dedupWindow(@Nullable Duration dedupWindow) {
            this.dedupWindow = dedupWindow;
            return this;
        }

        public Builder compaction(@Nullable Compaction compaction) {
            this.compaction = compaction;
            return this;
        }

        public Builder publishBytesPerSecond(long publishBytesPerSecond) {
            this.publishBytesPerSecond = publishBytesPerSecond;
            return this;
        }

        public Builder partitioner(@Nullable Partitioner partitioner) {
            this.partitioner = partitioner;
            return this;
        }

        public Builder maxMessageBytes(@Nullable Integer maxMessageBytes) {
            this.maxMessageBytes = maxMessageBytes;
            return this;
        }

        public Builder stampAppendTime(boolean stampAppendTime) {
            this.stampAppendTime = stampAppendTime;
            return this;
        }

        public Builder timestampBeforeMax(@Nullable Duration timestampBeforeMax) {
            this.timestampBeforeMax = timestampBeforeMax;
            return this;
        }

        public Builder timestampAfterMax(@Nullable Duration timestampAfterMax) {
            this.timestampAfterMax = timestampAfterMax;
            return this;
        }

        public Builder kafkaSettings(Map<String, String> kafkaSettings) {
            this.kafkaSettings = kafkaSettings;
            return this;
        }

        public Builder subjects(List<String> subjects) {
            this.subjects = subjects;
            return this;
        }

        public Builder subjects(String... subjects) {
            return subjects(List.of(subjects));
        }

        public Builder stream(@Nullable StreamConfig stream) {
            this.stream = stream;
            return this;
        }

        public Builder ephemeral(boolean ephemeral) {
            this.ephemeral = ephemeral;
            return this;
        }

        public Builder partitioned(boolean partitioned) {
            this.partitioned = partitioned;
            return this;
        }

        public Builder keepSettledFor(@Nullable Duration keepSettledFor) {
            this.keepSettledFor = keepSettledFor;
            return this;
        }

        public Builder deduplicate(boolean deduplicate) {
            this.deduplicate = deduplicate;
            return this;
        }

        public Builder retainLocalFor(@Nullable Duration retainLocalFor) {
            this.retainLocalFor = retainLocalFor;
            return this;
        }

        public Builder retainLocalBytes(@Nullable Long retainLocalBytes) {
            this.retainLocalBytes = retainLocalBytes;
            return this;
        }

        public TopicConfig build() {
            return new TopicConfig(
                    partitions,
                    replicas,
                    retainFor,
                    retainBytes,
                    settled,
                    protectUnsettled,
                    rejectWhenFull,
                    dedupWindow,
                    compaction,
                    publishBytesPerSecond,
                    partitioner,
                    maxMessageBytes,
                    stampAppendTime,
                    timestampBeforeMax,
                    timestampAfterMax,
                    kafkaSettings,
                    subjects,
                    stream,
                    ephemeral,
                    partitioned,
                    keepSettledFor,
                    deduplicate,
                    retainLocalFor,
                    retainLocalBytes);
        }
    }
}
