package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.copies.LostMajority;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.NodeState;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Settlement;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Partitions on nodes 3 to 5 lose their majority twice. Nodes 1 and 2 keep that of the metadata. Each test continues the one before. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("both-engines")
class PartitionRecoveryIT {
    private static final long SKIP = 1_000_000_000;
    private static final Duration LONG = Duration.ofMinutes(14);

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static Producer producer;
    private static Producer transactional;
    private static KafkaProducer<String, String> kafka;
    private static GroupConsumer consumer;
    private static QueueLeases worker;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(5, List.of(RunningCluster.KAFKA));
        client = HoldfastClient.connect(ClientSettings.builder(cluster.address(1))
                .requestTimeout(PATIENCE)
                .build());
        await(
                "all nodes",
                PATIENCE,
                () -> client.cluster().describe().nodes().stream()
                                .filter(NodeDescription::reachable)
                                .count()
                        == 5);
        List.of(1, 2).forEach(node -> client.cluster().setNodeState(node, NodeState.CORDONED));
        List.of("native", "kafka", "jobs", "ledger", "unused")
                .forEach(topic -> client.topics().create(topic, 1, 3));
        client.queueGroups().create("jobs", "g", QueueGroupConfig.builder().build());
        ProducerSettings patient =
                ProducerSettings.builder().deliveryTimeout(PATIENCE).build();
        producer = client.newProducer(patient);
        transactional = client.newTransactionalProducer(new TransactionSettings("bookkeeper", LONG), patient);
        kafka = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddresses()), new StringSerializer(), new StringSerializer());
        consumer = client.newGroupConsumer(GroupConsumerSettings.builder("readers", "native")
                .pollTimeout(LONG)
                .build());
        worker = client.queueLeases("jobs", "g", "worker");
    }

    @AfterAll
    static void stop() {
        kafka.close(Duration.ZERO);
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldRefuseNodesThatHaveTheirData() {
        assertThat(client.cluster().recovery().plan(List.of(4), 0, false).obstacles())
                .singleElement()
                .asString()
                .contains("node 4", "has its data");
        recover(1, "--lost", "4,5", "--yes");
        assertThatThrownBy(() -> client.cluster().recovery().plan(List.of(9), 0, false))
                .hasMessageContaining("no node 9");
        assertThatThrownBy(() -> client.cluster().recovery().plan(List.of(4), 5, false))
                .hasMessageContaining("skip from");
        assertThatThrownBy(() -> client.cluster().recovery().plan(List.of(4), 0, true))
                .hasMessageContaining("--skip");
    }

    @Test
    @Order(2)
    void shouldContinueFromASurvivorThatLags(@TempDir Path backups) throws Exception {
        useAllClients("kept");
        Transaction undecided = transactional.beginTransaction();
        undecided.send(record("ledger", "undecided")).join();
        List.of("native", "kafka", "jobs", "ledger")
                .forEach(topic -> cluster.awaitCaughtUp(client, 3, topic, 0, 1, PATIENCE));
        awaitEqualReplicas();
        cluster.stop(3);
        useAllClients("lost");
        undecided.commit();
        backUp(0, backups.resolve("old"));
        List.of(4, 5).forEach(cluster::stop);
        cluster.start(3);
        awaitSurvivor(4, 5);

        assertThat(client.cluster().recovery().plan(List.of(4), 0, false).partitions())
                .as("node 5 may return")
                .isEmpty();
        // Only Ratis takes a checkpoint at a stop. On the shared engine, the survivor has not applied its record again.
        boolean isApplied = !"shared".equals(System.getenv("HOLDFAST_PARTITIONS_ENGINE"));
        String end = isApplied ? "0 +2\\S+ +offsets from 1" : "- \\(at most 0\\) +- +offsets from 0";
        assertThat(recover(1, "--lost", "4,5")).containsPattern("native/0 +node 3 +" + end + " +1000000001");
        assertThat(recover(0, "--lost", "4,5", "--plan", "-o", "json"))
                .contains("\"topic\":\"native\",\"partition\":0,\"survivor\":3,\"last_offset\":"
                        + (isApplied ? "0" : "null") + ",\"last_offset_at_most\":0");
        client.cluster().recovery().start(client.cluster().recovery().plan(List.of(4, 5), 0, false));
        cluster.restart(3);
        await(
                "the recovery",
                PATIENCE,
                () -> client.cluster().recovery().status().partitionsLeft() == 0);
        await(
                "node 3",
                PATIENCE,
                () -> client.cluster().describe().nodes().stream()
                                .filter(NodeDescription::reachable)
                                .count()
                        == 3);
        assertThat(recover(0, "--lost", "4,5", "--yes")).containsPattern("bookkeeper +ledger/0 +0");

        useAllClients("new");
        assertThat(records("native")).containsExactly("0 kept", SKIP + 1 + " new");
        assertThat(records("kafka")).containsExactly("0 kept", SKIP + 1 + " new");
        assertThat(send("unused", "first")).isEqualTo(SKIP);
        backUp(0, backups.resolve("new"));
        backUp(0, backups.resolve("new"));
        backUp(1, backups.resolve("old")); // it has the lost records
        CommandLineRun.run(
                1, "backup", "create", backups.resolve("old").toString(), "--any-replica", "-a", cluster.address(1));
        String summary = CommandLineRun.run(
                0, "backup", "create", backups.resolve("new").toString(), "--any-replica", "-a", cluster.address(1));
        assertThat(summary).containsPattern(" \\d{1,3} records").doesNotContainPattern("\\d{4} records");
    }

    private static void backUp(int exitCode, Path folder) {
        CommandLineRun.run(exitCode, "backup", "create", folder.toString(), "-a", cluster.address(1));
    }

    @Test
    @Order(3)
    void shouldFenceTransactionalProducersAndAcceptTheirSuccessors() {
        assertThatThrownBy(() -> commit(transactional, "fenced")).isInstanceOf(HoldfastException.class);
        try (Producer successor = client.newTransactionalProducer("bookkeeper")) {
            commit(successor, "new");
        }
        await("the commit", PATIENCE, () -> records("ledger").equals(List.of(SKIP + 1 + " new")));
    }

    @Test
    @Order(4)
    void shouldRestoreTheCopiesOnNodesThatReturnEmpty() {
        replaceDisks(4, 5);
        await(
                "the empty nodes to be ready",
                PATIENCE,
                () -> ReadinessIT.isReady(cluster, 4) && ReadinessIT.isReady(cluster, 5));

        assertThat(replicasOn(4)).isEqualTo(replicasOn(3));
        assertThat(replicasOn(5)).isEqualTo(replicasOn(3));

        awaitEqualReplicas();

        assertThat(recover(0, "--lost", "4,5")).contains("no partition needs");
    }

    @Test
    @Order(5)
    @Tag("slow")
    void shouldRecoverAgainAfterTheLostNodesHaveReturnedEmpty() throws Exception {
        client.topics().create("single", 1, 1);
        send("single", "lost");
        int first = client.topics().partitions("single").get(0).replicaNodes().get(0);
        int second = first == 3 ? 4 : 3;
        String lost = first + "," + second;
        replaceDisks(first, second);
        awaitSurvivor(first, second);

        assertThat(recover(1, "--lost", lost, "--yes")).containsPattern("single/0 +none .* everything");
        recover(0, "--lost", lost, "--yes", "--accept-empty", "--skip", "5000000000");

        useAllClients("last");
        assertThat(records("kafka")).containsExactly("0 kept", SKIP + 1 + " new", 6 * SKIP + 2 + " last");
        assertThat(send("single", "first")).isEqualTo(5 * SKIP);
    }

    /** Sends the value with each producer, and waits until it has reached the consumer and, through the worker, the dead letters. */
    private static void useAllClients(String value) throws Exception {
        send("native", value);
        send("jobs", value);
        kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>("kafka", value))
                .get();
        await(
                "the consumer to get " + value,
                PATIENCE,
                () -> consumer.poll(Duration.ofMillis(100)).stream()
                        .anyMatch(one -> value(one).equals(value)));
        await("the dead letter " + value, PATIENCE, () -> {
            worker.poll(10, Duration.ofMillis(100), null)
                    .forEach(job -> worker.settle(job, Settlement.Outcome.REJECT, null, "test"));
            return client.deadLetters("jobs", "g").list().stream()
                    .anyMatch(letter -> value(letter.record()).equals(value));
        });
    }

    private static void awaitSurvivor(Integer... lost) {
        await(
                "a plan",
                PATIENCE,
                () -> client.cluster().recovery().plan(List.of(lost), 0, false).partitions().stream()
                        .anyMatch(partition -> partition.survivor() != 0));
    }

    private static Set<String> replicasOn(int node) {
        return client.cluster().describe(cluster.address(node)).replicas().stream()
                .map(replica -> replica.partition().toString())
                .collect(Collectors.toSet());
    }

    private static void replaceDisks(Integer... nodes) {
        List.of(nodes).forEach(cluster::stop);
        LostMajority.startEmpty(cluster, List.of(nodes));
    }

    private static void awaitEqualReplicas() {
        LostMajority.awaitEqualReplicas(cluster, client, List.of(3, 4, 5));
    }

    private static String recover(int exitCode, String... options) {
        return CommandLineRun.run(
                exitCode,
                Stream.concat(Stream.of("cluster", "recover", "-a", cluster.address(1)), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void commit(Producer with, String value) {
        Transaction transaction = with.beginTransaction();
        transaction.send(record("ledger", value));
        transaction.commit();
    }

    private static long send(String topic, String value) {
        return producer.send(record(topic, value)).join().offset();
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8));
    }

    private static String value(ReceivedRecord record) {
        return new String(record.value(), UTF_8);
    }

    private static List<String> records(String topic) {
        List<String> records = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> records.add(record.offset() + " " + value(record)));
        }
        return records;
    }
}
