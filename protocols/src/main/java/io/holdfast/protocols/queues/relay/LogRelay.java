package io.holdfast.protocols.queues.relay;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AwaitRelayRequest;
import io.holdfast.internal.v1.AwaitRelayResponse;
import io.holdfast.internal.v1.RelayServiceGrpc;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.queues.channel.BrokerContext;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Takes records from the log to the AMQP queues that are bound to their subjects, at least once. These are the records whose publishers know
 * no queues: writes to a topic that lists subjects, scheduled records, and what the outboxes of MQTT sessions store. Each partition that this
 * node leads has a {@link PartitionRelay}. Any thread.
 */
final class LogRelay implements AutoCloseable {
    private static final long TICK_MS = 200;
    private static final long CLOSED_CHECK_MS = 5_000;

    private final BrokerContext parts;
    private final NodeContext node;
    private final RelayRoutes routes;
    private final AppendValidator appends;
    private final DeadLetterRoute.Direct letters;
    private final Map<PartitionReplica, PartitionRelay> relays = new ConcurrentHashMap<>();
    private final List<RepeatedTask> rounds;

    LogRelay(BrokerContext parts, RelayRoutes routes, AppendValidator appends, DeadLetterRoute.Direct letters) {
        this.parts = parts;
        this.routes = routes;
        this.appends = appends;
        this.letters = letters;
        node = parts.node();
        node.api()
                .addInternal(ApiService.of(RelayServiceGrpc.getServiceDescriptor())
                        .unary(RelayServiceGrpc.getAwaitRelayMethod(), this::awaitHere)
                        .build());
        rounds = List.of(
                new RepeatedTask(
                        this::tick,
                        () -> !node.state().openReplicas().isEmpty() || !relays.isEmpty(),
                        TICK_MS,
                        node.executor(),
                        node.timer()),
                new RepeatedTask(this::activateClosed, CLOSED_CHECK_MS, node.executor(), node.timer()),
                new RepeatedTask(routes::forgetUnused, CLOSED_CHECK_MS, node.executor(), node.timer()));
    }

    void wake(PartitionReplica replica) {
        relay(replica).wake();
    }

    private PartitionRelay relay(PartitionReplica replica) {
        return relays.computeIfAbsent(replica, absent -> new PartitionRelay(parts, routes, letters, replica));
    }

    private void tick() {
        relays.forEach((replica, relay) -> {
            if (relay.hasEnded()) {
                relays.remove(replica);
                relay.wake();
            }
        });
        for (PartitionReplica replica : node.state().openReplicas()) {
            if (replica.relay().isActive() && replica.relay().leads()) {
                relay(replica).tick();
            }
        }
    }

    /** A node that has restarted, or has too many open partitions, can have closed one with unfinished records. */
    private void activateClosed() {
        node.state().replicas().forEach((group, replica) -> {
            if (!replica.isOpen()
                    && node.state().leader(group) == node.state().nodeId()
                    && replica.relay().isActive()) {
                replica.activate();
            }
        });
    }

    /** Completes when the committed records of a partition are in their queues, as far as these have room. */
    CompletableFuture<Void> await(RequestContext context, GroupId partition) {
        if (!routes.hasBindings()) {
            return CompletableFuture.completedFuture(null);
        }
        RequestContext own = node.ownRequest().withDeadline(context.left());
        AwaitRelayRequest request = AwaitRelayRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .build();
        return node.forwarder()
                .run(
                        own,
                        partition,
                        () -> awaitHere(own, request),
                        leader -> RelayServiceGrpc.newFutureStub(leader).awaitRelay(request))
                .handle((response, failure) -> {
                    if (failure == null || node.state().isDeleted(partition)) {
                        return null;
                    }
                    throw Refusal.later(
                            ErrorReason.ERROR_REASON_UNAVAILABLE,
                            "try again: records of " + partition + " may still be on their way to bound queues",
                            Duration.ofSeconds(1));
                });
    }

    private CompletableFuture<AwaitRelayResponse> awaitHere(RequestContext context, AwaitRelayRequest request) {
        PartitionReplica replica =
                appends.leaderReplica(GroupId.ofPartition(request.getTopicId(), request.getPartition()));
        return replica.quietBarrier()
                .thenComposeAsync(
                        ok -> replica.relay().isActive()
                                ? replica.activate()
                                        .thenCompose(open -> relay(replica)
                                                .passed(replica.relay().end(), context.left()))
                                : CompletableFuture.completedFuture(null),
                        node.executor())
                .thenApply(ok -> AwaitRelayResponse.getDefaultInstance())
                .orTimeout(context.left().toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        rounds.forEach(RepeatedTask::close);
    }
}
