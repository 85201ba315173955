package io.holdfast.node.gateway.kafka.topic;

import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.AFTER_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.APPEND_TIME;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.BEFORE_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.CLEANUP_POLICY;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.COMPACT;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.COMPACTION_DELAY_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.COMPACTION_LAG_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.DELETE;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.DIFFERENCE_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.IN_SYNC_REPLICAS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.MESSAGE_BYTES;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.RETENTION_BYTES;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.RETENTION_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.TIMESTAMP_TYPE;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.TOMBSTONES_MS;

import com.google.common.collect.Maps;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.kafka.GatewaySettings;
import io.holdfast.v1.Compaction;
import io.holdfast.v1.TopicConfig;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the configuration of a topic and Kafka's settings.
 *
 * <p>The fields of the configuration say what holds. A value that they do not give back is also kept as text, in {@code kafka_settings}: one
 * without effect, one that the cleanup policy suspends, or one beyond the range of its field. Such a text counts only while it agrees with the
 * fields, because other protocols change only those.
 */
final class KafkaTopicSettings {
    /** Of the entries that Holdfast keeps among these settings. Kafka's clients neither see nor change them. */
    private static final String OWN_PREFIX = "holdfast.";

    private static final long MILLIS_MAX = GatewaySettings.DURATION_MS_MAX;
    /** Larger sizes are no limit. The numbers of JavaScript are exact up to here. */
    static final long BYTES_MAX = 1L << 53;

    private KafkaTopicSettings() {}

    /**
     * All settings of a topic, in a constant order.
     *
     * @param messageBytesMax the limit that holds for the topic, which the nodes may keep below its setting
     */
    static Map<String, String> shown(TopicConfig config, int messageBytesMax) {
        Map<String, String> all = new LinkedHashMap<>();
        KafkaSetting.CURRENT.forEach((name, setting) -> all.put(name, setting.byDefault()));
        all.put(IN_SYNC_REPLICAS, Integer.toString(config.getReplicas() / 2 + 1));
        all.putAll(set(config));
        all.put(MESSAGE_BYTES, Integer.toString(messageBytesMax));
        return all;
    }

    /** The settings that were set for a topic. */
    static Map<String, String> set(TopicConfig config) {
        Map<String, String> settings = ofFields(config);
        TopicConfig fields = withFields(config, settings);
        // The policy is first, because it decides which of the others are suspended.
        config.getKafkaSettingsMap().entrySet().stream()
                .filter(text -> KafkaSetting.accepts(text.getKey(), text.getValue()))
                .sorted((a, b) -> Boolean.compare(
                        b.getKey().equals(CLEANUP_POLICY), a.getKey().equals(CLEANUP_POLICY)))
                .forEach(text -> {
                    Map<String, String> with = new HashMap<>(settings);
                    with.put(text.getKey(), text.getValue());
                    if (withFields(config, with).equals(fields)) {
                        settings.put(text.getKey(), text.getValue());
                    }
                });
        return settings;
    }

    /**
     * Changes settings of a topic. A new topic starts with the default configuration.
     *
     * @param changes new values by name; null for the default
     * @param hasTier whether the cluster of the topic has one
     * @throws Refusal if Kafka has no such setting, or it cannot have the value
     */
    static TopicConfig changed(TopicConfig before, Map<String, @Nullable String> changes, boolean hasTier) {
        Map<String, @Nullable String> all = new HashMap<>(changes);
        if (changes.containsKey(DIFFERENCE_MS)) { // stands for both bounds
            all.putIfAbsent(BEFORE_MS, changes.get(DIFFERENCE_MS));
            all.putIfAbsent(AFTER_MS, changes.get(DIFFERENCE_MS));
        }
        Map<String, String> settings = set(before);
        all.forEach((name, value) -> {
            if (value == null) {
                settings.remove(name);
            } else {
                settings.put(name, KafkaSetting.named(name).checked(value));
            }
        });
        TopicConfig after = withFields(before, settings);
        if (hasTier && !Collections.disjoint(changes.keySet(), KafkaTierSettings.NAMES)) {
            after = KafkaTierSettings.withFields(after, settings);
        }
        settings.entrySet().removeAll(ofFields(after).entrySet());
        settings.putAll(Maps.filterKeys(before.getKafkaSettingsMap(), name -> name.startsWith(OWN_PREFIX)));
        return after.toBuilder()
                .clearKafkaSettings()
                .putAllKafkaSettings(settings)
                .build();
    }

    // ---- from fields

