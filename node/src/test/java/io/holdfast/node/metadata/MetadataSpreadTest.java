package io.holdfast.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.node.subject.router.SteppedTime;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 asks. Of the five voters, node 5 is cut off from it. */
class MetadataSpreadTest {
    private static final List<Integer> NODES = List.of(1, 2, 3, 4, 5);
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final SteppedTime time = new SteppedTime();
    private final ClusterState state = new ClusterState("cluster", 1);
    private final MetadataLeases ofOthers = new MetadataLeases(time::nanoTime);
    private final Set<Integer> silent = new HashSet<>(Set.of(5));
    private final MetadataSpread spread =
            new MetadataSpread(state, () -> NODES, (node, request, timeout) -> answer(node), time);

    private CompletableFuture<HelloResponse> answer(int node) {
        return silent.contains(node)
                ? CompletableFuture.failedFuture(new IOException("no answer"))
                : CompletableFuture.completedFuture(HelloResponse.newBuilder()
                        .setFormation(Formation.getDefaultInstance())
                        .setMetadataVersion(9)
                        .addAllLeasingNodes(ofOthers.holders(NODES))
                        .build());
    }

    @BeforeEach
    void formCluster() throws IOException {
        for (int node : NODES) {
            MetadataCommand command = MetadataCommand.newBuilder()
                    .setRegisterNode(RegisterNodeCommand.newBuilder()
                            .setNode(NodeRow.newBuilder().setNodeId(node)))
                    .build();
            state.publish(MetadataCommands.apply(state.image(), node, node, command, MetadataReply.newBuilder()));
        }
        state.setDown(5, true);
        time.pass(Duration.ofMinutes(1));
    }

    @Test
    void shouldNotWaitForANodeThatIsDownWithoutALease() {
        CompletableFuture<Void> answered = spread.await(9, PATIENCE);

        time.pass(Duration.ofMillis(1));

        assertThat(answered).isCompleted();
    }

    @Test
    void shouldOutlastALeaseThatOnlyOtherNodesKnow() {
        ofOthers.announced(5);

        assertOutlastsALease(spread.await(9, PATIENCE));
    }

    @Test
    void shouldAssumeALeaseIfNoMajorityAnswers() {
        silent.addAll(List.of(3, 4));

        assertOutlastsALease(spread.await(9, PATIENCE));
    }

    private void assertOutlastsALease(CompletableFuture<Void> answered) {
        time.pass(MetadataLeases.DURATION);
        assertThat(answered).isNotDone();
        time.pass(PATIENCE);
        assertThat(answered).isCompleted();
    }

    @Test
    void shouldAssumeLeasesOfAllNodesAfterAStart() {
        assertThat(new MetadataLeases(time::nanoTime).holders(NODES)).isEqualTo(NODES);
    }

    @Test
    void shouldGetALeaseOnlyFromAMajority() {
        silent.add(4);
        assertThat(spread.announceLease(PATIENCE)).isCompletedWithValue(true);

        silent.add(3);
        assertThat(spread.announceLease(PATIENCE)).isCompletedWithValue(false);
    }
}
