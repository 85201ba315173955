package io.holdfast.chaos;

import static io.holdfast.chaos.CommandLineRun.run;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damage of the metadata, the segments and the state tables on members of a cluster of three. */
class DamagedMemberIT {
    private static final String NEW_ID = "new cluster id: ";

    private final EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of("raft.log-segment-size=16KiB"));
    private final HoldfastClient client = cluster.connect();

    DamagedMemberIT() throws IOException {}

    @BeforeEach
    void fill() {
        client.topics().create("orders", 1, 3);
        send(client, "orders");
        IntStream.rangeClosed(1, 3).forEach(node -> cluster.awaitCaughtUp(client, node, "orders", 0, 1, PATIENCE));
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldCopyDamagedMetadataAndKeepItsPartitions() throws IOException {
        cluster.kill(1);
        NodeFiles.flipInMetadataLog(cluster.dataDirectory(1), "orders");
        assertThat(run(0, "node", "repair", cluster.dataDirectory(1).toString(), "--yes"))
                .contains("log_", "Start the node");
        assertVotesAgain(1);

        cluster.stop(2); // it has a checkpoint
        FileDamage.ZEROED.apply(metadata(2).resolve("current/raft-meta"));
        assertVotesAgain(2);

        cluster.kill(3);
        LocalCluster.deleteTree(metadata(3).resolve("current"));
        assertVotesAgain(3);

        cluster.kill(1);
        assertThat(client.topics().create("later", 1, 1).id()).isPositive();
        assertThat(send(client, "orders")).isEqualTo(1);
        cluster.passed();
    }

    /** The leader meets the damage when it reads an old file of its log for node 3. */
    @Test
    @Tag("slow")
    void shouldReplaceMetadataThatAreDamagedWhileItRuns() throws IOException {
        cluster.kill(3);
        for (int i = 0; i < 300; i++) {
            client.topics().create("topic-" + i + "-".repeat(200), 1, 1);
        }
        cluster.kill(1, 2); // Ratis keeps old files in memory until a restart
        CompletableFuture<Void> first =
                CompletableFuture.runAsync(() -> cluster.start(1), task -> new Thread(task).start());
        cluster.start(2);
        first.join();
        int leader = cluster.metadataLeader(client);
        NodeFiles.flipInMetadataLog(cluster.dataDirectory(leader), "topic-0-");

        cluster.start(3);

        awaitVotesAgain(leader);
        cluster.passed();
    }

    private void assertVotesAgain(int node) {
        cluster.start(node);
        awaitVotesAgain(node);
    }

    private void awaitVotesAgain(int node) {
        Path data = cluster.dataDirectory(node);
        await("a new replica of the metadata", PATIENCE, () -> Files.exists(data.resolve("raft/metadata-discarded")));
        await(
                "three voters",
                PATIENCE,
                () -> client.cluster().describe(cluster.address(node)).nodes().stream()
                        .allMatch(NodeDescription::votesOnMetadata));
        cluster.awaitReady(node);
        assertThat(data.resolve("damaged")).doesNotExist();
    }

    /** Node 3 lacks a topic. With a vote of node 2, it would be the leader. */
    @Test
    void shouldNotVoteWithAShortenedLog() throws IOException {
        cluster.kill(3);
        client.topics().create("missed", 1, 1);
        cluster.kill(2);
        cluster.stop(1);
        FileDamage.EMPTIED.apply(NodeFiles.last(metadata(2).resolve("current"), "log_inprogress_*"));
        FileDamage.REMOVED.apply(metadata(2).resolve("flushed"));

        cluster.startKilled();
        assertThat(client.cluster().describe(cluster.address(3)).metadataLeader())
                .isZero();
        assertThat(cluster.dataDirectory(2).resolve("raft/metadata-discarded")).doesNotExist();

        cluster.start(1);
        await("the topic", PATIENCE, () -> client.topics().partitions("missed").size() == 1);
        cluster.passed();
    }

    @Test
    void shouldKeepAllReplicasIfTheMetadataOfMostNodesAreDamaged() throws IOException {
        cluster.kill(1, 2, 3);
        NodeFiles.flipInMetadataLog(cluster.dataDirectory(1), "orders");
        NodeFiles.flipInMetadataLog(cluster.dataDirectory(2), "orders");

        assertThat(run(0, "node", "recover", cluster.dataDirectory(1).toString()))
                .contains("damaged: ", "topics: 0");
        String id = run(0, "node", "recover", cluster.dataDirectory(3).toString(), "--yes")
                .lines()
                .filter(line -> line.startsWith(NEW_ID))
                .findFirst()
                .orElseThrow()
                .substring(NEW_ID.length());
        run(0, "node", "recover", cluster.dataDirectory(1).toString(), "--adopt", id, "--yes");
        run(0, "node", "recover", cluster.dataDirectory(2).toString(), "--adopt", id, "--yes");
        cluster.startKilled();

        assertThat(send(client, "orders")).isEqualTo(1);
        cluster.passed();
    }

    @Test
    void shouldRejoinWithDamagedStateTables() throws IOException {
        Path data = cluster.dataDirectory(2);
        cluster.kill(2);
        FileDamage.ZEROED.apply(data.resolve("state/flushed"));
        assertThatThrownBy(() -> cluster.start(2)).hasMessageContainingAll("flushed", "holdfast node repair " + data);

        assertThat(run(0, "node", "repair", data.toString())).contains("joins its cluster", "Nothing was changed");
        run(0, "node", "repair", data.toString(), "--yes");
        cluster.start(2);

        cluster.awaitCaughtUp(client, 2, "orders", 0, 1, PATIENCE);
        assertThat(NodeFiles.last(data, "set-aside-*").resolve("partitions")).isNotEmptyDirectory();
        cluster.passed();
    }

    @Test
    void shouldRejoinOnRequestWithoutDamage() throws IOException {
        Path data = cluster.dataDirectory(3);
        cluster.stop(3);

        assertThat(run(0, "node", "repair", data.toString(), "--rejoin")).contains("Nothing was changed");
        assertThat(data.resolve("partitions")).isNotEmptyDirectory();
        run(0, "node", "repair", data.toString(), "--rejoin", "--yes");
        assertThat(data.resolve("partitions")).doesNotExist();
        cluster.start(3);

        cluster.awaitCaughtUp(client, 3, "orders", 0, 1, PATIENCE);
        assertThat(NodeFiles.last(data, "set-aside-*").resolve("partitions")).isNotEmptyDirectory();
        cluster.passed();
    }

    /** A replica writes them again if its Raft log still has their records. Otherwise it is replaced. */
    @Test
    void shouldMendReplicasWhoseSegmentsOrIndexesAreLost() throws IOException {
        Map<String, Long> topics = new TreeMap<>();
        for (FileDamage damage : FileDamage.values()) {
            for (String suffix : List.of("batches", "index")) {
                String topic = damage + "." + suffix;
                topics.put(topic, client.topics().create(topic, 1, 3).id());
                send(client, topic);
                cluster.awaitCaughtUp(client, 2, topic, 0, 1, PATIENCE);
            }
        }
        cluster.stop(2);
        for (Map.Entry<String, Long> topic : topics.entrySet()) {
            List<String> parts = Splitter.on('.').splitToList(topic.getKey());
            Path log =
                    NodeFiles.last(cluster.dataDirectory(2).resolve("partitions/" + topic.getValue() + "-0"), "log-*");
            Path file = NodeFiles.last(log, "*." + parts.get(1));
            FileDamage.valueOf(parts.get(0)).apply(file);
        }

        cluster.start(2);
        await("a scrub without damage", PATIENCE, () -> {
            client.cluster().startScrub(cluster.address(2));
            await(
                    "its end",
                    PATIENCE,
                    () -> !client.cluster().scrubStatus(cluster.address(2)).running());
            return client.cluster().scrubStatus(cluster.address(2)).damaged().isEmpty();
        });
        topics.keySet().forEach(topic -> cluster.awaitCaughtUp(client, 2, topic, 0, 1, PATIENCE));

        cluster.kill(1, 3);
        for (String topic : topics.keySet()) {
            assertThat(run(0, "consume", topic, "--partition", "0", "--any-replica", "-a", cluster.address(2)))
                    .hasLineCount(1);
        }
        cluster.passed();
    }

    private Path metadata(int node) {
        return NodeFiles.metadataFolder(cluster.dataDirectory(node));
    }

    private static long send(HoldfastClient client, String topic) {
        try (Producer producer = client.newProducer()) {
            return producer.send(ProducerRecord.of(topic, new byte[1], new byte[1]))
                    .join()
                    .offset();
        }
    }
}
