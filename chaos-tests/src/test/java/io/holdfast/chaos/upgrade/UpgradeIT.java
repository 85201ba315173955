package io.holdfast.chaos.upgrade;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.environment.ProcessEnvironment;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Producer;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades a cluster of a released version node by node under load, goes back, upgrades again and raises the feature level. */
@Timeout(1_800) // includes the build of the released version
class UpgradeIT {
    private static final int PARTITIONS = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final ProtocolClients protocols = new ProtocolClients();
    private ReleasedCluster released;
    private ProcessEnvironment environment;
    private LocalCluster cluster;
    private HoldfastClient client;
    private ReleasedClients load;
    private KafkaProducer<String, String> kafka;
    private final List<String> steps = new ArrayList<>();

    static Stream<Arguments> allUpgrades() {
        return IntStream.rangeClosed(FeatureLevel.SERVED, Release.latestLevel())
                .boxed()
                .flatMap(level -> Stream.of(Arguments.of(level, "ratis"), Arguments.of(level, "shared")));
    }

    @Test
    void shouldLoseNothingAndKeepTheWayBackToTheLatestRelease() throws Exception {
        upgradeUnderLoad(Release.build(Release.latestLevel()), "ratis", false);
    }

    @Test
    void shouldLoseNothingAndKeepTheWayBackOnTheSharedEngine() throws Exception {
        upgradeUnderLoad(Release.build(Release.latestLevel()), "shared", false);
    }

    @ParameterizedTest
    @MethodSource("allUpgrades")
    @Tag("slow")
    void shouldLoseNothingAndKeepTheWayBackWithEachReleaseEngineAndProtocol(int level, String engine) throws Exception {
        upgradeUnderLoad(Release.build(level), engine, true);
    }

    /** @param isLong with the clients of all protocols, and with all nodes on the way back. Otherwise only one node goes back */
    private void upgradeUnderLoad(Release release, String engine, boolean isLong) throws Exception {
        released = new ReleasedCluster(folder, release, engine);
        environment = released.environment;
        cluster = released.nodes;
        for (LocalNode node : cluster.nodes()) {
            node.setLauncher(List.of(), ports(node.id(), isLong));
        }
        String addresses = String.join(",", cluster.addresses());
        try {
            cluster.start(PATIENCE);
            client = HoldfastClient.connect(addresses);
            client.topics().create("numbers", PARTITIONS, 3);
            TopicConfig config = client.topics().create("steps", PARTITIONS, 3).config();
            client.topics().update("steps", config); // names each setting, as holdfast apply does
            try (protocols;
                    ReleasedClients clients = new ReleasedClients(release, folder, addresses, "numbers");
                    KafkaProducer<String, String> producer =
                            new KafkaProducer<>(kafkaSettings(), new StringSerializer(), new StringSerializer())) {
                load = clients;
                kafka = producer;
                if (isLong) {
                    protocols.start(release, environment, folder);
                }
                awaitLoad();
                upgradeAndReturn(release, isLong ? cluster.nodes() : List.of(cluster.node(3)));
                release.run(folder.resolve("command"), "permission", "list", "-a", addresses);
                protocols.finishAndCheck();
                released.assertOnEachNode(client, "numbers", load.finish());
                released.assertOnEachNode(client, "steps", steps);
            }
            if (release.level() < FeatureLevel.KNOWN) {
                assertRefusesTheReleasedVersion(release);
            }
        } finally {
            if (client != null) {
                client.close();
            }
            released.close();
        }
    }

    private Map<String, String> ports(int node, boolean ofAllProtocols) {
        Map<String, String> addresses = new TreeMap<>(Map.of("KAFKA", environment.kafkaAddress(node)));
        if (ofAllProtocols) {
            addresses.put("AMQP", environment.amqpAddress(node));
            addresses.put("MQTT", environment.mqttAddress(node));
            addresses.put("NATS", environment.natsAddress(node));
            addresses.put("STOMP", environment.stompAddress(node));
        }
        Map<String, String> ports = new TreeMap<>();
        addresses.forEach((name, address) -> ports.put(
                "HOLDFAST_LISTEN_" + name + "_PORT",
                Integer.toString(HostAndPort.fromString(address).getPort())));
        return ports;
    }

