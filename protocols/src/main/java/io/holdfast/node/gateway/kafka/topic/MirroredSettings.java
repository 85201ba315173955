package io.holdfast.node.gateway.kafka.topic;

import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.protocols.kafka.GatewaySettings;
import io.holdfast.v1.Partitioner;
import io.holdfast.v1.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a topic of Kafka, for its mirror.
 *
 * @param notes on settings that the mirror does not obey, or that mean something else here
 */
public record MirroredSettings(TopicConfig config, List<String> notes) {
    /** They have an effect, so the default of the brokers counts too. */
    private static final Set<String> INHERITED = Set.of(
            KafkaSetting.CLEANUP_POLICY,
            KafkaSetting.RETENTION_MS,
            KafkaSetting.RETENTION_BYTES,
            KafkaSetting.TOMBSTONES_MS,
            KafkaSetting.COMPACTION_LAG_MS,
            KafkaSetting.COMPACTION_DELAY_MS,
            KafkaSetting.MESSAGE_BYTES,
            KafkaSetting.TIMESTAMP_TYPE,
            KafkaSetting.BEFORE_MS,
            KafkaSetting.AFTER_MS);

    /** @param hasTier whether the cluster of the mirror has one */
    public static MirroredSettings of(Config described, int partitions, boolean hasTier) {
        boolean isTiered = hasTier && Boolean.parseBoolean(valueOrDefault(described, KafkaSetting.REMOTE));
        Map<String, @Nullable String> settings = new TreeMap<>();
        List<String> notes = new ArrayList<>();
        for (ConfigEntry entry : described.entries()) {
            if (entry.value() == null
                    || !(INHERITED.contains(entry.name())
                            || (isTiered && KafkaTierSettings.NAMES.contains(entry.name()))
                            || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)) {
                continue;
            }
            if (KafkaSetting.accepts(entry.name(), entry.value())) {
                settings.put(entry.name(), entry.value());
            } else {
                notes.add("the setting " + entry.name() + "=" + entry.value() + " is not copied");
            }
        }
        // The default would delete records, which a source with an unknown policy may keep.
        List<String> policies = KafkaSetting.items(
                Objects.requireNonNull(settings.computeIfAbsent(KafkaSetting.CLEANUP_POLICY, unknown -> "")));
        if (policies.contains(KafkaSetting.DELETE)) {
            translateSize(described, settings, notes);
        }
        if (policies.contains(KafkaSetting.COMPACT)) {
            translateCompaction(settings, notes);
        }
        if (number(settings, KafkaSetting.MESSAGE_BYTES) > Limits.LARGE_BATCH_BYTES) {
            notes.add("above 17 MiB, " + KafkaSetting.MESSAGE_BYTES
                    + " takes effect only up to limits.batch-size of the target");
        }
        TopicConfig plain = TopicConfig.newBuilder()
                .setPartitions(partitions)
                .setPartitioner(Partitioner.PARTITIONER_KAFKA)
                .build();
        return new MirroredSettings(KafkaTopicSettings.changed(plain, settings, isTiered), notes);
    }

    /** Kafka keeps at least its limit, and up to a segment more. Here a partition keeps at most its limit. */
    private static void translateSize(Config described, Map<String, @Nullable String> settings, List<String> notes) {
        long limit = Long.parseLong(Objects.requireNonNullElse(settings.get(KafkaSetting.RETENTION_BYTES), "-1"));
        if (limit < 0 || limit > KafkaTopicSettings.BYTES_MAX) {
            return;
        }
        long sum = limit + Long.parseLong(valueOrDefault(described, KafkaSetting.SEGMENT_BYTES));
        settings.put(KafkaSetting.RETENTION_BYTES, Long.toString(sum));
        notes.add(KafkaSetting.RETENTION_BYTES + "=" + limit + " becomes " + sum
                + ", because Kafka keeps up to a segment more than its limit");
        String codec = valueOrDefault(described, KafkaSetting.COMPRESSION);
        if (!List.of("producer", "uncompressed").contains(codec)) {
            notes.add(KafkaSetting.COMPRESSION + "=" + codec + " has no effect here. Let the producers compress, or "
                    + KafkaSetting.RETENTION_BYTES + " keeps fewer records than in Kafka");
        }
    }

    private static String valueOrDefault(Config described, String name) {
        ConfigEntry entry = described.get(name);
        return entry != null && entry.value() != null && KafkaSetting.accepts(name, entry.value())
                ? entry.value()
                : KafkaSetting.named(name).byDefault();
    }

    /** Kafka's maximum lag includes the minimum lag. Here it begins where that one ends. */
    private static void translateCompaction(Map<String, @Nullable String> settings, List<String> notes) {
        long min = number(settings, KafkaSetting.COMPACTION_LAG_MS);
        long max = number(settings, KafkaSetting.COMPACTION_DELAY_MS);
        if (min == 0) { // here even a consumer that keeps up would miss records
            long usual = Long.parseLong(
                    KafkaSetting.named(KafkaSetting.COMPACTION_LAG_MS).byDefault());
            min = max == 0 ? usual : Math.min(usual, max / 2);
            settings.put(KafkaSetting.COMPACTION_LAG_MS, Long.toString(min));
            notes.add(KafkaSetting.COMPACTION_LAG_MS + "=0 becomes " + min
                    + ", because Kafka does not compact its active segment."
                    + " If consumers need replaced records for longer, set a lag in Kafka");
        }
        if (max > 0 && max - min <= GatewaySettings.COMPACTION_DELAY_MS_MAX) {
            long rest = Math.max(1, max - min);
            settings.put(KafkaSetting.COMPACTION_DELAY_MS, Long.toString(rest));
            notes.add(KafkaSetting.COMPACTION_DELAY_MS + "=" + max + " becomes " + rest
                    + ", because here it counts from the end of " + KafkaSetting.COMPACTION_LAG_MS);
        }
    }

    /** 0 if it is not set. */
    private static long number(Map<String, @Nullable String> settings, String name) {
        return Long.parseLong(Objects.requireNonNullElse(settings.get(name), "0"));
    }
}
