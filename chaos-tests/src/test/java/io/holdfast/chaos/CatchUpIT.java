package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.Settlement;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.GetTopicResponse;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas that return with little or no data to an idle cluster. */
class CatchUpIT extends FreshTopic {
    private static final int PARTITIONS = 2;
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    /** Checkpoints and purges all the time, and next to nothing kept in the Raft log. */
    private static final List<String> FEW_ENTRIES = List.of(
            "partitions.journal-size: 64KiB",
            "raft:",
            "  checkpoint-entries: 20",
            "  log-segment-size: 2KiB",
            "  log-entries-kept: 5");

    @BeforeAll
    static void start() throws Exception {
        share(FEW_ENTRIES);
    }

    @Test
    void shouldCatchUpOnAnIdleClusterAfterTheLogWasPurged() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        produce(0, 300);
        awaitAllOn(2);
        cluster.node(2).kill();
        produce(300, 600);

        cluster.restart(2);

        List<Long> ends = ends();
        cluster.awaitCaughtUp(client, 2, TOPIC, ends, PATIENCE);
        assertSameEverywhere(ends);
        assertThat(Files.exists(cluster.node(2)
                        .dataDirectory()
                        .resolve("partitions/" + client.topics().get(TOPIC).id() + "-0/log-0")))
                .as("still has its first log folder: it did not copy a checkpoint, so the log was not purged")
                .isFalse();
    }

    /** It died when it had taken over a copied checkpoint, and before Ratis had let go of the log from before. */
    @Test
    @OnlyOnRatis
    void shouldCatchUpWhenItsRaftLogEndsBeforeItsCheckpoint() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        produce(0, 300);
        awaitAllOn(2);
        cluster.node(2).kill();
        Path raft = cluster.node(2).dataDirectory().resolve("raft");
        Map<Path, byte[]> before = logFiles(raft);
        assertThat(before).isNotEmpty();
        cluster.restart(2);
        produce(300, 600);
        cluster.awaitCaughtUp(client, 2, TOPIC, ends(), PATIENCE);
        cluster.node(2).kill();
        for (Path file : logFiles(raft).keySet()) {
            Files.delete(file);
        }
        for (Map.Entry<Path, byte[]> file : before.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }

        cluster.restart(2);

        produce(600, 700);
        List<Long> ends = ends();
        cluster.awaitCaughtUp(client, 2, TOPIC, ends, PATIENCE);
        assertSameEverywhere(ends);
    }

    /** The files of the journal. */
    private static Map<Path, byte[]> logFiles(Path raft) throws IOException {
        Map<Path, byte[]> files = new HashMap<>();
        try (var all = Files.walk(raft.resolve("journal"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readAllBytes(file));
            }
        }
        return files;
    }

    @Test
    @OnlyOnRatis
    void shouldCopyTheReplicasThatNeedADamagedJournal() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        produce(0, 100);
        awaitAllOn(2);
        cluster.node(2).kill();
        Path raft = cluster.node(2).dataDirectory().resolve("raft");
        for (Path file : logFiles(raft).keySet()) {
            Files.writeString(file, Files.readString(file, ISO_8859_1).replace("xxxx", "xyxx"), ISO_8859_1);
        }

        cluster.restart(2);

        assertThat(cluster.metric(2, "holdfast_journal_damaged_files")).isPositive();
        produce(100, 150);
        List<Long> ends = ends();
        assertThat(ends.stream().mapToLong(end -> end).sum()).isEqualTo(150);
        cluster.awaitCaughtUp(client, 2, TOPIC, ends, PATIENCE);
        assertSameEverywhere(ends);
    }

    @Test
    @Tag("slow")
    void shouldRejoinWithAnEmptyDirectoryAndCountInAMajorityAgain() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        produce(0, 500);
        List<Long> ends = ends();
        // Once each: every node must be able to come back, the one that formed the cluster too.
        for (int wiped = 1; wiped <= 3; wiped++) {
            cluster.node(wiped).kill();
            LocalCluster.deleteTree(cluster.node(wiped).dataDirectory());

            cluster.restart(wiped);

            cluster.awaitCaughtUp(client, wiped, TOPIC, ends, PATIENCE);
        }
        assertSameEverywhere(ends);
        // Two of those who had lost everything are a majority now: they must be able to carry on alone.
        cluster.node(1).kill();
        produce(500, 600);
        assertThat(ends().stream().mapToLong(l -> l).sum()).isEqualTo(600);
    }

    @Test
    void shouldNotLetAWipedNodeVoteAgainstWhatItHasForgotten() throws Exception {
        client.topics().create(TOPIC, 1, 3);
        cluster.node(3).kill(); // has nothing of what follows
        List<RecordPosition> acknowledged = produce(0, 200); // on the disks of 1 and 2
        cluster.node(1).kill();
        cluster.node(2).kill();
        LocalCluster.deleteTree(cluster.node(2).dataDirectory());

        // Nodes 2 and 3 would be a majority without a single acknowledged record, if 2 still counted as itself.
        cluster.node(2).start();
        cluster.node(3).start();
        Thread.sleep(8_000); // many election timeouts: time enough to do the wrong thing
        assertThat(cluster.node(2).isReady())
                .as("the wiped node serves before a voter has added it")
                .isFalse();

        cluster.restart(1);
        cluster.node(2).awaitReady(PATIENCE);
        cluster.node(3).awaitReady(PATIENCE);
        List<Long> ends = ends();
        assertThat(ends).containsExactly((long) acknowledged.size());
        for (int node = 1; node <= 3; node++) {
            cluster.awaitCaughtUp(client, node, TOPIC, ends, PATIENCE);
        }
        assertSameEverywhere(ends);
    }

    @Test
    @OnlyOnRatis
    void shouldRefuseToServeAReplicaWhoseVotesAreGone() throws Exception {
        client.topics().create(TOPIC, 1, 3);
        produce(0, 50);
        awaitAllOn(2);
        cluster.node(2).kill();
        Path raft = cluster.node(2).dataDirectory().resolve("raft");
        try (var groups = Files.list(raft)) {
            groups.filter(group -> cluster.isOfTopic(client, group, TOPIC)).forEach(LocalCluster::deleteTree);
        }

        cluster.restart(2);

        produce(50, 100); // the other two carry on
        List<Long> ends = ends();
        cluster.awaitCaughtUp(client, 2, TOPIC, ends, PATIENCE); // it has joined as a new member
        // Its status shows the damage only until the repair, which can end before the node is ready.
        assertThat(cluster.node(2).logFile()).content().contains("its Raft log and votes are missing");
        assertSameEverywhere(ends);
    }

    @Test
    void shouldFindATopicThatWasCreatedWhileTheNodeWasPaused() throws Exception {
        int leader = cluster.metadataLeader(client);
        int node = 1 + leader % 3;
        TopicServiceGrpc.TopicServiceFutureStub topics = TopicServiceGrpc.newFutureStub(cluster.channel(node));
        topics.listTopics(ListTopicsRequest.getDefaultInstance()).get(120, TimeUnit.SECONDS); // it is connected
        cluster.freeze(node);
        ListenableFuture<GetTopicResponse> asked;
        try {
            // The client may ask the paused node first, and does not repeat a creation with an unknown outcome.
            TopicServiceGrpc.newFutureStub(cluster.channel(leader))
                    .createTopic(CreateTopicRequest.newBuilder().setName(TOPIC).build())
                    .get(120, TimeUnit.SECONDS);
            asked = topics.getTopic(GetTopicRequest.newBuilder().setName(TOPIC).build());
        } finally {
            cluster.goOn(node); // the request is the first that it sees, before any news
        }
        assertThat(asked.get(120, TimeUnit.SECONDS).getTopic().getName()).isEqualTo(TOPIC);
    }

    @Test
    void shouldCopyTheSnapshotOfAQueueGroupWithACheckpoint() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        client.queueGroups().create(TOPIC, "g", QueueGroupConfig.builder().build());
        produce(0, 40);
        awaitAllOn(2);
        int returning = cluster.leaderOf(client, TOPIC, 0);
        cluster.node(returning).kill();
        QueueLeases leases = client.queueLeases(TOPIC, "g", "m");
        for (int leased = 0; leased < 40; ) {
            for (QueueLeases.Leased one : leases.poll(40, PATIENCE, Duration.ofHours(1))) {
                if (leased++ % 2 == 1) {
                    leases.settle(one, Settlement.Outcome.ACCEPT, null, "");
                }
            }
        }
        client.snapshots().create("half", TOPIC, "g");
        produce(40, 340);
        client.queueGroups().seek(TOPIC, "g", List.of(), Position.latest());

        cluster.restart(returning);

        cluster.awaitCaughtUp(client, returning, TOPIC, ends(), PATIENCE);
        TestCluster.await("its leadership", PATIENCE, () -> cluster.leaderOf(client, TOPIC, 0) == returning);
        client.snapshots()
                .createGroup("half", "copy", QueueGroupConfig.builder().build());
        assertThat(client.queueGroups().describe(TOPIC, "copy").partitions().stream()
                        .mapToLong(one -> one.ready())
                        .sum())
                .isEqualTo(320);
    }

    private static List<RecordPosition> produce(int from, int to) {
        List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
        try (Producer producer = client.newProducer()) {
            for (int i = from; i < to; i++) {
                byte[] value = ("record " + i + " " + "x".repeat(500)).getBytes(UTF_8);
                sent.add(producer.send(ProducerRecord.of(TOPIC, ("key " + i).getBytes(UTF_8), value)));
                if (i % 5 == 0) {
                    producer.flush(); // many small Raft entries rather than a few large ones
                }
            }
        }
        return sent.stream().map(CompletableFuture::join).toList();
    }

    /** A majority acknowledges. A busy node may not even have opened its replica by then. */
    private static void awaitAllOn(int node) throws Exception {
        cluster.awaitCaughtUp(client, node, TOPIC, ends(), PATIENCE);
    }

    private static List<Long> ends() {
        return client.topics().offsets(TOPIC, Position.latest());
    }

    private static void assertSameEverywhere(List<Long> ends) {
        for (int p = 0; p < ends.size(); p++) {
            long first = LogChecker.checksum(client, cluster.node(1).address(), TOPIC, p, ends.get(p));
            for (int node = 2; node <= 3; node++) {
                assertThat(LogChecker.checksum(client, cluster.node(node).address(), TOPIC, p, ends.get(p)))
                        .as("partition %s on node %s", p, node)
                        .isEqualTo(first);
            }
        }
    }
}
