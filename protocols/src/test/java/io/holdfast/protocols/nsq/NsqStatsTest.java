package io.holdfast.protocols.nsq;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DescribeQueueGroupResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsResponse;
import io.holdfast.v1.MetricServiceGrpc;
import io.holdfast.v1.QueueGroupServiceGrpc;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

/** The statistics of two topics with two channels each. The API refuses those with the name "bad". */
class NsqStatsTest {
    private final EmbeddedGateways node = new EmbeddedGateways(false);

    @ParameterizedTest
    @EnumSource(names = {"ERROR_REASON_TOPIC_NOT_FOUND", "ERROR_REASON_TOPIC_DELETED", "ERROR_REASON_GROUP_NOT_FOUND"})
    void shouldLeaveOutWhatIsDeletedMeanwhile(ErrorReason reason) throws IOException {
        ObjectNode stats = stats(reason).join();

        assertThat(stats.findValuesAsString("topic_name")).containsExactly("good");
        assertThat(stats.findValuesAsString("channel_name")).containsExactly("good");
    }

    @Test
    void shouldNotHideWhatIsUnavailable() throws IOException {
        assertThat(stats(ErrorReason.ERROR_REASON_UNAVAILABLE)).isCompletedExceptionally();
    }

    private CompletableFuture<ObjectNode> stats(ErrorReason reason) throws IOException {
        for (String topic : List.of("bad", "good")) {
            apply(MetadataCommand.newBuilder()
                    .setCreateTopic(CreateTopicCommand.newBuilder()
                            .setName(topic)
                            .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1))));
            for (String channel : List.of("bad", "good")) {
                apply(MetadataCommand.newBuilder()
                        .setCreateGroup(
                                CreateGroupCommand.newBuilder().setTopic(topic).setName(channel)));
            }
        }
        GatewayContext gateway = node.withRouter();
        ApiRegistry api = gateway.operations().remembering(new ApiRegistry() {
            @Override
            public void add(ApiService service) {}

            @Override
            public void addInternal(ApiService service) {}
        });
        api.add(ApiService.of(LogServiceGrpc.getServiceDescriptor())
                .unary(
                        LogServiceGrpc.getLookupOffsetsMethod(),
                        (context, request) -> answer(
                                request.getPartitions(0).getTopic(),
                                reason,
                                LookupOffsetsResponse.getDefaultInstance()))
                .build());
        api.add(ApiService.of(QueueGroupServiceGrpc.getServiceDescriptor())
                .unary(
                        QueueGroupServiceGrpc.getDescribeQueueGroupMethod(),
                        (context, request) ->
                                answer(request.getName(), reason, DescribeQueueGroupResponse.getDefaultInstance()))
                .build());
        api.add(ApiService.of(MetricServiceGrpc.getServiceDescriptor())
                .unary(
                        MetricServiceGrpc.getListBacklogsMethod(),
                        (context, request) ->
                                CompletableFuture.completedFuture(ListBacklogsResponse.getDefaultInstance()))
                .build());
        return new NsqStats(gateway, new NsqActivity(), RequestContext.ofNode(1), "", "").json(true);
    }

    private static <T> CompletableFuture<T> answer(String name, ErrorReason reason, T response) {
        return name.equals("bad")
                ? CompletableFuture.failedFuture(Refusal.of(reason, "refused"))
                : CompletableFuture.completedFuture(response);
    }

    private void apply(MetadataCommand.Builder command) throws IOException {
        MetadataImage image = node.node.state().image();
        node.node
                .state()
                .publish(MetadataCommands.apply(
                        image, image.version() + 1, 0, command.build(), MetadataReply.newBuilder()));
    }
}
