package io.holdfast.node.gateway.kafka.topic;

import io.holdfast.v1.Partitioner;
import io.holdfast.v1.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a topic of Kafka, for its mirror.
 *
 * @param notes on settings that the mirror does not obey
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

    public static MirroredSettings of(Config described, int partitions) {
        Map<String, @Nullable String> settings = new TreeMap<>();
        List<String> notes = new ArrayList<>();
        for (ConfigEntry entry : described.entries()) {
            if (entry.value() == null
                    || !(INHERITED.contains(entry.name())
                            || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)) {
                continue;
            }
            if (KafkaSetting.accepts(entry.name(), entry.value())) {
                settings.put(entry.name(), entry.value());
            } else {
                notes.add("the setting " + entry.name() + "=" + entry.value() + " is not copied");
            }
        }
        TopicConfig plain = TopicConfig.newBuilder()
                .setPartitions(partitions)
                .setPartitioner(Partitioner.PARTITIONER_KAFKA)
                .build();
        return new MirroredSettings(KafkaTopicSettings.changed(plain, settings), notes);
    }
}
