package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.TierMetadataCommand;
import io.holdfast.node.metadata.ClusterHealth;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.node.placement.Successors.Fitness;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.v1.TierStore;
import io.holdfast.v1.TopicConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 leads a partition with the nodes 2 and 3. */
class SuccessorsTest {
    private static final GroupId PARTITION = GroupId.ofPartition(1, 0);
    private static final String INCARNATION = "first";
    private static final List<Peer> MEMBERS =
            Stream.of(1, 2, 3).map(node -> new Peer(node, INCARNATION, "")).toList();
    private static final HealthReport READY =
            HealthReport.newBuilder().setMetadataVersion(1).build();

    private final ClusterState state = new ClusterState("c", 1);
    private final MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
    private final Set<Integer> behind = new HashSet<>();
    private final ReplicatedGroup group =
            Reflection.newProxy(ReplicatedGroup.class, (proxy, method, arguments) -> switch (method.getName()) {
                case "group" -> PARTITION;
                case "members" -> MEMBERS;
                case "isCaughtUp" -> !behind.contains((Integer) arguments[0]);
                default -> throw new UnsupportedOperationException(method.getName());
            });

    @BeforeEach
    void register() {
        for (Peer member : MEMBERS) {
            metadata.register(NodeRow.newBuilder()
                    .setNodeId(member.nodeId())
                    .setIncarnation(INCARNATION)
                    .build());
            state.health().reported(member.nodeId(), INCARNATION, READY);
        }
        state.publish(metadata.image());
    }

    @Test
    void shouldKeepTheOrderOfOtherMembersThatAreEquallyFit() {
        List<Peer> candidates = List.of(new Peer(2, "replaced", ""), MEMBERS.get(2), MEMBERS.get(0), MEMBERS.get(1));

        assertThat(Successors.among(state, group, candidates, Fitness.READY))
                .containsExactly(MEMBERS.get(2), MEMBERS.get(1));
    }

    @Test
    void shouldPreferANodeThatIsReady() {
        for (HealthReport report : List.of(
                ClusterHealth.NOT_EXAMINED,
                READY.toBuilder().setNotReady("catching up").build())) {
            state.health().reported(2, INCARNATION, report);

            assertThat(successors(Fitness.READY)).containsExactly(3);
            assertThat(successors(Fitness.NOT_READY)).containsExactly(3, 2);
        }
    }

    @Test
    void shouldTakeAFullNodeOnlyIfNoOtherCanLead() {
        state.space().reported(2, new NodeDisk(100, 1, 2, Map.of(), Set.of()));

        assertThat(successors(Fitness.NOT_READY)).containsExactly(3);
        assertThat(successors(Fitness.FULL)).containsExactly(3, 2);
    }

    @Test
    void shouldAvoidANodeWithoutTheStoreOnlyForTopicsWithALocalLimit() {
        state.health()
                .reported(2, INCARNATION, READY.toBuilder().setLacksStore(true).build());
        assertThat(successors(Fitness.READY)).containsExactly(2, 3);

        metadata.apply(MetadataCommand.newBuilder()
                .setTier(TierMetadataCommand.newBuilder()
                        .setSetStore(TierStore.newBuilder().setPlace("/tier"))));
        metadata.apply(MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName("events")
                        .setConfig(TopicConfig.newBuilder().setRetainLocalBytes(0))
                        .addAssignments(PartitionAssignment.newBuilder().addAllReplicaNodes(List.of(1, 2, 3)))));
        state.publish(metadata.image());

        assertThat(successors(Fitness.READY)).containsExactly(3);
        assertThat(successors(Fitness.NOT_READY)).containsExactly(3, 2);
    }

    @Test
    void shouldNotTrustTheLastReportOfANodeThatIsDown() {
        state.setDown(2, true);

        assertThat(successors(Fitness.READY)).containsExactly(3);
    }

    @Test
    void shouldTakeADamagedOrLaggingReplicaOnlyIfTheCallerAllowsIt() {
        behind.add(2);
        state.damaged().reported(3, Set.of(PARTITION), Set.of());

        assertThat(successors(Fitness.NOT_READY)).isEmpty();
        assertThat(successors(Fitness.BEHIND)).containsExactly(3, 2);
    }

    private Stream<Integer> successors(Fitness worst) {
        return Successors.among(state, group, MEMBERS, worst).stream().map(Peer::nodeId);
    }
}
