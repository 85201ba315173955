package io.holdfast.node.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.coordinator.TransactionCoordinator;
import io.holdfast.internal.v1.PauseCommitsRequest;
import io.holdfast.internal.v1.PauseCommitsResponse;
import io.holdfast.internal.v1.TransactionNodeServiceGrpc;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Runs work while no transaction of the cluster commits. A pause is only in the memory of the coordinators, so it can end early. The work then
 * fails. Any thread.
 */
public final class CommitPauses {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final TransactionCoordinators coordinators;

    CommitPauses(NodeContext node, TransactionCoordinators coordinators) {
        this.node = node;
        this.coordinators = coordinators;
    }

    /**
     * If it succeeds, the work has seen each transaction as committed in all its participants, or in none.
     *
     * @param limit how long a commit may wait
     */
    public <T> CompletableFuture<T> during(Duration limit, Supplier<CompletableFuture<T>> work) {
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        List<GroupId> shards = coordinators.shards();
        CompletableFuture<List<PauseCommitsResponse>> paused = change(shards, id, limit);
        CompletableFuture<T> done = paused.thenCompose(ok -> work.get());
        CompletableFuture<Boolean> hasLasted = done.handle((result, failure) -> id)
                .thenCompose(any -> change(shards, id, Duration.ZERO))
                .thenCompose(resumed -> shards.isEmpty() ? hasNoShards() : paused.thenApply(resumed::equals));
        return done.thenCombine(hasLasted, (result, isValid) -> {
            if (!isValid) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again: a transaction may have committed during the cut");
            }
            return result;
        });
    }

    private CompletableFuture<Boolean> hasNoShards() {
        return node.metadata().current(PATIENCE).thenApply(image -> image.topic(SystemTopics.TRANSACTIONS) == null);
    }

    private CompletableFuture<List<PauseCommitsResponse>> change(List<GroupId> shards, long id, Duration limit) {
        RequestContext context = node.ownRequest().withDeadline(PATIENCE);
        return GrpcFutures.outsideRequest(() -> GrpcFutures.all(shards.stream()
                .map(shard -> change(
                        context,
                        PauseCommitsRequest.newBuilder()
                                .setTopicId(shard.topicId())
                                .setShard(shard.partition())
                                .setPauseId(id)
                                .setPauseMs((int) limit.toMillis())
                                .build()))
                .toList()));
    }

    CompletableFuture<PauseCommitsResponse> change(RequestContext context, PauseCommitsRequest request) {
        GroupId shard = GroupId.ofPartition(request.getTopicId(), request.getShard());
        return coordinators.run(
                context,
                shard,
                coordinator -> changeHere(shard, coordinator, request),
                leader -> TransactionNodeServiceGrpc.newFutureStub(leader).pauseCommits(request));
    }

    /** Reads the term before a pause and after its end, so that no other leader fits in between. */
    private CompletableFuture<PauseCommitsResponse> changeHere(
            GroupId shard, TransactionCoordinator coordinator, PauseCommitsRequest request) {
        if (request.getPauseMs() == 0) {
            return coordinator.resumeCommits(request.getPauseId()).thenApply(commits -> response(term(shard), commits));
        }
        long term = term(shard);
        return coordinator
                .pauseCommits(request.getPauseId(), Duration.ofMillis(request.getPauseMs()))
                .thenApply(commits -> response(term, commits));
    }

    private long term(GroupId shard) {
        return node.state().requireReplica(shard).group().term();
    }

    private static PauseCommitsResponse response(long term, long commits) {
        return PauseCommitsResponse.newBuilder()
                .setTerm(term)
                .setCommits(commits)
                .build();
    }
}
