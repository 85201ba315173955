package io.holdfast.node.gateway.kafka.topic;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.v1.TopicConfig;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/**
 * The settings of groups and nodes that Kafka's tools show. They cannot change them, but can set them to their value or to their default, as
 * Kafka's instructions for share groups and tools that repeat what they have read do.
 */
final class FixedSettings {
    static final Map<String, String> OF_GROUPS =
            Map.of("share.auto.offset.reset", "earliest", "share.isolation.level", "read_committed");

    /** Kafka's defaults that can be set too, although they have no effect. */
    private static final Map<String, String> TOLERATED = Map.of("share.isolation.level", "read_uncommitted");

    private FixedSettings() {}

    static Map<String, String> ofNode(KafkaContext gateway) {
        NodeConfig config = gateway.config();
        int replicas = gateway.settings().defaultReplicas();
        int messageBytesMax = gateway.settings().messageBytesMax(TopicConfig.getDefaultInstance());
        Map<String, String> all = new TreeMap<>();
        all.put("auto.create.topics.enable", Boolean.toString(config.kafkaCreatesTopics()));
        all.put("broker.id", Integer.toString(config.nodeId()));
        all.put("broker.rack", config.rack());
        all.put("default.replication.factor", Integer.toString(replicas));
        all.put("delete.topic.enable", "true");
        all.put("log.cleanup.policy", KafkaSetting.DELETE);
        all.put("log.message.timestamp.type", "CreateTime");
        all.put("log.retention.bytes", "-1");
        all.put("log.retention.ms", "-1");
        all.put("message.max.bytes", Integer.toString(messageBytesMax));
        all.put("min.insync.replicas", Integer.toString(replicas / 2 + 1));
        all.put("node.id", Integer.toString(config.nodeId()));
        all.put("num.partitions", Integer.toString(config.kafkaPartitions()));
        return all;
    }

    /**
     * Refuses each change that would have an effect in Kafka, and has none here.
     *
     * @param instead says how to get the effect
     */
    static void check(Map<String, String> settings, Iterable<AlterableConfig> changes, String instead) {
        for (AlterableConfig one : changes) {
            if (one.configOperation() == KafkaConfigs.TO_DEFAULT) {
                continue;
            }
            String only = settings.get(one.name());
            if (only == null) {
                throw Refusal.invalid("leave out '" + one.name() + "': there is no such setting here. " + instead);
            }
            boolean isAccepted = only.equals(one.value())
                    || TOLERATED.getOrDefault(one.name(), only).equals(one.value());
            if (one.configOperation() != KafkaConfigs.SET || !isAccepted) {
                throw Refusal.invalid("set '" + one.name() + "' to '" + only + "', its only value. " + instead);
            }
        }
    }
}
