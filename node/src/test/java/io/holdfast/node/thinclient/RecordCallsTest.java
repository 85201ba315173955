package io.holdfast.node.thinclient;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.FakeClient;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.FollowResponse;
import io.holdfast.v1.ReplicaState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Node 1 of three, which all have a replica of the topic, at feature level 3. */
class RecordCallsTest {
    private static final GroupId PARTITION = GroupId.ofPartition(1, 0);

    private final ClusterState state = new ClusterState("cluster", 1);
    private final NodeContext node = new NodeContext(
            null, state, null, null, null, null, null, null, Runnable::run, Runnable::run, null, null, null);
    private final FakeClient<FollowResponse> client = new FakeClient<>();
    private DeliveredTopic topic;
    private long index;

    @BeforeEach
    void form() throws IOException {
        for (int id = 1; id <= 3; id++) {
            apply(MetadataCommand.newBuilder()
                    .setRegisterNode(RegisterNodeCommand.newBuilder()
                            .setNode(NodeRow.newBuilder().setNodeId(id).setFeatureLevel(FeatureLevel.THIRD))));
            report(id, ReplicaState.REPLICA_STATE_IN_SYNC);
        }
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.THIRD)));
        apply(MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName("t")
                        .addAssignments(PartitionAssignment.newBuilder().addAllReplicaNodes(List.of(1, 2, 3)))));
        FollowCall call = new FollowCall(
                new RecordServices.Shared(node, null, null, null, null, null), node.ownRequest(), client);
        AssignedPartition.Builder assigned = AssignedPartition.newBuilder();
        assigned.getOwnershipBuilder().setPartition(MetadataImage.topicPartition(state.topic("t"), 0));
        topic = new MemberPartition(call, assigned.build(), null, response -> {}).new Reads();
        topic.next().put(0, 7L);
    }

    private void apply(MetadataCommand.Builder command) throws IOException {
        state.publish(MetadataCommands.apply(state.image(), ++index, 0, command.build(), MetadataReply.newBuilder()));
    }

    private void report(int id, ReplicaState replica) {
        HealthReport.Builder report = HealthReport.newBuilder().setMetadataVersion(1);
        report.addReplicasBuilder()
                .setGroupId(ByteString.copyFrom(PARTITION.bytes()))
                .setState(replica);
        state.health().reported(id, "", report.build());
    }

    private void passTenTicks(long recordsPerTick) {
        for (int i = 0; i < 10; i++) {
            topic.next().merge(0, recordsPerTick, Long::sum);
            topic.tick();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICA_STATE_LEADERLESS", "REPLICA_STATE_BEHIND"})
    void shouldSendOnlyAWaitingClientAwayFromAReplicaThatIsLeftBehind(ReplicaState own) {
        passTenTicks(0);
        state.setDown(2, true);
        report(1, own);
        passTenTicks(1);
        client.ready = false;
        passTenTicks(0);
        client.ready = true;
        report(3, ReplicaState.REPLICA_STATE_LEADERLESS);
        passTenTicks(0);

        report(3, ReplicaState.REPLICA_STATE_IN_SYNC);

        assertThatThrownBy(() -> passTenTicks(0))
                .hasMessageContaining("use another node")
                .matches(why -> RetryRule.isRepeatable((Refusal) why));
    }
}
