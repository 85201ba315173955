package io.holdfast.node.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.queue.MemberCredit;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.SettlePartitionRequest;
import io.holdfast.internal.v1.SettlePartitionResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ByPartition;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.TransactionRef;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Sends the settlements of members to the leaders of the partitions, on this or another node. Any thread; does not block. */
final class SettlementRouter {
    private final ClusterState state;
    private final LocalQueues local;
    private final LeaseTokens tokens;
    private final Forwarder forwarder;
    private final Executor executor;

    SettlementRouter(
            ClusterState state, LocalQueues local, LeaseTokens tokens, Forwarder forwarder, Executor executor) {
        this.executor = ThreadPools.untilStopped(executor);
        this.state = state;
        this.local = local;
        this.tokens = tokens;
        this.forwarder = forwarder;
    }

    /** Completes with one result per settlement. The future itself never fails. */
    CompletableFuture<List<SettleResult>> settle(RequestContext context, GroupRow group, List<Settlement> settlements) {
        return settle(context, group, settlements, null);
    }

    /** @param transaction in which the records are accepted; null for none */
    CompletableFuture<List<SettleResult>> settle(
            RequestContext context,
            GroupRow group,
            List<Settlement> settlements,
            @Nullable TransactionRef transaction) {
        SettleResult[] results = new SettleResult[settlements.size()];
        LeaseSettlement[] read = new LeaseSettlement[results.length];
        List<Integer> places = new ArrayList<>();
        for (int i = 0; i < results.length; i++) {
            try {
                SettlementRules.check(settlements.get(i));
                read[i] = tokens.read(group, settlements.get(i));
                if (transaction == null && countsIfExpired(settlements.get(i))) {
                    read[i] = read[i].toBuilder().setEvenIfExpired(true).build();
                }
                places.add(i);
            } catch (Refusal e) {
                results[i] = refused(e);
            }
        }
        // Neighbouring records become one operation. The sort is stable, so the settlements of one record keep their
        // order.
        places.sort(Comparator.comparingLong(place -> read[place].getOffset()));
        return forwarder
                .runEach(
                        context,
                        places.stream().map(place -> read[place]).toList(),
                        some -> ByPartition.ask(
                                some,
                                LeaseSettlement::getPartition,
                                (partition, part) -> settle(context, group, partition, part, transaction),
                                SettlementRouter::refused),
                        SettleResult::getError)
                .thenApply(answers -> {
                    for (int i = 0; i < answers.size(); i++) {
                        results[places.get(i)] = answers.get(i);
                    }
                    return List.of(results);
                });
    }

    private boolean countsIfExpired(Settlement settlement) {
        return settlement.getEvenIfExpired() && settlement.getOutcome() == Outcome.OUTCOME_ACCEPT;
    }

    private static SettleResult refused(Throwable failure) {
        return SettleResult.newBuilder().setError(Errors.item(failure)).build();
    }

    private CompletableFuture<List<SettleResult>> settle(
            RequestContext context,
            GroupRow group,
            int partition,
            List<LeaseSettlement> settlements,
            @Nullable TransactionRef transaction) {
        GroupId of = state.group(group, partition);
        SettlePartitionRequest.Builder asked = SettlePartitionRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setPartition(partition)
                .addAllSettlements(settlements);
        SettlePartitionRequest request = (transaction == null ? asked : asked.setTransaction(transaction)).build();
        return forwarder
                .runBundled(
                        context,
                        of,
                        () -> local.settle(context, request),
                        QueueNodeServiceGrpc.getSettlePartitionMethod(),
                        () -> request)
                .thenApply(SettlePartitionResponse::getResultsList);
    }

    /** The credit of a member in a partition that this node leads; null if it can have none. */
    @Nullable
    MemberCredit credit(GroupRow group, int partition, int records) {
        return records == 0
                ? null
                : new MemberCredit(records, releases -> executor.execute(() -> release(group, partition, releases)));
    }

    private void release(GroupRow group, int partition, List<LeaseSettlement> releases) {
        RequestContext context = RequestContext.ofNode(state.nodeId());
        forwarder.runEach(
                context,
                releases,
                some -> ByPartition.ask(
                        some,
                        one -> partition,
                        (same, part) -> settle(context, group, partition, part, null),
                        SettlementRouter::refused),
                SettleResult::getError);
    }

    /** Releases records that were leased for a member that no longer waits. */
    void release(GroupRow group, List<Delivery> deliveries) {
        List<Settlement> settlements = new ArrayList<>();
        for (Delivery delivery : deliveries) {
            settlements.add(Settlement.newBuilder()
                    .setLeaseToken(delivery.getLeaseToken())
                    .setOutcome(Outcome.OUTCOME_RELEASE)
                    .build());
        }
        settle(RequestContext.ofNode(state.nodeId()), group, settlements);
    }
}
