package io.holdfast.node.admin;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.config.Units;
import io.holdfast.v1.Compaction;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.Partitioner;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.util.Map;

/** Validates the settings of a topic. */
public final class TopicSettings {
    public static final long YEAR_SECONDS = 366L * 86_400;
    /** Of every length of time that has no lower limit. */
    public static final long SECONDS_MAX = Units.LONG_DURATION_MAX.toSeconds();

    private static final long DEDUP_SECONDS_MAX = 36_600 * 86_400L;
    private static final int KAFKA_SETTINGS_MAX = 64;
    private static final int KAFKA_NAME_CHARS_MAX = 100;
    private static final int KAFKA_VALUE_CHARS_MAX = 4096;

    private TopicSettings() {}

    /** The settings of a new topic. It places keys as Kafka's producers do, unless the request names a partitioner or ranges. */
    static TopicConfig ofNew(CreateTopicRequest request) {
        TopicConfig config = request.getConfig();
        return config.getPartitioner() == Partitioner.PARTITIONER_UNSPECIFIED
                        && request.getKeysCount() == 0
                        && !request.getDeadLetters()
                ? config.toBuilder()
                        .setPartitioner(Partitioner.PARTITIONER_KAFKA)
                        .build()
                : config;
    }

    /** Stored topics and responses have no value for ranges, as in the versions in which those were the default. */
    static Partitioner stored(Partitioner requested) {
        return requested == Partitioner.PARTITIONER_RANGES ? Partitioner.PARTITIONER_UNSPECIFIED : requested;
    }

    /**
     * Returns the settings as the metadata store them: without partitions and replicas.
     *
     * @throws Refusal if a value is invalid, or needs a higher feature level
     */
    static TopicConfig checked(MetadataImage image, TopicConfig config) {
        checkRetention(config);
        if (config.hasStream()) {
            StreamSettings.check(config);
        }
        if (config.getPublishBytesPerSecond() < 0) {
            throw Refusal.invalid("use a publish_bytes_per_second of 0 or more");
        }
        if (config.hasDedupWindow()
                && !isWithin(config.getDedupWindow(), config.hasStream() ? 0 : 1, DEDUP_SECONDS_MAX)) {
            throw Refusal.invalid("use a dedup window of " + (config.hasStream() ? "up" : "1 s") + " to 100 years");
        }
        if (config.hasCompaction()) {
            check(config.getCompaction());
        }
        if (config.getPartitioner() == Partitioner.UNRECOGNIZED) {
            throw Refusal.invalid("choose a partitioner that this version knows");
        }
        if (config.getMaxMessageBytes() < 0) {
            throw Refusal.invalid("use a max_message_bytes below 2 GiB");
        }
        if (!isWithin(config.getTimestampBeforeMax(), 0, SECONDS_MAX)
                || !isWithin(config.getTimestampAfterMax(), 0, SECONDS_MAX)) {
            throw Refusal.invalid("set timestamp_before_max and timestamp_after_max to 0 s to 1,000 years");
        }
        check(config.getKafkaSettingsMap());
        TopicConfig stored = config.toBuilder()
                .clearPartitions()
                .clearReplicas()
                .setPartitioner(stored(config.getPartitioner()))
                .build();
        FeatureLevel.requireFieldsOf(image, stored);
        return stored;
    }

    /** Checks a new {@code max_message_bytes}. An earlier one may be above a limit that was lowered since. */
    static void checkMessageBytes(TopicConfig config, Limits limits) {
        if (config.getMaxMessageBytes() > limits.topicBatchBytesMax()) {
            throw Refusal.invalid("use a max_message_bytes (max.message.bytes) of at most "
                    + limits.topicBatchBytesMax() + ", or raise limits.batch-size of all nodes");
        }
    }

    /** Checks the local limits if they or the retention change. A stored topic, and so a copy of it, may have any. */
    static void checkLocalLimits(TopicConfig before, TopicConfig after) {
        if (after.hasRetainFor()
                && Durations.compare(after.getRetainLocalFor(), after.getRetainFor()) > 0
                && !(after.getRetainFor().equals(before.getRetainFor())
                        && after.getRetainLocalFor().equals(before.getRetainLocalFor()))) {
            throw Refusal.invalid("lower or remove retain_local_for (local.retention.ms): it is above retain_for,"
                    + " which deletes records before they can move to the tier");
        }
        if (after.getRetainBytes() > 0
                && after.getRetainLocalBytes() > after.getRetainBytes()
                && !(after.getRetainBytes() == before.getRetainBytes()
                        && after.getRetainLocalBytes() == before.getRetainLocalBytes())) {
            throw Refusal.invalid(
                    "lower or remove retain_local_bytes (local.retention.bytes): it is above retain_bytes,"
                            + " which counts the records in the tier too");
        }
    }

    private static void checkRetention(TopicConfig config) {
        if (config.hasRetainFor() && !isWithin(config.getRetainFor(), 1, SECONDS_MAX)) {
            throw Refusal.invalid("retain records for 1 s to 1,000 years");
        }
        if (!isWithin(config.getKeepSettledFor(), 0, SECONDS_MAX)) {
            throw Refusal.invalid("set keep_settled_for to 0 s to 1,000 years");
        }
        if (!isWithin(config.getRetainLocalFor(), 0, SECONDS_MAX)) {
            throw Refusal.invalid("set retain_local_for to 0 s to 1,000 years");
        }
        if (config.getRetainBytes() < 0 || config.getRetainLocalBytes() < 0) {
            throw Refusal.invalid("use a retain_bytes and a retain_local_bytes of 0 or more");
        }
        if (config.getSettled() == SettledRetention.UNRECOGNIZED) {
            throw Refusal.invalid("choose a retention that this version knows");
        }
        if (config.getRejectWhenFull() && config.getRetainBytes() == 0) {
            throw Refusal.invalid("set retain_bytes, which determines when a partition is full");
        }
    }

    private static void check(Compaction compaction) {
        if (!isWithin(compaction.getAfter(), 0, SECONDS_MAX)) {
            throw Refusal.invalid("set compaction.after to 0 s to 1,000 years");
        }
        if (compaction.hasWithin() && !isWithin(compaction.getWithin(), 1, YEAR_SECONDS)) {
            throw Refusal.invalid("set compaction.within to 1 s to 1 year");
        }
        if (!isWithin(compaction.getKeepTombstones(), 0, SECONDS_MAX)) {
            throw Refusal.invalid("keep tombstones for 0 s to 1,000 years");
        }
    }

    private static void check(Map<String, String> kafkaSettings) {
        if (kafkaSettings.size() > KAFKA_SETTINGS_MAX) {
            throw Refusal.invalid("use at most " + KAFKA_SETTINGS_MAX + " kafka_settings");
        }
        kafkaSettings.forEach((name, value) -> {
            if (name.isEmpty() || name.length() > KAFKA_NAME_CHARS_MAX) {
                throw Refusal.invalid("use names of 1 to " + KAFKA_NAME_CHARS_MAX + " characters in kafka_settings");
            }
            if (value.length() > KAFKA_VALUE_CHARS_MAX) {
                throw Refusal.invalid("use at most " + KAFKA_VALUE_CHARS_MAX + " characters as the value of " + name);
            }
        });
    }

    private static boolean isWithin(Duration duration, long secondsMin, long secondsMax) {
        return Durations.isValid(duration)
                && duration.getSeconds() >= secondsMin
                && duration.getSeconds() <= secondsMax
                && duration.getNanos() >= 0;
    }
}
