package io.holdfast.protocols.nsq;

import com.google.protobuf.FieldMask;
import io.grpc.MethodDescriptor;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.PlanQueueGroupPurgeRequest;
import io.holdfast.v1.PurgeQueueGroupRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.TrimTopicRequest;
import io.holdfast.v1.UpdateQueueGroupRequest;
import io.holdfast.v1.UpdateQueueGroupResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Deletes, empties and pauses the topics and channels of NSQ, by their names in Holdfast. Any thread. */
record NsqAdministration(GatewayContext gateway) {
    private <Q, R> CompletableFuture<R> call(RequestContext context, MethodDescriptor<Q, R> method, Q request) {
        return gateway.operations().call(context, method, request);
    }

    CompletableFuture<?> deleteTopic(RequestContext context, String topic) {
        return call(
                context,
                TopicServiceGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder().setName(topic).build());
    }

    CompletableFuture<?> deleteChannel(RequestContext context, String topic, String channel) {
        return call(
                context,
                QueueGroupServiceGrpc.getDeleteQueueGroupMethod(),
                DeleteQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName(channel)
                        .build());
    }

    /** As in nsqd, the messages that channels have already got stay. */
    CompletableFuture<?> emptyTopic(RequestContext context, String topic) {
        return ends(context, topic, false)
                .thenCompose(ends -> gateway.catalog()
                        .refreshed()
                        .thenCompose(ok -> GrpcFutures.all(IntStream.range(
                                        0, gateway.catalog().hasGroups(topic) ? 0 : ends.size())
                                .mapToObj(number -> call(
                                        context,
                                        TopicServiceGrpc.getTrimTopicMethod(),
                                        TrimTopicRequest.newBuilder()
                                                .setPartition(partition(topic, number))
                                                .setBeforeOffset(
                                                        ends.get(number).getOffset())
                                                .build()))
                                .toList())));
    }

    CompletableFuture<?> emptyChannel(RequestContext context, String topic, String channel) {
        return call(
                        context,
                        QueueGroupServiceGrpc.getPlanQueueGroupPurgeMethod(),
                        PlanQueueGroupPurgeRequest.newBuilder()
                                .setTopic(topic)
                                .setName(channel)
                                .build())
                .thenCompose(planned -> call(
                        context,
                        QueueGroupServiceGrpc.getPurgeQueueGroupMethod(),
                        PurgeQueueGroupRequest.newBuilder()
                                .setTopic(topic)
                                .setName(channel)
                                .setPlan(planned.getPlan())
                                .build()));
    }

    CompletableFuture<?> pauseTopic(RequestContext context, String topic, boolean isPaused) {
        return GrpcFutures.all(gateway.catalog().groups(context, topic).stream()
                .map(group -> pauseChannel(context, topic, group.getName(), isPaused))
                .toList());
    }

    CompletableFuture<UpdateQueueGroupResponse> pauseChannel(
            RequestContext context, String topic, String channel, boolean isPaused) {
        return call(
                context,
                QueueGroupServiceGrpc.getUpdateQueueGroupMethod(),
                UpdateQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName(channel)
                        .setConfig(QueueConfig.newBuilder().setPaused(isPaused))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("paused"))
                        .build());
    }

    /** The end of each partition. */
    CompletableFuture<List<PartitionOffset>> ends(RequestContext context, String topic, boolean countsRecords) {
        LookupOffsetsRequest.Builder request = LookupOffsetsRequest.newBuilder()
                .setAt(Start.newBuilder().setLatest(true))
                .setCountRecords(countsRecords);
        TopicView view = gateway.catalog().find(context, topic);
        IntStream.range(0, view == null ? 1 : view.partitionCount())
                .forEach(number -> request.addPartitions(partition(topic, number)));
        return call(context, LogServiceGrpc.getLookupOffsetsMethod(), request.build())
                .thenApply(found -> found.getOffsetsList().stream()
                        .map(one -> {
                            if (one.hasError()) {
                                throw Errors.refusal(one.getError());
                            }
                            return one;
                        })
                        .toList());
    }

    private static TopicPartition partition(String topic, int number) {
        return TopicPartition.newBuilder().setTopic(topic).setPartition(number).build();
    }
}
