package io.holdfast.node.gateway.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.node.TestMemory;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.PartitionRef;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.Settlement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.junit.jupiter.api.Test;

class KafkaShareSessionTest {
    private final ClusterState state = new ClusterState("cluster", 1);
    private final GatewayOperations operations = new GatewayOperations(null);
    private final CompletableFuture<PollResponse> poll = new CompletableFuture<>();
    private final List<Settlement> settled = new ArrayList<>();

    private void addOperations() {
        operations
                .remembering(new ApiRegistry() {
                    @Override
                    public void add(ApiService service) {}

                    @Override
                    public void addInternal(ApiService service) {}
                })
                .add(ApiService.of(QueueServiceGrpc.getServiceDescriptor())
                        .unary(QueueServiceGrpc.getPollMethod(), (context, request) -> poll)
                        .unary(QueueServiceGrpc.getSettleMethod(), (context, request) -> {
                            settled.addAll(request.getSettlementsList());
                            return CompletableFuture.completedFuture(SettleResponse.getDefaultInstance());
                        })
                        .streaming(QueueServiceGrpc.getReceiveMethod(), (context, to) -> {
                            throw new AssertionError("no streams here");
                        })
                        .build());
    }

    private KafkaContext gateway() {
        NodeContext node = new NodeContext(
                null,
                state,
                null,
                new AccessControl(state, false, null),
                null,
                null,
                null,
                null,
                Runnable::run,
                Runnable::run,
                null,
                TestMemory.ofDefaultNode(),
                null);
        return new KafkaContext(new GatewayContext(node, operations, null), node, null, null);
    }

    private long createTopic(int node) throws IOException {
        MetadataCommand create = MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName("t")
                        .setReplicas(1)
                        .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(node)))
                .build();
        MetadataImage image = MetadataCommands.apply(MetadataImage.EMPTY, 1, 0, create, MetadataReply.newBuilder());
        state.publish(image);
        return Objects.requireNonNull(image.topic("t")).getTopicId();
    }

    /** The default of the field is node 0 in epoch 0. A client would keep its former leader, because that has the same epoch. */
    @Test
    void shouldNameNoLeaderInAnswers() throws IOException {
        addOperations();
        KafkaContext gateway = gateway();
        Uuid topic = new KafkaTopicIds(gateway.catalog()).of(createTopic(2));
        KafkaShares shares = new KafkaShares(gateway);
        ShareFetchRequestData fetch =
                new ShareFetchRequestData().setGroupId("g").setMemberId("m");
        ShareFetchRequestData.FetchTopic fetched = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
        fetched.partitions().add(new ShareFetchRequestData.FetchPartition());
        fetch.topics().add(fetched);
        ShareAcknowledgeRequestData acknowledge = new ShareAcknowledgeRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setShareSessionEpoch(1);
        ShareAcknowledgeRequestData.AcknowledgeTopic acknowledged =
                new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic);
        acknowledged.partitions().add(new ShareAcknowledgeRequestData.AcknowledgePartition());
        acknowledge.topics().add(acknowledged);

        var refused = shares.fetch(RequestContext.ofNode(1), fetch)
                .join()
                .responses()
                .find(topic)
                .partitions()
                .get(0);
        var settlement = shares.acknowledge(RequestContext.ofNode(1), acknowledge)
                .join()
                .responses()
                .find(topic)
                .partitions()
                .get(0);

        assertThat(refused.errorCode()).isEqualTo(KafkaErrors.NOT_LEADER_OR_FOLLOWER);
        assertThat(refused.currentLeader().leaderId()).isEqualTo(-1);
        assertThat(settlement.currentLeader().leaderId()).isEqualTo(-1);
    }

    /** Otherwise the lease would end by itself much later, and count as a failure of the record. */
    @Test
    void shouldReleaseRecordsThatComeAfterItsEnd() throws IOException {
        addOperations();

        KafkaShareSession session = new KafkaShareSession(gateway(), "g", "m");
        List<PartitionRef> from = List.of(new PartitionRef(createTopic(1), 0));
        CompletableFuture<?> leased = session.lease(RequestContext.ofNode(1), from, 10, 1 << 20, 1_000);

        session.close();
        ByteString token = ByteString.copyFromUtf8("lease");
        poll.complete(PollResponse.newBuilder()
                .addDeliveries(Delivery.newBuilder().setLeaseToken(token))
                .build());

        assertThat(leased).isCompleted();
        assertThat(settled)
                .containsExactly(Settlement.newBuilder()
                        .setLeaseToken(token)
                        .setOutcome(Outcome.OUTCOME_RELEASE)
                        .build());
    }
}
