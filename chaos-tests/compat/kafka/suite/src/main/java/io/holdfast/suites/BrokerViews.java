package io.holdfast.suites;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.MetadataCache;

/**
 * Objects that answer for Kafka's brokers what clients can find out. Everything else fails with {@link InsideOfKafka}.
 *
 * <p>The ids of nodes start with 1. Kafka's tests name the first broker 0.
 */
final class BrokerViews {
    private BrokerViews() {}

    /** The id of the node that a test means. */
    static int node(int broker) {
        return Math.max(1, broker);
    }

    static Map<Integer, KafkaBroker> of(int nodes, Set<Integer> stopped, ClusterInstance cluster) {
        Map<Integer, KafkaBroker> brokers = new TreeMap<>() {
            private static final long serialVersionUID = 1;

            @Override
            public KafkaBroker get(Object id) {
                return super.get(node((Integer) id));
            }
        };
        for (int id = 1; id <= nodes; id++) {
            int own = id;
            brokers.put(id, view(KafkaBroker.class, (proxy, method, arguments) -> switch (method.getName()) {
                case "isShutdown" -> stopped.contains(own);
                case "awaitShutdown" -> null;
                case "shutdown" -> run(() -> cluster.shutdownBroker(own));
                case "startup" -> run(() -> cluster.startBroker(own));
                case "config" -> config(own, address(cluster, own));
                case "boundPort" -> Utils.getPort(address(cluster, own));
                case "metadataCache" -> metadata(cluster);
                default -> throw new InsideOfKafka(method.toString());
            }));
        }
        return brokers;
    }

    private static Object run(Runnable action) {
        action.run();
        return null;
    }

    private static String address(ClusterInstance cluster, int node) {
        return cluster.bootstrapServers().split(",")[node - 1];
    }

    /** Tests look up the addresses of brokers in their settings. */
    private static KafkaConfig config(int node, String address) {
        return new KafkaConfig(
                Map.of(
                        "node.id",
                        node,
                        "process.roles",
                        "broker",
                        "controller.listener.names",
                        "CONTROLLER",
                        "controller.quorum.bootstrap.servers",
                        address,
                        "listeners",
                        "PLAINTEXT://" + address),
                false);
    }

    private static MetadataCache metadata(ClusterInstance cluster) {
        return view(MetadataCache.class, (proxy, method, arguments) -> {
            try (Admin admin = cluster.admin()) {
                return switch (method.getName()) {
                    case "getAliveBrokerNodes" ->
                        List.copyOf(admin.describeCluster().nodes().get());
                    case "contains" -> arguments[0] instanceof String topic && partitions(admin, topic) > 0;
                    default -> throw new InsideOfKafka(method.toString());
                };
            }
        });
    }

    private static <T> T view(Class<T> type, InvocationHandler answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }

    /** The number of partitions of a topic; 0 if it does not exist. */
    static int partitions(Admin admin, String topic) {
        try {
            return admin.describeTopics(Set.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .partitions()
                    .size();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return 0;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
