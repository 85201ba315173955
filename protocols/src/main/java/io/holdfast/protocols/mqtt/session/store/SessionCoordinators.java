package io.holdfast.protocols.mqtt.session.store;

import com.google.common.util.concurrent.ListenableFuture;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.session.OutboxTargets;
import io.holdfast.consensus.session.SessionCoordinator;
import io.holdfast.consensus.session.SessionTable;
import io.holdfast.internal.v1.AwaitOutboxRequest;
import io.holdfast.internal.v1.AwaitOutboxResponse;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.ConfirmSessionsRequest;
import io.holdfast.internal.v1.ConfirmSessionsResponse;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.SessionNodeServiceGrpc;
import io.holdfast.internal.v1.SessionQuota;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.WriteSessionsRequest;
import io.holdfast.internal.v1.WriteSessionsResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.AnyReplica;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ShardCoordinators;
import io.holdfast.node.request.SystemShards;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Finds the leader of a shard of MQTT sessions, on this or another node. Has the coordinators of this node's replicas. Any thread. */
final class SessionCoordinators {
    /** The time of one attempt. A leader that is cut off may never answer. */
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    private final NodeContext node;
    private final ClusterState state;
    private final SystemShards shards;
    private final SharedCall<GroupId> creation;
    private final ShardCoordinators<SessionCoordinator> local;

    SessionCoordinators(NodeContext node, OutboxTargets destinations) {
        this.node = node;
        this.state = node.state();
        shards = new SystemShards(state, node.metadata(), SystemTopics.SESSIONS);
        Timer timer = Timer.of(node.timer(), node.executor());
        local = new ShardCoordinators<>(
                state, shards, replica -> new SessionCoordinator(replica, destinations, node.executor(), timer));
        creation = new SharedCall<>(() -> shards.findOrCreate(node.ownRequest(), ""));
    }

    /** Empty if the shards do not exist yet. */
    List<GroupId> all() {
        return shards.all();
    }

    /** Null if the shards do not exist yet. */
    @Nullable
    GroupId find(String clientId) {
        return shards.find(clientId);
    }

    /** Thousands of first clients share one request to create the shards. */
    CompletableFuture<GroupId> findOrCreate(String clientId) {
        GroupId known = shards.find(clientId);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return creation.ask().thenCompose(any -> shards.findOrCreate(node.ownRequest(), clientId));
    }

    /** What each shard may hold, by the settings and the memory of this node. */
    SessionQuota quota() {
        long bytes =
                Math.min(node.config().sessionBytesMax(), node.memory().state().bytesMax(StateKind.SESSIONS))
                        / SystemShards.SHARDS;
        return SessionQuota.newBuilder()
                .setBytes(bytes)
                .setOutboxBytes(Math.max(4 << 20, bytes / 3))
                .setCountsWillsOfUsers(true)
                .build();
    }

    /** The largest operation that fits into a Raft entry. */
    int operationBytesMax() {
        return node.config().limits().batchBytesMax() + (32 << 10);
    }

    // ---- calls

    static TopicPartition named(GroupId shard) {
        return TopicPartition.newBuilder()
                .setTopic(SystemTopics.SESSIONS)
                .setTopicId(shard.topicId())
                .setPartition(shard.partition())
                .build();
    }

    ShardCalls callsTo(GroupId shard) {
        TopicPartition named = named(shard);
        return new ShardCalls() {
            @Override
            public CompletableFuture<WriteSessionsResponse> write(SessionStep step) {
                return SessionCoordinators.this.write(
                        attempt(),
                        WriteSessionsRequest.newBuilder()
                                .setShard(named)
                                .addSteps(step)
                                .build());
            }

            @Override
            public CompletableFuture<ConfirmSessionsResponse> confirm(long owner, int sessionCount) {
                return SessionCoordinators.this.confirm(
                        attempt(),
                        ConfirmSessionsRequest.newBuilder()
                                .setShard(named)
                                .setOwner(owner)
                                .setSessionCount(sessionCount)
                                .build());
            }

            @Override
            public CompletableFuture<AwaitOutboxResponse> await(List<AwaitedMessage> messages) {
                return SessionCoordinators.this.await(
                        attempt(),
                        AwaitOutboxRequest.newBuilder()
                                .setShard(named)
                                .addAllMessages(messages)
                                .build());
            }
        };
    }

