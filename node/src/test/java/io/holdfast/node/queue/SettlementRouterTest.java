package io.holdfast.node.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.Settlement;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The topic has only partition 0. */
class SettlementRouterTest {
    private static final GroupRow GROUP =
            GroupRow.newBuilder().setGroupId(7).setTopic("jobs").setName("mail").build();

    private final ClusterState state = new ClusterState("cluster a", 1);
    private final LeaseTokens tokens = new LeaseTokens("cluster a");
    private final SettlementRouter router =
            new SettlementRouter(state, null, tokens, new Forwarder(state, null, null, null), Runnable::run);

    /** Some are refused before they are sent, so the others have other positions on their way. */
    @Test
    void shouldAnswerEachSettlementInItsPlace() throws IOException {
        state.publish(MetadataCommands.apply(
                MetadataImage.EMPTY,
                1,
                0,
                MetadataCommand.newBuilder()
                        .setCreateTopic(CreateTopicCommand.newBuilder()
                                .setName("jobs")
                                .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1)))
                        .build(),
                MetadataReply.newBuilder()));
        List<Settlement> settlements = Stream.of(
                        tokens.of(8, 0, 5, 12), tokens.of(7, 1, 5, 12), ByteString.EMPTY, tokens.of(7, 2, 5, 12))
                .map(token -> Settlement.newBuilder()
                        .setLeaseToken(token)
                        .setOutcome(Outcome.OUTCOME_ACCEPT)
                        .build())
                .toList();

        assertThat(router.settle(RequestContext.ofNode(1), GROUP, settlements).join())
                .extracting(result -> result.getError().getReason())
                .containsExactly(
                        ErrorReason.ERROR_REASON_LEASE_LOST,
                        ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND,
                        ErrorReason.ERROR_REASON_INVALID_REQUEST,
                        ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND);
    }
}
