package io.holdfast.suites;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.apache.kafka.test.TestUtils;

/** What Kafka's tests see of a cluster of Holdfast. */
public final class HoldfastInstance implements ClusterInstance {
    private static final long PATIENCE_MS = 60_000;

    private static final String LEASE_MS = "group.share.record.lock.duration.ms";
    private static final String SHARE_STATE_PARTITIONS = "share.coordinator.state.topic.num.partitions";

    private final ClusterConfig config;
    private final ClusterNeeds needs;
    private final Set<Integer> stopped = new HashSet<>();
    private HoldfastCluster cluster;
    private boolean over;

    public HoldfastInstance(ClusterConfig config) {
        this.config = config;
        needs = ClusterNeeds.of(config);
    }

    @Override
    public void start() {
        if (cluster == null) {
            cluster = SharedClusters.take(needs);
            if (config.serverProperties().containsKey(SHARE_STATE_PARTITIONS)) {
                pretendToStoreShareGroups();
            }
        }
    }

    /** Tests of share consumers end with a look at the topic in which Kafka stores share groups: it must have some records. */
    private void pretendToStoreShareGroups() {
        int partitions = Integer.parseInt(config.serverProperties().get(SHARE_STATE_PARTITIONS));
        short replicas = (short) Math.min(needs.nodes(), 3); // some tests stop a node
        try (Admin admin = admin();
                Producer<byte[], byte[]> producer = producer()) {
            admin.createTopics(List.of(new NewTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME, partitions, replicas)))
                    .all()
                    .get();
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 0, null, new byte[0]))
                        .get();
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void stop() {
        over = true;
        if (cluster != null) {
            startStopped();
            SharedClusters.giveBack(needs, cluster);
            cluster = null;
        }
    }

    @Override
    public boolean started() {
        return cluster != null || over;
    }

    @Override
    public boolean stopped() {
        return over;
    }

    @Override
    public <K, V> ShareConsumer<K, V> shareConsumer(
            Map<String, Object> settings, Deserializer<K> keys, Deserializer<V> values) {
        String leaseMs = config.serverProperties().get(LEASE_MS);
        if (leaseMs != null && settings.get("group.id") instanceof String group) {
            running().setLease(group, leaseMs);
        }
        return ClusterInstance.super.shareConsumer(settings, keys, values);
    }

    private HoldfastCluster running() {
        if (cluster == null) {
            throw new IllegalStateException("the cluster does not run");
        }
        return cluster;
    }

    @Override
    public void shutdownBroker(int id) {
        if (stopped.add(BrokerViews.node(id))) {
            running().stopNode(BrokerViews.node(id));
        }
    }

    @Override
    public void startBroker(int id) {
        running().startNode(BrokerViews.node(id));
        stopped.remove(BrokerViews.node(id));
    }

    public void startStopped() {
        List.copyOf(stopped).forEach(this::startBroker);
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        return BrokerViews.of(needs.nodes(), stopped, this);
    }

    @Override
    public String bootstrapServers() {
        return String.join(",", running().addresses());
    }

    @Override
    public void ensureConsistentMetadata() {
        // A node refreshes its metadata before it says that something does not exist.
    }

    @Override
    public String clusterId() {
        try (Admin admin = admin()) {
            return admin.describeCluster().clusterId().get();
        } catch (Exception e) {
            throw new IllegalStateException("the cluster does not tell its id", e);
        }
    }

    @Override
    public void waitForReadyBrokers() {
        running();
    }

    /** Waits until the topic has this number of partitions; 0 if it should not exist. All nodes then know it. */
    @Override
    public void waitTopicCreation(String topic, int partitions) throws InterruptedException {
        try (Admin admin = admin()) {
            TestUtils.waitForCondition(
                    () -> BrokerViews.partitions(admin, topic) == partitions,
                    PATIENCE_MS,
                    topic + " does not have " + partitions + " partitions");
        }
    }

    @Override
    public void waitTopicDeletion(String topic) throws InterruptedException {
        waitTopicCreation(topic, 0);
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public Type type() {
        return Type.KRAFT;
    }

    @Override
    public ListenerName clientListener() {
        return config.brokerListenerName();
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        return Optional.empty();
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        return Optional.empty();
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        throw new InsideOfKafka("controllers");
    }

    @Override
    public Set<Integer> controllerIds() {
        throw new InsideOfKafka("controllerIds");
    }

    @Override
    public String bootstrapControllers() {
        throw new InsideOfKafka("bootstrapControllers");
    }

    @Override
    public ListenerName controllerListenerName() {
        throw new InsideOfKafka("controllerListenerName");
    }
}
