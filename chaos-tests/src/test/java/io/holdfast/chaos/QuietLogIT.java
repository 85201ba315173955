package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.Engine;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReplicaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that run and stop in the normal way log no error and no stack trace. They are processes, with the log settings of production. */
@Tag("both-engines")
class QuietLogIT {
    private static final Pattern ALARMING = Pattern.compile("^\\S+ \\S+ ERROR |^SEVERE|^Exception in thread|^\\s+at ");
    private static final int PARTITIONS = 24;
    private static final List<String> SETTINGS = List.of("partitions.hibernate-after: 300ms");

    @Test
    void shouldLogNoErrorFromStartToStop() throws IOException {
        try (TestCluster cluster = TestCluster.start(1, SETTINGS);
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            for (String topic : List.of("deleted", "kept")) {
                createAndWake(cluster, client, producer, topic);
            }
            client.topics().delete("deleted");

            stopAndCheckLogs(cluster);
        }
    }

    /** Which races it meets depends on timing. {@code RatisHostTest} and {@code LocalReplicasTest} force the known ones. */
    @Test
    @Tag("slow")
    void shouldLogNoErrorIfOneOfThreeStopsWhileClientsWrite() throws IOException {
        try (TestCluster cluster = TestCluster.start(3, SETTINGS);
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            createAndWake(cluster, client, producer, "deleted");
            client.topics().delete("deleted");
            client.topics().create("busy", PARTITIONS, 3);
            int leader = cluster.metadataLeader(client);

            CompletableFuture<Void> waking = write(producer, "busy", PARTITIONS);
            cluster.node(leader).stop(PATIENCE);
            cluster.restart(leader);
            waking.join();
            write(producer, "busy", PARTITIONS).join();

            stopAndCheckLogs(cluster);
        }
    }

    private static void createAndWake(TestCluster cluster, HoldfastClient client, Producer producer, String topic) {
        client.topics().create(topic, 1, cluster.addresses().size());
        write(producer, topic, 1).join();
        if (client.cluster().engine().engine() == Engine.RATIS) { // the shared engine does not hibernate
            RunningCluster.await(
                    "hibernation",
                    PATIENCE,
                    () -> cluster.replicas(client, 1, topic).values().stream()
                            .anyMatch(replica -> replica.role() == ReplicaRole.HIBERNATED));
        }
        write(producer, topic, 1).join();
    }

    private static CompletableFuture<Void> write(Producer producer, String topic, int partitions) {
        return CompletableFuture.allOf(IntStream.range(0, partitions)
                .mapToObj(partition -> producer.send(ProducerRecord.of(topic, partition, null, new byte[1])))
                .toArray(CompletableFuture[]::new));
    }

    private static void stopAndCheckLogs(TestCluster cluster) throws IOException {
        cluster.processes().nodes().parallelStream().forEach(node -> node.stop(PATIENCE));
        for (LocalNode node : cluster.processes().nodes()) {
            assertThat(Files.readAllLines(node.logFile()))
                    .anyMatch(line -> line.endsWith("node " + node.id() + " has stopped"))
                    .filteredOn(ALARMING.asPredicate())
                    .as("errors and stack traces in %s", node.logFile())
                    .isEmpty();
        }
        cluster.passed();
    }
}