    private void upgradeAndReturn(Release release, List<LocalNode> returning) throws Exception {
        install(NodeArchive.jars(), List.of(cluster.node(1)));
        NewMembers.assertGetRecords(released, 1, "steps");
        install(NodeArchive.jars(), List.of(cluster.node(2), cluster.node(3)));
        assertThat(client.cluster().describe().featureLevel()).isEqualTo(release.level());
        useFeatures("before-the-way-back");
        install(release.classPath(), returning);
        install(NodeArchive.jars(), returning);
        client.cluster().raiseFeatureLevel();

        assertThat(client.cluster().describe().featureLevel()).isEqualTo(FeatureLevel.KNOWN);
        useFeatures("upgraded");
        awaitLoad();
    }

    private static void awaitLevel(LocalNode node) {
        RunningCluster.await(
                "node " + node.id() + " to know the level",
                PATIENCE,
                () -> Files.exists(node.dataDirectory().resolve("format-2-level-" + FeatureLevel.KNOWN)));
    }

    private void useFeatures(String name) throws Exception {
        assertThat(useKafka(name)).contains(1);
        assertThat(client.topics().get(name).config().partitioner()).isEqualTo(Partitioner.KAFKA);
        useTransactions();
    }

    /** Aborts one transaction and commits another, in partitions that the released version has written. */
    private void useTransactions() throws InterruptedException {
        try (Producer producer = client.newTransactionalProducer("upgraded")) {
            try (Transaction aborted = producer.beginTransaction()) {
                sendToEachPartition(aborted, "aborted");
            }
            try (Transaction committed = producer.beginTransaction()) {
                sendToEachPartition(committed, "committed");
                committed.commit();
            }
        }
        steps.addAll(Collections.nCopies(PARTITIONS, "committed"));
        RunningCluster.await(
                "all partitions to know of the commit",
                PATIENCE,
                () -> client.transactions().listActive().isEmpty());
    }

    private static void sendToEachPartition(Transaction transaction, String value) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            transaction
                    .send(io.holdfast.client.ProducerRecord.of("steps", partition, null, value.getBytes(UTF_8)))
                    .join();
        }
    }

    /** Gives one node after the other this version. */
    private void install(String classPath, List<LocalNode> nodes) throws Exception {
        for (LocalNode node : nodes) {
            awaitLoad();
            node.stop(PATIENCE);
            released.start(node, classPath);
            node.awaitReady(PATIENCE);
        }
        awaitLoad();
    }

    private void awaitLoad() throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            String value = "step " + steps.size();
            kafka.send(new ProducerRecord<>("steps", partition, null, value)).get();
            steps.add(value);
        }
        load.awaitAllReceived();
        protocols.awaitProgress();
    }

    /** Returns the leader epoch that a commit has stored. */
    private Optional<Integer> useKafka(String name) throws Exception {
        TopicPartition partition = new TopicPartition("steps", 0);
        try (Admin admin = Admin.create(kafkaSettings())) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 3).configs(Map.of("segment.ms", "60000"))))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(1, Optional.of(1), "")))
                    .all()
                    .get();
            return admin.listConsumerGroupOffsets(name)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(partition)
                    .leaderEpoch();
        }
    }

    private Map<String, Object> kafkaSettings() {
        return Map.of(
                "bootstrap.servers",
                cluster.nodes().stream()
                        .map(node -> environment.kafkaAddress(node.id()))
                        .collect(Collectors.joining(",")));
    }

    private void assertRefusesTheReleasedVersion(Release release) throws Exception {
        LocalNode node = cluster.node(3);
        awaitLevel(node);
        node.kill(); // so that the node has entries of the new level to replay
        released.assertRefusesUnchanged(
                node, release.classPath(), "install a newer version", "are at feature level " + FeatureLevel.KNOWN);

        released.start(node, NodeArchive.jars());
        node.awaitReady(PATIENCE);
        released.assertOnEachNode(client, "steps", steps);
    }
}
