package io.holdfast.node.gateway.kafka.topic;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.Compaction;
import io.holdfast.v1.TopicConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of topics under Kafka's names, as text. As in Kafka, a topic with {@code cleanup.policy=compact} deletes no records by age or size;
 * unlike Kafka, it forgets these limits.
 */
final class KafkaTopicSettings {
    static final String CLEANUP_POLICY = "cleanup.policy";
    private static final String RETENTION_MS = "retention.ms";
    private static final String RETENTION_BYTES = "retention.bytes";
    private static final String TOMBSTONES_MS = "delete.retention.ms";
    private static final String COMPACTION_LAG_MS = "min.compaction.lag.ms";
    private static final String COMPACTION_DELAY_MS = "max.compaction.lag.ms";
    private static final Set<String> OF_COMPACTION = Set.of(TOMBSTONES_MS, COMPACTION_LAG_MS, COMPACTION_DELAY_MS);

    /** Kafka's other settings of topics, which are about how its brokers store and copy records. */
    private static final Set<String> WITHOUT_EFFECT = Set.of(
            "compression.gzip.level",
            "compression.lz4.level",
            "compression.type",
            "compression.zstd.level",
            "errors.deadletterqueue.group.enable",
            "file.delete.delay.ms",
            "flush.messages",
            "flush.ms",
            "follower.replication.throttled.replicas",
            "index.interval.bytes",
            "leader.replication.throttled.replicas",
            "local.retention.bytes",
            "local.retention.ms",
            "max.decompressed.message.bytes",
            "max.message.bytes",
            "message.downconversion.enable",
            "message.format.version",
            "message.timestamp.after.max.ms",
            "message.timestamp.before.max.ms",
            "message.timestamp.difference.max.ms",
            "message.timestamp.type",
            "min.cleanable.dirty.ratio",
            "min.insync.replicas",
            "preallocate",
            "remote.copy.lag.bytes",
            "remote.copy.lag.ms",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "remote.storage.enable",
            "segment.bytes",
            "segment.index.bytes",
            "segment.jitter.ms",
            "segment.ms",
            "unclean.leader.election.enable");

    private static final String DELETE = "delete";
    private static final String COMPACT = "compact";

    /** What a topic has if nothing was said. */
    static final Map<String, String> DEFAULTS = Map.of(
            CLEANUP_POLICY,
            DELETE,
            RETENTION_MS,
            "-1",
            RETENTION_BYTES,
            "-1",
            TOMBSTONES_MS,
            Long.toString(java.time.Duration.ofDays(7).toMillis()),
            COMPACTION_LAG_MS,
            Long.toString(java.time.Duration.ofMinutes(1).toMillis()),
            COMPACTION_DELAY_MS,
            Long.toString(Long.MAX_VALUE));

    private KafkaTopicSettings() {}

    /** All settings of a topic, in a constant order. */
    static Map<String, String> of(TopicConfig config) {
        Map<String, String> settings = new LinkedHashMap<>();
        boolean isLimited = config.hasRetainFor() || config.getRetainBytes() > 0;
        settings.put(CLEANUP_POLICY, !config.hasCompaction() ? DELETE : isLimited ? COMPACT + "," + DELETE : COMPACT);
        settings.put(RETENTION_MS, millis(config.hasRetainFor(), config.getRetainFor(), RETENTION_MS));
        settings.put(
                RETENTION_BYTES,
                config.getRetainBytes() > 0 ? Long.toString(config.getRetainBytes()) : byDefault(RETENTION_BYTES));
        Compaction compaction = config.getCompaction();
        settings.put(
                TOMBSTONES_MS, millis(compaction.hasKeepTombstones(), compaction.getKeepTombstones(), TOMBSTONES_MS));
        settings.put(COMPACTION_LAG_MS, millis(compaction.hasAfter(), compaction.getAfter(), COMPACTION_LAG_MS));
        settings.put(COMPACTION_DELAY_MS, millis(compaction.hasWithin(), compaction.getWithin(), COMPACTION_DELAY_MS));
        return settings;
    }

    private static String byDefault(String setting) {
        return DEFAULTS.getOrDefault(setting, "");
    }

    private static String millis(boolean isSet, Duration duration, String setting) {
        return isSet ? Long.toString(Durations.toMillis(duration)) : byDefault(setting);
    }

