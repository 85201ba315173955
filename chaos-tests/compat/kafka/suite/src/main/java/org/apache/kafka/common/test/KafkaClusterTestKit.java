package org.apache.kafka.common.test;

import io.holdfast.suites.HoldfastInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import kafka.server.BrokerServer;
import org.apache.kafka.common.test.api.ClusterConfig;

/**
 * Takes the place of Kafka's class with this name. The {@code EmbeddedKafkaCluster} of Connect's tests starts its brokers with it, and so
 * gets nodes of Holdfast. Not thread-safe.
 */
public final class KafkaClusterTestKit implements AutoCloseable {
    private final HoldfastInstance cluster;

    private KafkaClusterTestKit(HoldfastInstance cluster) {
        this.cluster = cluster;
    }

    public MockFaultHandler nonFatalFaultHandler() {
        return new MockFaultHandler("unused");
    }

    public void format() {
        // A node prepares its folder when it starts.
    }

    public void startup() {
        cluster.start();
    }

    public void waitForReadyBrokers() {
        cluster.waitForReadyBrokers();
    }

    public String bootstrapServers() {
        return cluster.bootstrapServers();
    }

    public Map<Integer, BrokerServer> brokers() {
        Map<Integer, BrokerServer> brokers = new TreeMap<>();
        cluster.brokers().keySet().forEach(id -> brokers.put(id, new BrokerServer(cluster, id)));
        return brokers;
    }

    @Override
    public void close() {
        cluster.stop();
    }

    /** Collects the settings that a test wants for its brokers. */
    public static final class Builder {
        private final int brokers;
        private final Map<String, String> settings = new HashMap<>();

        public Builder(TestKitNodes nodes) {
            brokers = nodes.brokerNodes().size();
        }

        public Builder setConfigProp(String key, Object value) {
            settings.put(key, value.toString());
            return this;
        }

        public KafkaClusterTestKit build() {
            return new KafkaClusterTestKit(new HoldfastInstance(ClusterConfig.defaultBuilder()
                    .setBrokers(brokers)
                    .setServerProperties(settings)
                    .build()));
        }
    }
}
