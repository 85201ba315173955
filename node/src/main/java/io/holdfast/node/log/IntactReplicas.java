package io.holdfast.node.log;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Repeats a read that has met damage on the other replicas, for callers that cannot choose a replica. Any thread. */
final class IntactReplicas {
    private final NodeContext node;

    IntactReplicas(NodeContext node) {
        this.node = node;
    }

    /** The result of a read, or else that of the first other replica that can answer. If none can, the read's failure. */
    CompletableFuture<ReadResponse> orElsewhere(
            CompletableFuture<ReadResponse> read, RequestContext context, GroupId group, ReadRequest request) {
        return read.exceptionallyCompose(failure -> {
            if (context.isForwarded() || Errors.refusal(failure).reason() != ErrorReason.ERROR_REASON_DATA_DAMAGED) {
                return CompletableFuture.failedFuture(FutureFailures.of(failure));
            }
            // A replica that lags must not deny records that the damaged one has.
            ReadRequest current = request.toBuilder()
                    .setConsistency(ReadConsistency.newBuilder().setLeader(true))
                    .build();
            CompletableFuture<ReadResponse> answer = CompletableFuture.failedFuture(failure);
            for (int other : others(group)) {
                answer = answer.exceptionallyCompose(before -> node.forwarder()
                        .runOn(
                                context,
                                other,
                                () -> read,
                                to -> LogServiceGrpc.newFutureStub(to).read(current)));
            }
            return answer.exceptionallyCompose(last -> CompletableFuture.failedFuture(FutureFailures.of(failure)));
        });
    }

    private List<Integer> others(GroupId group) {
        return node.state().placement(group).stream()
                .filter(other -> other != node.state().nodeId() && !node.state().isDown(other))
                .toList();
    }
}