    private static Map<String, String> ofFields(TopicConfig config) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (config.hasCompaction()) {
            boolean isLimited = config.hasRetainFor() || config.getRetainBytes() > 0;
            settings.put(CLEANUP_POLICY, isLimited ? COMPACT + "," + DELETE : COMPACT);
        }
        put(settings, RETENTION_MS, config.hasRetainFor(), config.getRetainFor());
        if (config.getRetainBytes() > 0) {
            settings.put(RETENTION_BYTES, Long.toString(config.getRetainBytes()));
        }
        Compaction compaction = config.getCompaction();
        put(settings, TOMBSTONES_MS, compaction.hasKeepTombstones(), compaction.getKeepTombstones());
        put(settings, COMPACTION_LAG_MS, compaction.hasAfter(), compaction.getAfter());
        put(settings, COMPACTION_DELAY_MS, compaction.hasWithin(), compaction.getWithin());
        if (config.hasMaxMessageBytes()) {
            settings.put(MESSAGE_BYTES, Integer.toString(config.getMaxMessageBytes()));
        }
        if (config.getStampAppendTime()) {
            settings.put(TIMESTAMP_TYPE, APPEND_TIME);
        }
        put(settings, BEFORE_MS, config.hasTimestampBeforeMax(), config.getTimestampBeforeMax());
        put(settings, AFTER_MS, config.hasTimestampAfterMax(), config.getTimestampAfterMax());
        KafkaTierSettings.addOfFields(config, settings);
        return settings;
    }

    private static void put(Map<String, String> settings, String name, boolean isSet, Duration duration) {
        if (isSet) {
            settings.put(name, Long.toString(Durations.toMillis(duration)));
        }
    }

    // ---- to fields

    /** A value beyond the range of its field becomes the nearest one that keeps Kafka's promise. */
    private static TopicConfig withFields(TopicConfig before, Map<String, String> settings) {
        TopicConfig.Builder config = before.toBuilder()
                .clearMaxMessageBytes()
                .clearStampAppendTime()
                .clearTimestampBeforeMax()
                .clearTimestampAfterMax()
                .clearCompaction()
                .clearRetainFor()
                .clearRetainBytes();
        List<String> policies = KafkaSetting.items(settings.getOrDefault(CLEANUP_POLICY, DELETE));
        if (policies.contains(DELETE)) {
            limit(settings, RETENTION_MS, MILLIS_MAX)
                    .ifPresent(ms -> config.setRetainFor(Durations.fromMillis(Math.max(ms, 1000))));
            limit(settings, RETENTION_BYTES, BYTES_MAX).ifPresent(bytes -> config.setRetainBytes(Math.max(bytes, 1)));
        }
        if (policies.contains(COMPACT)) {
            config.setCompaction(compaction(settings));
        }
        number(settings, MESSAGE_BYTES).ifPresent(bytes -> config.setMaxMessageBytes(bytes.intValue()));
        config.setStampAppendTime(APPEND_TIME.equals(settings.get(TIMESTAMP_TYPE)));
        limit(settings, BEFORE_MS, MILLIS_MAX).map(Durations::fromMillis).ifPresent(config::setTimestampBeforeMax);
        limit(settings, AFTER_MS, MILLIS_MAX).map(Durations::fromMillis).ifPresent(config::setTimestampAfterMax);
        return KafkaTierSettings.hasLocalLimit(before)
                ? KafkaTierSettings.withFields(config.build(), settings)
                : config.build();
    }

    private static Compaction compaction(Map<String, String> settings) {
        Compaction.Builder compaction = Compaction.newBuilder();
        number(settings, TOMBSTONES_MS)
                .ifPresent(ms -> compaction.setKeepTombstones(Durations.fromMillis(Math.min(ms, MILLIS_MAX))));
        number(settings, COMPACTION_LAG_MS)
                .ifPresent(ms -> compaction.setAfter(Durations.fromMillis(Math.min(ms, MILLIS_MAX))));
        limit(settings, COMPACTION_DELAY_MS, GatewaySettings.COMPACTION_DELAY_MS_MAX)
                .ifPresent(ms -> compaction.setWithin(Durations.fromMillis(Math.max(ms, 1000))));
        return compaction.build();
    }

    /** Empty if the setting is no limit: not set, negative, or above the largest one. */
    static Optional<Long> limit(Map<String, String> settings, String name, long max) {
        return number(settings, name).filter(limit -> limit >= 0 && limit <= max);
    }

    private static Optional<Long> number(Map<String, String> settings, String name) {
        return Optional.ofNullable(settings.get(name)).map(Long::parseLong);
    }
}
