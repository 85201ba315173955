package io.holdfast.suites;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.test.api.ClusterConfig;

/**
 * What Holdfast can do of the settings that a test wants for its cluster. Tests with equal needs share a cluster.
 *
 * @param settings each {@code key=value}, with the keys of holdfast.yaml
 */
record ClusterNeeds(int nodes, List<String> settings) {
    /** Settings of Kafka and of Holdfast with the same meaning. The others have no effect on Holdfast. */
    private static final Map<String, String> KEYS = Map.of(
            "auto.create.topics.enable", "kafka.create-topics",
            "message.max.bytes", "limits.record-size",
            "num.partitions", "kafka.partitions",
            "transaction.max.timeout.ms", "transactions.timeout-max");

    static ClusterNeeds of(ClusterConfig config) {
        List<String> settings = new ArrayList<>();
        config.serverProperties().forEach((key, value) -> {
            String own = KEYS.get(key);
            if (own != null) {
                settings.add(own + "=" + value + (key.endsWith(".ms") ? "ms" : ""));
            }
        });
        settings.sort(null);
        // A topic with a replica on each of two nodes is not possible: Raft needs an odd number.
        int nodes = config.numBrokers() == 2 ? 3 : Math.max(1, config.numBrokers());
        return new ClusterNeeds(nodes, List.copyOf(settings));
    }
}
