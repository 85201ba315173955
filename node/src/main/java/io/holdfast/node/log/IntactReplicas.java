package io.holdfast.node.log;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadConsistency;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Chooses the replica for a read, and repeats a read that has met damage on the other replicas. Any thread. */
public final class IntactReplicas {
    /** A fact of DATA_DAMAGED: no replica can read the records, so it is useless to ask again. */
    public static final String EVERYWHERE = "on_all_replicas";

    /** A leader resigns when it finds damage, and no replica confirms a read until the election has ended. */
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private final NodeContext node;

    IntactReplicas(NodeContext node) {
        this.node = node;
    }

    /**
     * Runs a read on the local replica if there is one, even if another node leads.
     *
     * @param acceptsAny whether a replica will do that still waits for its copy
     */
    <T> CompletableFuture<T> onReplica(
            RequestContext context,
            GroupId group,
            boolean acceptsAny,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote) {
        PartitionReplica replica = node.state().replica(group);
        return replica != null
                        && node.state().servesReads(replica)
                        && (acceptsAny || node.state().health().substituteFor(group) == 0)
                        && !context.acceptsAnyReplica()
                ? node.forwarder().retry(context, group, local)
                : node.forwarder().run(context, group, local, remote);
    }

    /** Like {@link #onReplica}, but a node without a replica first asks one in its own rack. For reads of many bytes. */
    <T> CompletableFuture<T> inOwnRack(
            RequestContext context,
            GroupId group,
            boolean acceptsAny,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote) {
        ClusterState state = node.state();
        int near = state.replica(group) != null || context.isForwarded() || context.acceptsAnyReplica()
                ? 0
                : state.replicaInRack(group, node.config().rack());
        Supplier<CompletableFuture<T>> anywhere = () -> onReplica(context, group, acceptsAny, local, remote);
        return near == 0 || near == state.nodeId()
                ? anywhere.get()
                : node.forwarder().runOn(context, near, local, remote).exceptionallyCompose(failure -> anywhere.get());
    }

    /**
     * The result of a read, or else that of the first other replica that can answer. Fails with DATA_DAMAGED only if each replica has
     * the damage, and with UNAVAILABLE if one could not be asked.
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
            List<Integer> others = new CopyOnWriteArrayList<>(node.state().placement(group));
            others.remove((Integer) node.state().nodeId());
            others.removeAll(node.state().damaged().stoppedNodes(group));
            RequestContext retries = context.withDeadline(Comparators.min(PATIENCE, context.left()));
            return node.forwarder()
                    .retry(
                            retries,
                            group,
                            () -> ask(
                                    others.iterator(),
                                    others,
                                    context,
                                    to -> remote.apply(to, current),
                                    Errors.refusal(failure)));
        });
    }

    /** @param undamaged the replicas that have not reported the damage, in this round or an earlier one */
    private <R> CompletableFuture<R> ask(
            Iterator<Integer> round,
            List<Integer> undamaged,
            RequestContext context,
            Function<Channel, ListenableFuture<R>> request,
            Refusal damage) {
        if (!round.hasNext()) {
            return CompletableFuture.failedFuture(undamaged.isEmpty() ? everywhere(damage) : unavailable(damage));
        }
        Integer other = round.next();
        if (node.state().isDown(other)) {
            return ask(round, undamaged, context, request, damage);
        }
        return node.forwarder()
                .runOn(context, other, () -> CompletableFuture.<R>failedFuture(damage), request)
                .exceptionallyCompose(failure -> {
                    if (isDamage(failure)) {
                        undamaged.remove(other);
                    }
                    return ask(round, undamaged, context, request, damage);
                });
    }

    /** The failure of a request that only a leader can answer. Its damage passes if another replica can take over. */
    public static Refusal ofLeader(ClusterState state, GroupId group, Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        return isDamage(refusal) && !state.damaged().nodes(group).containsAll(state.placement(group))
                ? unavailable(refusal)
                : refusal;
    }

    private static Refusal everywhere(Refusal damage) {
        return Refusal.of(
                damage.reason(),
                "restore a backup, or continue after these records: no replica can read them (" + damage.message()
                        + ")",
                Map.of(EVERYWHERE, "true"));
    }

    private static Refusal unavailable(Refusal damage) {
        return Refusal.later(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "try again: a replica is damaged, and no intact one has answered yet (" + damage.message() + ")",
                Duration.ofSeconds(1));
    }

    /** Whether a read has failed because no replica can read the records. */
    public static boolean isDamagedEverywhere(Refusal refusal) {
        return refusal.facts().containsKey(EVERYWHERE);
    }

    private static boolean isDamage(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_DATA_DAMAGED;
    }
}