    /**
     * The configuration of a new topic. Settings without a counterpart, such as {@code segment.bytes}, have no effect.
     *
     * @throws Refusal if Kafka has no such setting, or it cannot have the value
     */
    static TopicConfig ofNewTopic(Map<String, @Nullable String> settings) {
        Map<String, String> known = new LinkedHashMap<>(DEFAULTS);
        settings.forEach((name, value) -> {
            if (!DEFAULTS.containsKey(name) && !WITHOUT_EFFECT.contains(name)) {
                throw Refusal.invalid("correct the name '" + name + "': topics have no such setting");
            }
            if (DEFAULTS.containsKey(name) && value != null) {
                known.put(name, value);
            }
        });
        return config(TopicConfig.getDefaultInstance(), known);
    }

    /**
     * Changes settings of a topic.
     *
     * @param changes new values by name; null for the default
     * @throws Refusal if there is no such setting, or it cannot have the value
     */
    static TopicConfig changed(TopicConfig before, Map<String, @Nullable String> changes) {
        Map<String, String> settings = of(before);
        changes.forEach((name, value) -> {
            String byDefault = DEFAULTS.get(name);
            if (byDefault != null) {
                settings.put(name, value == null ? byDefault : value);
            } else if (value != null) {
                throw Refusal.invalid("leave out '" + name + "': topics have no such setting here, or it is fixed");
            }
        });
        TopicConfig after = config(before, settings);
        boolean isLimit = changes.get(RETENTION_MS) != null || changes.get(RETENTION_BYTES) != null;
        if (isLimit && !changes.containsKey(CLEANUP_POLICY) && COMPACT.equals(settings.get(CLEANUP_POLICY))) {
            throw Refusal.invalid("set " + CLEANUP_POLICY + "=compact,delete in the same request: the topic is only"
                    + " compacted, and deletes no records by age or size");
        }
        for (String name : OF_COMPACTION) {
            if (!after.hasCompaction() && changes.get(name) != null) {
                throw Refusal.invalid("set " + CLEANUP_POLICY + "=compact first: '" + name
                        + "' has no meaning for a topic that is not compacted");
            }
        }
        return after;
    }

    private static TopicConfig config(TopicConfig before, Map<String, String> settings) {
        TopicConfig.Builder config =
                before.toBuilder().clearCompaction().clearRetainFor().clearRetainBytes();
        boolean compacts = false;
        boolean deletes = false;
        for (String policy : settings.getOrDefault(CLEANUP_POLICY, "").split(",", -1)) {
            switch (policy.trim()) {
                case COMPACT -> compacts = true;
                case DELETE -> deletes = true;
                case "" -> {} // no policy: the topic keeps everything
                default ->
                    throw Refusal.invalid(
                            "use compact, delete or both as " + CLEANUP_POLICY + ", not '" + policy + "'");
            }
        }
        long keepMs = number(settings, RETENTION_MS);
        long keepBytes = number(settings, RETENTION_BYTES);
        if (deletes && keepMs >= 0) {
            config.setRetainFor(Durations.fromMillis(keepMs));
        }
        if (deletes && keepBytes >= 0) {
            config.setRetainBytes(keepBytes);
        }
        if (compacts) {
            Compaction.Builder compaction = Compaction.newBuilder();
            if (isSet(settings, TOMBSTONES_MS)) {
                compaction.setKeepTombstones(Durations.fromMillis(number(settings, TOMBSTONES_MS)));
            }
            if (isSet(settings, COMPACTION_LAG_MS)) {
                compaction.setAfter(Durations.fromMillis(number(settings, COMPACTION_LAG_MS)));
            }
            if (isSet(settings, COMPACTION_DELAY_MS)) {
                compaction.setWithin(Durations.fromMillis(number(settings, COMPACTION_DELAY_MS)));
            }
            config.setCompaction(compaction);
        }
        return config.build();
    }

    private static boolean isSet(Map<String, String> settings, String name) {
        return !byDefault(name).equals(settings.get(name));
    }

    private static long number(Map<String, String> settings, String name) {
        String value = settings.getOrDefault(name, "");
        try {
            return Long.parseLong(value.trim());
        } catch (NumberFormatException e) {
            throw Refusal.invalid("use a number as " + name + ", not '" + value + "'");
        }
    }
}
