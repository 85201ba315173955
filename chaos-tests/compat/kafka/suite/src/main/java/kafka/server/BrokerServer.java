package kafka.server;

import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.metadata.BrokerState;

/** Takes the place of Kafka's broker, so that Connect's tests can stop and start a node of Holdfast. */
public final class BrokerServer {
    private final ClusterInstance cluster;
    private final int id;

    public BrokerServer(ClusterInstance cluster, int id) {
        this.cluster = cluster;
        this.id = id;
    }

    public void startup() {
        cluster.startBroker(id);
    }

    public void shutdown() {
        cluster.shutdownBroker(id);
    }

    public void awaitShutdown() {
        // The node has stopped when shutdown returns.
    }

    public BrokerState brokerState() {
        return cluster.brokers().get(id).isShutdown() ? BrokerState.NOT_RUNNING : BrokerState.RUNNING;
    }
}
