package io.holdfast.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.metadata.ClusterFormation.Outcome;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 with an empty directory. Node 2 is a fake. */
class ClusterFormationTest {
    private static final NodeRow SELF =
            NodeRow.newBuilder().setNodeId(1).setRaftAddress("127.0.0.1:2").build();
    private static final Map<Integer, String> ALONE = Map.of(1, "127.0.0.1:1");

    @TempDir
    private Path directory;

    private StateTables tables;
    private NodeIdentity identity;
    private NodeChannels channels;
    private Greetings greetings;
    private Server other;
    private NodeRow otherRow;
    /** What node 2 answers; null while it fails the call. */
    private volatile HelloResponse answer;

    private final AtomicInteger asked = new AtomicInteger();
    private final ExecutorService background = Executors.newSingleThreadExecutor();

    @BeforeEach
    void open() throws IOException {
        tables = StateTables.open(directory.resolve("state"), directory.resolve("native"));
        identity = NodeIdentity.open(tables, SELF);
        other = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new NodeServiceGrpc.NodeServiceImplBase() {
                    @Override
                    public void hello(HelloRequest request, StreamObserver<HelloResponse> to) {
                        HelloResponse now = answer;
                        asked.incrementAndGet();
                        if (now == null) {
                            to.onError(Status.UNAVAILABLE.asException());
                        } else {
                            to.onNext(now);
                            to.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        otherRow = NodeRow.newBuilder()
                .setNodeId(2)
                .setIncarnation("b")
                .setNodeAddress("127.0.0.1:" + other.getPort())
                .build();
        channels = new NodeChannels(null, identity::clusterId);
        greetings = new Greetings(identity);
    }

    @AfterEach
    void close() throws Exception {
        background.shutdownNow();
        assertThat(background.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        other.shutdownNow();
        channels.close();
        tables.close();
    }

    private Formation run(PartitionEngine engine) throws Exception {
        return new ClusterFormation(identity, ALONE, engine, Duration.ZERO, greetings, channels)
                .run()
                .formation();
    }

    private Future<Outcome> start(Map<Integer, String> initialNodes, Duration formAfter) {
        return background.submit(() -> new ClusterFormation(
                        identity, initialNodes, PartitionEngine.PARTITION_ENGINE_RATIS, formAfter, greetings, channels)
                .run());
    }

    private HelloRequest.Builder greeting() {
        return HelloRequest.newBuilder().setNode(otherRow);
    }

    private HelloResponse answerOfMember(NodeRow founder) {
        return HelloResponse.newBuilder()
                .setNode(otherRow)
                .setMetadataLeaderNode(2)
                .setFormation(Formation.newBuilder()
                        .setClusterId("old")
                        .addMembers(founder.toBuilder().setIncarnation("lost")))
                .build();
    }

    private void assertKeepsAsking(Future<Outcome> outcome) throws InterruptedException {
        while (asked.get() < 3 && !outcome.isDone()) {
            Thread.sleep(10);
        }
        assertThat(outcome).isNotDone();
    }

    private static void assertJoins(Future<Outcome> outcome) throws Exception {
        assertThat(outcome.get(2, TimeUnit.MINUTES).formation().getClusterId()).isEqualTo("old");
        assertThat(outcome.get().founder()).isFalse();
    }

    @Test
    void shouldFormNoClusterOfEmptyNodesUnlessACommandAsksAtThatTime() throws Exception {
        greetings.received(greeting().build());
        HelloRequest init =
                HelloRequest.newBuilder().setToNodeId(1).setFormsCluster(true).build();
        greetings.received(init);
        Future<Outcome> outcome = start(
                new TreeMap<>(Map.of(1, "127.0.0.1:1", 2, otherRow.getNodeAddress())),
                ConfigSource.load(null, Map.of(), List.of()).formAfter());
        assertKeepsAsking(outcome);

        answer = HelloResponse.newBuilder().setNode(otherRow).build();
        greetings.received(init.toBuilder().setToNodeId(2).build());
        asked.set(0);
        assertKeepsAsking(outcome);

        greetings.received(init);
        assertThat(outcome.get(2, TimeUnit.MINUTES).formation().getMembersCount())
                .isEqualTo(2);
    }

    @Test
    void shouldJoinTheClusterOfACallerThatItsSettingsDoNotName() throws Exception {
        answer = answerOfMember(SELF);
        Future<Outcome> outcome = start(ALONE, Duration.ofHours(1));

        greetings.received(greeting().setClusterId("old").setToNodeId(1).build());

        assertJoins(outcome);
    }

    @Test
    void shouldWaitForACallerThatHasAClusterAndStillLoadsIt() throws Exception {
        greetings.received(greeting().setClusterId("old").setToNodeId(1).build());
        Future<Outcome> outcome = start(ALONE, Duration.ZERO);
        assertKeepsAsking(outcome);

        answer = answerOfMember(SELF);

        assertJoins(outcome);
    }

    @Test
    void shouldWaitWhileTheClusterHasNoLeaderAndJoinItsRecovery() throws Exception {
        answer = answerOfMember(SELF).toBuilder().clearMetadataLeaderNode().build();
        greetings.received(greeting().setClusterId("old").setToNodeId(1).build());
        Future<Outcome> outcome = start(ALONE, Duration.ZERO);
        assertKeepsAsking(outcome);

        String recovered = ClusterIds.afterRecovery("old");
        HelloResponse.Builder survivor = answerOfMember(otherRow).toBuilder();
        survivor.getFormationBuilder().setClusterId(recovered);
        answer = survivor.build();

        assertThat(outcome.get(2, TimeUnit.MINUTES).founder()).isFalse();
        assertThat(identity.clusterId()).isEqualTo(recovered);
    }

    @Test
    void shouldJoinTheClusterOfACallerOfAnOlderVersion() throws Exception {
        answer = answerOfMember(SELF);
        greetings.received(greeting().build());

        assertJoins(start(ALONE, Duration.ZERO));
    }

    @Test
    void shouldNotJoinAClusterThatExpectsAnotherNodeHere() throws Exception {
        answer = answerOfMember(SELF.toBuilder().setRaftAddress("127.0.0.1:3").build());
        greetings.received(greeting().build());
        greetings.received(greeting().setClusterId("old").setToNodeId(3).build());

        assertThat(start(ALONE, Duration.ZERO).get(2, TimeUnit.MINUTES).founder())
                .isTrue();
    }

    @Test
    void shouldNotBelieveAnOlderVersionThatItHasNoClusterUntilItLooksForOne() throws Exception {
        answer = HelloResponse.newBuilder().setNode(otherRow).build();
        Future<Outcome> outcome =
                start(new TreeMap<>(Map.of(1, "127.0.0.1:1", 2, otherRow.getNodeAddress())), Duration.ZERO);
        assertKeepsAsking(outcome);

        greetings.received(greeting().build());

        assertThat(outcome.get(2, TimeUnit.MINUTES).formation().getMembersCount())
                .isEqualTo(2);
    }

    @Test
    void shouldKeepTheEngineThatTheClusterWasFormedWith() throws Exception {
        Formation formed = run(PartitionEngine.PARTITION_ENGINE_SHARED);
        assertThat(formed.getPartitionEngine()).isEqualTo(PartitionEngine.PARTITION_ENGINE_SHARED);

        assertThatThrownBy(() -> run(PartitionEngine.PARTITION_ENGINE_RATIS))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("set partitions.engine to shared");

        assertThat(run(PartitionEngine.PARTITION_ENGINE_SHARED)).isEqualTo(formed);
    }

    @Test
    void shouldStartWithEitherSettingAfterAChangeOfTheEngine() throws Exception {
        String cluster = run(PartitionEngine.PARTITION_ENGINE_SHARED).getClusterId();

        identity.storeChangeOfEngine();

        assertThat(run(PartitionEngine.PARTITION_ENGINE_RATIS).getClusterId()).isEqualTo(cluster);
        assertThat(run(PartitionEngine.PARTITION_ENGINE_SHARED).getClusterId()).isEqualTo(cluster);
    }

    @Test
    void shouldJoinWithAnySettingAClusterThatHasChangedItsEngine() throws Exception {
        HelloResponse.Builder member = answerOfMember(SELF).toBuilder();
        member.getFormationBuilder()
                .setPartitionEngine(PartitionEngine.PARTITION_ENGINE_SHARED)
                .setHasChangedEngine(true);
        answer = member.build();
        Future<Outcome> outcome = start(ALONE, Duration.ofHours(1));

        greetings.received(greeting().setClusterId("old").setToNodeId(1).build());

        assertJoins(outcome);
    }

    /** Clusters of earlier versions have no engine in their formation. */
    @Test
    void shouldTakeAClusterWithoutAnEngineForOneOnRatis() throws Exception {
        identity.storeFormation(Formation.newBuilder()
                .setClusterId("c")
                .addMembers(identity.self())
                .build());
        assertThat(run(PartitionEngine.PARTITION_ENGINE_RATIS).getClusterId()).isEqualTo("c");
        assertThatThrownBy(() -> run(PartitionEngine.PARTITION_ENGINE_SHARED)).isInstanceOf(ConfigException.class);
    }
}
