package io.holdfast.node.gateway.kafka.topic;

import io.holdfast.consensus.Refusal;
import java.util.Map;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/**
 * The settings of groups that Kafka's tools show. They have one value. Tools can set them to this value, as Kafka's instructions for share
 * groups ask for.
 */
final class KafkaGroupSettings {
    static final Map<String, String> ALL = Map.of("share.auto.offset.reset", "earliest");

    private KafkaGroupSettings() {}

    /** Refuses each change that would have an effect in Kafka, and has none here. */
    static void check(Iterable<AlterableConfig> changes) {
        for (AlterableConfig one : changes) {
            String only = ALL.get(one.name());
            if (only == null) {
                throw Refusal.invalid("leave out '" + one.name() + "': groups do not have this setting");
            }
            if (one.configOperation() != KafkaConfigs.SET || !only.equals(one.value())) {
                throw Refusal.invalid("set '" + one.name() + "' to '" + only + "', its only value."
                        + " To start elsewhere, create the queue group with holdfast queue create");
            }
        }
    }
}
