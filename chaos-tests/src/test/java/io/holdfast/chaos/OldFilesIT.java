package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.internal.v1.FilesState;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.ReadTicksRequest;
import io.holdfast.internal.v1.ReadTicksResponse;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that start on old snapshots of their volumes. */
@Tag("both-engines")
class OldFilesIT {
    private static final String TOPIC = "orders";

    private EmbeddedCluster cluster;
    private NodeChannels channels;
    private List<NodeRow> first;
    private long records;

    @BeforeEach
    void start() throws IOException {
        cluster = EmbeddedCluster.start(3, List.of());
        channels = new NodeChannels(null, cluster.state(1)::clusterId);
        await("all nodes", PATIENCE, () -> cluster.state(1).image().nodes().size() == 3);
        first = rows();
        try (HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, 1, 3);
        }
        write();
    }

    @AfterEach
    void stop() {
        channels.close();
        cluster.close();
    }

    @Test
    void shouldNotVoteWithOldFilesAndRejoinWhenTheOthersHaveAMajority() {
        FolderImage snapshot = snapshot(3);
        write();
        cluster.kill(1, 2, 3);
        snapshot.restore();

        cluster.start(3); // no node can tell it yet
        cluster.start(1);
        await("node 3 to wait", PATIENCE, () -> ask(3).getState() == FilesState.FILES_STATE_OLD);
        assertThat(ask(1).getMetadataLeaderNode()).isZero();
        cluster.start(2);

        await("node 3 to be a new member", PATIENCE, () -> !incarnations().equals(firstIncarnations()));
        assertAllHaveTheRecords();
        assertThat(incarnations().subList(0, 2)).isEqualTo(firstIncarnations().subList(0, 2));
        assertThat(cluster.dataDirectory(3)).isDirectoryContaining("glob:**/set-aside-*");
        cluster.passed();
    }

    @Test
    void shouldKeepTheFilesAfterKillsAndAfterARestoreOfAllVolumes() {
        cluster.kill(1, 2, 3);
        cluster.startKilled();
        assertAllHaveTheRecords();

        List<FolderImage> snapshots = List.of(snapshot(1), snapshot(2), snapshot(3));
        cluster.kill(1, 2, 3);
        snapshots.forEach(FolderImage::restore);
        cluster.start(2);
        CompletableFuture<Void> oldest =
                CompletableFuture.runAsync(() -> cluster.start(1), task -> new Thread(task).start());
        await("node 1 to wait", PATIENCE, () -> ask(1).getState() == FilesState.FILES_STATE_OLD);
        cluster.start(3);
        oldest.join();

        write();
        assertAllHaveTheRecords();
        assertThat(incarnations()).isEqualTo(firstIncarnations());
        cluster.passed();
    }

    private void write() {
        try (HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(TOPIC, null, "order".getBytes(UTF_8)))
                    .join();
        }
        records++;
    }

    /** Returns when the other nodes know that this one has run on. */
    private FolderImage snapshot(int node) {
        FolderImage snapshot = new FolderImage(cluster.dataDirectory(node), "snapshot");
        cluster.kill(node);
        snapshot.take();
        cluster.start(node);
        await("node " + node + " to answer", PATIENCE, () -> ask(node).hasTicks());
        long tick = ask(node).getTicks().getOwn().getTick();
        await(
                "a later tick",
                PATIENCE,
                () -> first.stream()
                        .filter(other -> other.getNodeId() != node)
                        .allMatch(other -> ask(other.getNodeId()).getTicks().getOthersList().stream()
                                .anyMatch(known -> known.getNodeId() == node && known.getTick() > tick)));
        return snapshot;
    }

    /** Empty if the node does not answer. */
    private ReadTicksResponse ask(int node) {
        try {
            return channels.node(first.get(node - 1).getNodeAddress(), PATIENCE.toMillis())
                    .readTicks(ReadTicksRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            return ReadTicksResponse.getDefaultInstance();
        }
    }

    private List<String> firstIncarnations() {
        return first.stream().map(NodeRow::getIncarnation).toList();
    }

    private List<String> incarnations() {
        return rows().stream().map(NodeRow::getIncarnation).toList();
    }

    private List<NodeRow> rows() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(cluster.state(1).image().nodes()::get)
                .toList();
    }

    private void assertAllHaveTheRecords() {
        try (HoldfastClient client = cluster.connect()) {
            for (int node = 1; node <= 3; node++) {
                cluster.awaitReady(node);
                cluster.awaitCaughtUp(client, node, TOPIC, List.of(records), PATIENCE);
            }
        }
    }
}
