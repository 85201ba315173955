package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.ClusterEvent;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.QueueWorker;
import io.holdfast.client.RecoveryAdmin;
import io.holdfast.client.RecoveryPlan;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Killed nodes start with damaged journals or segments. No checkpoint has the last records. */
@Tag("both-engines")
class DamagedReplicasIT {
    private static final List<String> SETTINGS =
            List.of("raft.checkpoint-interval=1h", "partitions.hibernate-after=1h", "storage.segment-size=64KiB");
    private static final int BYTES = 200;

    private EmbeddedCluster cluster;
    private HoldfastClient client;

    private void start(int nodes) throws IOException {
        cluster = EmbeddedCluster.startWith(nodes, SETTINGS);
        client = cluster.connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** Restarts a single node until a checkpoint has all records of the topic. A stop of the shared engine writes none. */
    private void checkpoint(AcknowledgedRecords records) throws Exception {
        GroupId group = GroupId.ofPartition(client.topics().get(records.topic).id(), 0);
        Path data = cluster.dataDirectory(1);
        cluster.stop(1);
        for (long waitMs = 1000; checkpointedOffset(data, group) < records.values.size(); waitMs *= 2) {
            cluster.restartWith(1, "raft.checkpoint-interval=100ms");
            Thread.sleep(waitMs);
            cluster.stop(1);
        }
        cluster.start(1);
    }

    private static long checkpointedOffset(Path data, GroupId group) throws IOException {
        byte[] checkpoint = NodeFiles.checkpoint(data, group);
        return checkpoint == null
                ? 0
                : PartitionCheckpoint.parseFrom(checkpoint).getNextOffset();
    }

    private AcknowledgedRecords topic(String name, int... nodes) {
        AcknowledgedRecords records = new AcknowledgedRecords(client, name, nodes.length);
        records.publish(client, 20, BYTES);
        records.awaitOn(cluster, client, nodes);
        return records;
    }

    private Path flip(int node, AcknowledgedRecords records, long offset) throws IOException {
        return NodeFiles.flipInJournal(cluster.dataDirectory(node), records.values.get(offset));
    }

    private Path journalWith(int node, String value) throws IOException {
        return NodeFiles.journalWith(cluster.dataDirectory(node), value);
    }

    private ReplicaDescription awaitDamaged(int node, AcknowledgedRecords records) {
        ReplicaDescription[] found = new ReplicaDescription[1];
        RunningCluster.await("damage on node " + node, PATIENCE, () -> {
            found[0] = cluster.replicas(client, node, records.topic).get(0);
            return found[0] != null && found[0].role() == ReplicaRole.DAMAGED;
        });
        return found[0];
    }

    private void checkWhole(AcknowledgedRecords records, long next) {
        assertThat(records.publish(client, 1, BYTES)).isEqualTo(next);
        records.awaitOn(cluster, client, 1, 2, 3);
        for (int node = 1; node <= 3; node++) {
            assertThat(records.missing(client, cluster.address(node))).isEmpty();
        }
    }

    private void recover(RecoveryPlan plan) {
        RecoveryAdmin admin = client.cluster().recovery();
        assertThat(plan.obstacles()).isEmpty();
        admin.start(plan);
        RunningCluster.await("the recovery", PATIENCE, () -> admin.status().partitionsLeft() == 0);
    }

    private RecoveryPlan awaitPlan() {
        RecoveryAdmin admin = client.cluster().recovery();
        RunningCluster.await(
                "a plan",
                PATIENCE,
                () -> !admin.plan(List.of(), 0, false).partitions().isEmpty());
        return admin.plan(List.of(), 0, false);
    }

    @Test
    void shouldMendLogsOfWhichEachEntryHasAnIntactCopy() throws Exception {
        start(3);
        AcknowledgedRecords untouched = topic("untouched", 1, 2, 3);
        AcknowledgedRecords thrice = topic("thrice", 1, 2, 3);
        AcknowledgedRecords lagging = topic("lagging", 1, 2, 3);
        cluster.kill(3);
        lagging.publish(client, 1, 200_000);
        lagging.publish(client, 10, BYTES);
        lagging.awaitOn(cluster, client, 1, 2);
        cluster.kill(1, 2);
        for (int node = 1; node <= 3; node++) {
            flip(node, thrice, 5 * node);
        }
        flip(1, lagging, 22);
        flip(1, lagging, 28);
        flip(2, lagging, 25);

        cluster.startKilled();

        checkWhole(untouched, 20);
        checkWhole(thrice, 20);
        checkWhole(lagging, 31);
        assertThat(client.cluster().events(0, Duration.ZERO))
                .extracting(ClusterEvent::text)
                .noneMatch(text -> text.contains("untouched/0") && text.contains("damaged"));
        cluster.passed();
    }

    @Test
    void shouldContinueFromTheOnlyIntactReplicaWithoutAGap() throws Exception {
        start(3);
        AcknowledgedRecords records = topic("twice", 1, 2, 3);
        records.publish(client, 1, 200_000);
        records.awaitOn(cluster, client, 1, 2, 3);
        cluster.kill(1, 2, 3);
        for (int node = 1; node <= 2; node++) {
            Files.delete(NodeFiles.segmentWith(cluster.dataDirectory(node), records.values.get(20L)));
        }

        cluster.startKilled();

        assertThat(records.publish(client, 1, BYTES)).isEqualTo(21);
        assertThat(client.cluster().events(0, Duration.ZERO))
                .extracting(ClusterEvent::text)
                .as("a write waits for a second copy")
                .anyMatch(text -> text.contains("twice/0") && text.contains("only 1 of 3 replicas"));
        checkWhole(records, 22);
        cluster.passed();
    }

    @Test
    void shouldLeaveItToTheOperatorIfARecordHasNoIntactCopy() throws Exception {
        start(3);
        AcknowledgedRecords records = topic("lagging", 1, 2, 3);
        cluster.kill(3);
        records.publish(client, 10, BYTES);
        records.awaitOn(cluster, client, 1, 2);
        cluster.kill(1, 2);
        flip(1, records, 25);
        flip(2, records, 25);
        Path file = journalWith(2, records.values.get(24L));
        Files.delete(file.resolveSibling("flushed"));

        cluster.startKilled();

        assertThat(awaitDamaged(2, records).damage()).contains("flushed is missing");
        awaitDamaged(1, records);
        RecoveryPlan plan = awaitPlan();
        assertThat(plan.partitions()).singleElement().satisfies(one -> {
            assertThat(one.survivor()).isIn(1, 2);
            assertThat(one.endOffset()).isEqualTo(25);
        });
        recover(plan);
        records.values.tailMap(25L).clear();
        checkWhole(records, plan.partitions().get(0).nextOffset());
        cluster.passed();
    }

    @Test
    void shouldRepairASingleNodeWithoutUsingAnOffsetAgain() throws Exception {
        start(1);
        AcknowledgedRecords untouched = topic("untouched", 1);
        AcknowledgedRecords records = topic("alone", 1);
        records.publish(client, 1, 200_000);
        records.publish(client, 9, BYTES);
        cluster.kill(1);
        Path file = flip(1, records, 25);
        cluster.startKilled();
        awaitDamaged(1, records);
        cluster.kill(1);
        cluster.startKilled();

        RecoveryPlan plan = awaitPlan();
        recover(plan);

        assertThat(plan.warnings()).anyMatch(text -> text.contains(file.toString()));
        assertThat(plan.partitions())
                .singleElement()
                .extracting(RecoveryPlan.Partition::endOffset)
                .isEqualTo(25L);
        assertThat(records.publish(client, 1, BYTES)).isEqualTo(1_000_000_025L);
        assertThat(records.missing(client, cluster.address(1))).containsExactly(25L, 26L, 27L, 28L, 29L);
        assertThat(untouched.publish(client, 1, BYTES)).isEqualTo(20);
        cluster.kill(1);
        cluster.startKilled();
        assertThat(records.publish(client, 1, BYTES)).isEqualTo(1_000_000_026L);
        assertThat(cluster.replicas(client, 1, "alone").get(0).damage()).isEmpty();
        cluster.passed();
    }

    @Test
    void shouldNoticeThatTheWholeJournalWasDeleted() throws Exception {
        start(1);
        AcknowledgedRecords records = topic("alone", 1);
        checkpoint(records);
        records.publish(client, 10, BYTES);
        Path journal = journalWith(1, records.values.get(29L)).getParent();
        Path commits = cluster.dataDirectory(1).resolve("commits");
        long written = commits.toFile().lastModified();
        RunningCluster.await("the file of commits", PATIENCE, () -> {
            records.publish(client, 1, BYTES);
            return commits.toFile().lastModified() != written;
        });
        cluster.kill(1);
        LocalCluster.deleteTree(journal);
        try (Stream<Path> files = Files.walk(cluster.dataDirectory(1))) {
            for (Path marker :
                    files.filter(one -> one.endsWith("needs-journal")).toList()) {
                Files.delete(marker);
            }
        }

        cluster.startKilled();

        awaitDamaged(1, records);
        recover(awaitPlan());
        assertThat(records.publish(client, 1, BYTES)).isEqualTo(1_000_000_020L);
        cluster.passed();
    }

    @Test
    void shouldDropOnlyTheDamagedRecordsOfASingleNodesSegments() throws Exception {
        start(1);
        AcknowledgedRecords hidden = new AcknowledgedRecords(client, "hidden", 1);
        AcknowledgedRecords stopped = new AcknowledgedRecords(client, "stopped", 1);
        hidden.publish(client, 30, 10_000);
        stopped.publish(client, 30, 10_000);
        QueueSettings group = QueueSettings.builder("hidden", "workers").build();
        try (QueueConsumer consumer = client.newQueueConsumer(group)) {
            assertThat(consumer.poll(PATIENCE)).isNotNull(); // the group has now reached the first records
        }
        checkpoint(hidden);
        checkpoint(stopped);
        stopped.publish(client, 2, BYTES);
        stopped.publish(client, 1, 200_000);
        stopped.publish(client, 2, BYTES);
        cluster.kill(1);
        Path data = cluster.dataDirectory(1);
        NodeFiles.flip(NodeFiles.segmentWith(data, hidden.values.get(0L)), hidden.values.get(0L));
        NodeFiles.flip(NodeFiles.segmentWith(data, hidden.values.get(17L)), hidden.values.get(17L));
        Files.delete(NodeFiles.segmentWith(data, stopped.values.get(12L)));
        Files.delete(NodeFiles.segmentWith(data, stopped.values.get(32L)));
        cluster.startKilled();
        client.cluster().startScrub(cluster.address(1));
        RecoveryAdmin admin = client.cluster().recovery();
        RunningCluster.await(
                "a plan for both", PATIENCE, () -> awaitPlan().partitions().size() == 2);

        recover(awaitPlan());

        List<RecoveryAdmin.Dropped> dropped = admin.dropped();
        for (AcknowledgedRecords records : List.of(hidden, stopped)) {
            assertThat(records.publish(client, 1, BYTES)).isGreaterThan(1_000_000_000);
            assertThat(records.missing(client, cluster.address(1)))
                    .containsExactlyElementsOf(dropped.stream()
                            .filter(range -> range.topic().equals(records.topic))
                            .flatMap(range -> LongStream.range(range.fromOffset(), range.untilOffset())
                                    .boxed())
                            .toList());
        }
        assertThat(hidden.missing(client, cluster.address(1))).containsExactly(0L, 17L);
        assertThat(stopped.missing(client, cluster.address(1)))
                .contains(12L, 32L, 34L)
                .doesNotContain(0L, 20L, 30L, 31L);
        Set<Long> worked = ConcurrentHashMap.newKeySet();
        try (QueueWorker worker = client.newQueueWorker(group, 1, record -> worked.add(record.offset()))) {
            RunningCluster.await("the other records", PATIENCE, () -> worked.size() == 29 || worker.failure() != null);
            assertThat(worker.failure()).isNull();
        }
        assertThat(admin.plan(List.of(), 0, false).partitions()).isEmpty();
        assertThat(data.resolve("damaged")).isNotEmptyDirectory();
        cluster.passed();
    }
}
