package io.holdfast.node.log;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Repeats a read that has met damage on the other replicas, for callers that cannot choose a replica. Any thread. */
public final class IntactReplicas {
    /** A fact of DATA_DAMAGED: no replica can read the records, so it is useless to ask again. */
    public static final String EVERYWHERE = "on_all_replicas";

    private final NodeContext node;

    IntactReplicas(NodeContext node) {
        this.node = node;
    }

    /**
     * The result of a read, or else that of the first other replica that can answer. If none can, the read's failure.
     *
     * @param remote repeats the read on another node, with this consistency
     */
    <R> CompletableFuture<R> orElsewhere(
            CompletableFuture<R> read,
            RequestContext context,
            GroupId group,
            BiFunction<Channel, ReadConsistency, ListenableFuture<R>> remote) {
        return read.exceptionallyCompose(failure -> {
            if (context.isForwarded() || !isDamage(failure)) {
                return CompletableFuture.failedFuture(FutureFailures.of(failure));
            }
            // A replica that lags must not deny records that the damaged one has.
            ReadConsistency current =
                    ReadConsistency.newBuilder().setLeader(true).build();
            List<Integer> others = new ArrayList<>(node.state().placement(group));
            others.remove((Integer) node.state().nodeId());
            return ask(others, context, to -> remote.apply(to, current), Errors.refusal(failure), true);
        });
    }

    /** @param isEverywhere whether each replica that was asked so far has the damage */
    private <R> CompletableFuture<R> ask(
            List<Integer> others,
            RequestContext context,
            Function<Channel, ListenableFuture<R>> request,
            Refusal damage,
            boolean isEverywhere) {
        if (others.isEmpty()) {
            return CompletableFuture.failedFuture(
                    isEverywhere
                            ? Refusal.of(
                                    damage.reason(),
                                    "restore a backup, or continue after these records: no replica can read them ("
                                            + damage.message() + ")",
                                    Map.of(EVERYWHERE, "true"))
                            : damage);
        }
        int other = others.get(0);
        List<Integer> rest = others.subList(1, others.size());
        if (node.state().isDown(other)) {
            return ask(rest, context, request, damage, false);
        }
        return node.forwarder()
                .runOn(context, other, () -> CompletableFuture.<R>failedFuture(damage), request)
                .exceptionallyCompose(
                        failure -> ask(rest, context, request, damage, isEverywhere && isDamage(failure)));
    }

    /** Whether a read has failed because no replica can read the records. */
    public static boolean isDamagedEverywhere(Refusal refusal) {
        return refusal.facts().containsKey(EVERYWHERE);
    }

    private static boolean isDamage(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_DATA_DAMAGED;
    }
}
