package io.holdfast.protocols.pulsar;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.Errors;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.SoughtPartition;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The queue group of a durable subscription. It spans all partitions of its topic, and a client works on one at a time. Any thread. */
record PulsarSubscription(PulsarSession session, TopicPartition partition, String group) {
    /** Pulsar has no timeout for acknowledgements, so this is the longest that a group permits. */
    static final Duration UNACKNOWLEDGED_MAX = Duration.ofDays(30);

    static final int IN_FLIGHT_MAX = 100_000;

    static PulsarSubscription of(PulsarSession session, PulsarName topic, String name) {
        if (name.isBlank()) {
            throw PulsarError.notAllowed("give the subscription a name");
        }
        return new PulsarSubscription(
                session,
                TopicPartition.newBuilder()
                        .setTopic(topic.stored())
                        .setPartition(topic.partition())
                        .build(),
                DeclaredNames.ofJetStream(name));
    }

    /** Its name for a broker channel. */
    String queue() {
        return partition.getTopic() + "::" + group;
    }

    /** One that exists needs no permission. Dead letters are the client's work, so the group has no limit of failures. */
    CompletableFuture<Void> createIfAbsent(QueueOrder order, boolean isFromEarliest) {
        if (session.gateway().core.catalog().findGroup(session.context(), partition.getTopic(), group) != null) {
            return CompletableFuture.completedFuture(null);
        }
        QueueConfig.Builder config = QueueConfig.newBuilder()
                .setOrder(order)
                .setStart(
                        isFromEarliest
                                ? Start.newBuilder().setEarliest(true)
                                : Start.newBuilder().setLatest(true))
                .setUnlimitedFailures(true)
                .setInFlightMax(IN_FLIGHT_MAX)
                .setLeaseTotalMax(Durations.fromMillis(UNACKNOWLEDGED_MAX.toMillis()));
        return operations()
                .callUnless(
                        ErrorReason.ERROR_REASON_GROUP_EXISTS,
                        session.context(),
                        QueueGroupServiceGrpc.getCreateQueueGroupMethod(),
                        CreateQueueGroupRequest.newBuilder()
                                .setTopic(partition.getTopic())
                                .setName(group)
                                .setConfig(config)
                                .build());
    }

    /** An offset outside the log stands for the nearer end. */
    CompletableFuture<Void> seek(Start to) {
        SeekQueueGroupRequest request = SeekQueueGroupRequest.newBuilder()
                .setTopic(partition.getTopic())
                .setName(group)
                .addPartitions(partition.getPartition())
                .setTo(to)
                .build();
        return operations()
                .call(session.context(), QueueGroupServiceGrpc.getSeekQueueGroupMethod(), request)
                .thenCompose(response -> {
                    SoughtPartition result = response.getPartitions(0);
                    if (!result.hasError()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    Refusal refusal = Errors.refusal(result.getError());
                    if (!to.hasOffset() || refusal.reason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
                        throw refusal;
                    }
                    Start.Builder earliest = Start.newBuilder().setEarliest(true);
                    return operations()
                            .offsets(session.context(), List.of(partition), earliest)
                            .thenCompose(first -> seek((to.getOffset() < first.get(0)
                                            ? earliest
                                            : Start.newBuilder().setLatest(true))
                                    .build()));
                });
    }

    CompletableFuture<Long> floor() {
        DescribeQueueGroupRequest request = DescribeQueueGroupRequest.newBuilder()
                .setTopic(partition.getTopic())
                .setName(group)
                .build();
        return operations()
                .call(session.context(), QueueGroupServiceGrpc.getDescribeQueueGroupMethod(), request)
                .thenApply(response -> {
                    QueuePartition progress = response.getPartitions(partition.getPartition());
                    if (progress.hasError()) {
                        throw Errors.refusal(progress.getError());
                    }
                    return progress.getFloor();
                });
    }

    /** @param condition is asked only if the client may delete the group */
    CompletableFuture<Void> deleteIf(Supplier<CompletableFuture<Boolean>> condition) {
        DeleteQueueGroupRequest request = DeleteQueueGroupRequest.newBuilder()
                .setTopic(partition.getTopic())
                .setName(group)
                .build();
        return operations()
                .checked(
                        session.context(),
                        QueueGroupServiceGrpc.getDeleteQueueGroupMethod(),
                        request,
                        context -> condition
                                .get()
                                .thenCompose(isMet -> isMet
                                        ? operations()
                                                .callUnless(
                                                        ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
                                                        context,
                                                        QueueGroupServiceGrpc.getDeleteQueueGroupMethod(),
                                                        request)
                                        : CompletableFuture.completedFuture(null)));
    }

    private GatewayOperations operations() {
        return session.gateway().core.operations();
    }
}