    private RequestContext attempt() {
        return node.ownRequest().withDeadline(ATTEMPT);
    }

    CompletableFuture<WriteSessionsResponse> write(RequestContext context, WriteSessionsRequest request) {
        return run(
                context,
                request.getShard(),
                coordinator -> coordinator.write(request.getStepsList()),
                leader -> leader.writeSessions(request));
    }

    CompletableFuture<ConfirmSessionsResponse> confirm(RequestContext context, ConfirmSessionsRequest request) {
        return run(
                context,
                request.getShard(),
                coordinator -> coordinator.confirm(request.getOwner(), request.getSessionCount()),
                leader -> leader.confirmSessions(request));
    }

    CompletableFuture<AwaitOutboxResponse> await(RequestContext context, AwaitOutboxRequest request) {
        return run(
                context,
                request.getShard(),
                coordinator -> coordinator.await(request.getMessagesList()).thenApply(SessionCoordinators::response),
                leader -> leader.awaitOutbox(request));
    }

    static AwaitOutboxResponse response(Map<Long, Optional<Refusal>> results) {
        AwaitOutboxResponse.Builder response = AwaitOutboxResponse.newBuilder();
        results.forEach((number, refusal) ->
                response.putResults(number, refusal.map(Errors::item).orElse(ItemError.getDefaultInstance())));
        return response.build();
    }

    CompletableFuture<ReadSessionsResponse> read(RequestContext context, ReadSessionsRequest request) {
        if (context.acceptsAnyReplica()) {
            GroupId shard = state.group(request.getShard());
            return node.forwarder()
                    .read(
                            context,
                            shard,
                            () -> CompletableFuture.completedFuture(
                                    SessionCoordinator.readWithoutLeader(AnyReplica.local(state, shard), request)),
                            other -> SessionNodeServiceGrpc.newFutureStub(other).readSessions(request),
                            ReadSessionsResponse.getDefaultInstance());
        }
        return run(
                context,
                request.getShard(),
                coordinator -> coordinator.read(request),
                leader -> leader.readSessions(request));
    }

    /** The same question to all shards, for a caller whose permission is checked. */
    CompletableFuture<List<ReadSessionsResponse>> readAll(RequestContext context, ReadSessionsRequest request) {
        return GrpcFutures.all(all().stream()
                .map(shard -> read(
                        onBehalf(context),
                        request.toBuilder().setShard(named(shard)).build()))
                .toList());
    }

    /** The context of this node's own request, for a caller whose permission is checked. */
    RequestContext onBehalf(RequestContext context) {
        return node.ownRequest().withDeadline(context.left()).withAnyReplica(context.acceptsAnyReplica());
    }

    private <T> CompletableFuture<T> run(
            RequestContext context,
            TopicPartition named,
            Function<SessionCoordinator, CompletableFuture<T>> here,
            Function<SessionNodeServiceGrpc.SessionNodeServiceFutureStub, ListenableFuture<T>> remote) {
        return FutureFailures.caught(() -> {
            GroupId shard = state.group(named);
            return node.forwarder()
                    .run(
                            context,
                            shard,
                            () -> local.leading(shard).thenCompose(here),
                            leader -> remote.apply(SessionNodeServiceGrpc.newFutureStub(leader)));
        });
    }

    // ---- the shards that this node leads

    void tick() {
        local.tick(
                replica -> replica.number(SessionTable.TYPE, SessionTable::wakeMs) <= replica.nowMs(),
                SessionCoordinator::tick);
    }

    /** The sum of a number over the shards that this node leads. */
    long sum(ToLongFunction<SessionTable> number) {
        return local.measure(state::leads, replica -> replica.number(SessionTable.TYPE, number))
                .sum();
    }
}
