package io.holdfast.protocols.pulsar;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.Errors;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The durable subscription of one partition. Those of a topic with the same name are one queue group, which excludes the rest. Any thread. */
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

    /** One that exists needs no permission. */
    CompletableFuture<Void> createIfAbsent(QueueOrder order, boolean isFromEarliest) {
        Start start = (isFromEarliest
                        ? Start.newBuilder().setEarliest(true)
                        : Start.newBuilder().setLatest(true))
                .build();
        return (findGroup() == null ? createGroup(order, start) : CompletableFuture.allOf()).thenCompose(ok -> {
            QueueGroup found = findGroup();
            return found != null
                            && found.getConfig().getExcludedPartitionsList().contains(partition.getPartition())
                    ? include(start)
                    : CompletableFuture.allOf();
        });
    }

    private @Nullable QueueGroup findGroup() {
        return session.gateway().core.catalog().findGroup(session.context(), partition.getTopic(), group);
    }

    /** Dead letters are the client's work, so the group has no limit of failures. */
    private CompletableFuture<Void> createGroup(QueueOrder order, Start start) {
        TopicView topic = session.gateway().core.catalog().topic(session.context(), partition.getTopic());
        QueueConfig.Builder config = QueueConfig.newBuilder()
                .setOrder(order)
                .setStart(start)
                .addAllExcludedPartitions(IntStream.range(0, topic == null ? 0 : topic.partitionCount())
                        .filter(other -> other != partition.getPartition())
                        .boxed()
                        .toList())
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

    private CompletableFuture<Void> include(Start start) {
        return session.gateway()
                .broker
                .open(session::context, DeclaredNames.ROOT, cause -> {})
                .thenComposeAsync(
                        opened -> CompletableFuture.allOf(
                                        opened.newChannel(session.connection().consumers())
                                                .include(queue(), partition.getPartition(), start))
                                .whenComplete((ok, failure) -> opened.close()),
                        session.connection().loop());
    }

    /** An offset outside the log stands for the nearer end, and the result is then false. */
    CompletableFuture<Boolean> seek(Start to) {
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
                        return CompletableFuture.completedFuture(true);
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
                                    .build()))
                            .thenApply(ok -> false);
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

    private GatewayOperations operations() {
        return session.gateway().core.operations();
    }
}
