package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.v1.DescribeRecoveryRequest;
import io.holdfast.v1.DescribeRecoveryResponse;
import io.holdfast.v1.FinishRecoveryRequest;
import io.holdfast.v1.FinishRecoveryResponse;
import io.holdfast.v1.LostPartition;
import io.holdfast.v1.PlanRecoveryRequest;
import io.holdfast.v1.PlanRecoveryResponse;
import io.holdfast.v1.RecoveryServiceGrpc;
import io.holdfast.v1.StartRecoveryRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Continues partitions that have lost the majority of their replicas for good. This can lose acknowledged writes. Methods block and throw
 * {@link HoldfastException}. Each can be repeated. Thread-safe.
 */
public final class RecoveryAdmin {
    private final UnaryCalls calls;

    /**
     * How far a recovery is.
     *
     * @param awaitedNodes the nodes that have the next steps. Without any, the partitions that are left need a new plan
     */
    public record Status(int partitionsLeft, List<Integer> awaitedNodes) {}

    /**
     * A transaction that was aborted in one partition because its decision was lost. Other partitions may have committed it.
     *
     * @param firstOffset null if it had no records in the log of that partition
     */
    public record Abort(
            String transactionalId,
            String topic,
            int partition,
            @Nullable Long firstOffset) {}

    /** Offsets whose records were damaged in the survivor. The second one is exclusive. */
    public record Dropped(String topic, int partition, long fromOffset, long untilOffset) {}

    RecoveryAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Finds the partitions that have no majority without the data of these nodes and without the replicas that damage has stopped.
     *  Changes nothing.
     *
     * @param skip how many offsets each partition leaves unused; 0 for the least, a billion
     * @param acceptEmpty whether partitions without a survivor start empty. It needs a skip above all their offsets
     */
    public RecoveryPlan plan(List<Integer> lostNodes, long skip, boolean acceptEmpty) {
        PlanRecoveryResponse plan = calls.repeat(
                RecoveryServiceGrpc::newBlockingStub,
                service -> service.planRecovery(request(lostNodes, skip, acceptEmpty)));
        return new RecoveryPlan(
                plan.getPlanId(),
                List.copyOf(lostNodes),
                skip,
                acceptEmpty,
                plan.getPartitionsList().stream().map(RecoveryAdmin::partition).toList(),
                List.copyOf(plan.getWarningsList()),
                List.copyOf(plan.getObstaclesList()));
    }

    private static PlanRecoveryRequest request(List<Integer> lostNodes, long skip, boolean acceptEmpty) {
        return PlanRecoveryRequest.newBuilder()
                .addAllLostNodes(lostNodes)
                .setSkip(skip)
                .setAcceptEmpty(acceptEmpty)
                .build();
    }

    private static RecoveryPlan.Partition partition(LostPartition lost) {
        return new RecoveryPlan.Partition(
                lost.getPartition().getTopic(),
                lost.getPartition().getPartition(),
                lost.getSurvivorNode(),
                lost.getCertainEndOffset(),
                lost.getEndOffset(),
                lost.hasLastAppendTime() ? CommonMessages.fromProto(lost.getLastAppendTime()) : null,
                lost.getNextOffset());
    }

    /**
     * Starts the recovery. The nodes carry it out in the background.
     *
     * @throws HoldfastException INVALID_REQUEST if the plan has an obstacle, or is out of date
     */
    public void start(RecoveryPlan plan) {
        StartRecoveryRequest request = StartRecoveryRequest.newBuilder()
                .setPlan(request(plan.lostNodes(), plan.skip(), plan.acceptEmpty()))
                .setPlanId(plan.id())
                .build();
        calls.repeat(RecoveryServiceGrpc::newBlockingStub, service -> service.startRecovery(request));
    }

    /** How many partitions are not recovered yet. */
    public Status status() {
        DescribeRecoveryResponse status = calls.repeat(
                RecoveryServiceGrpc::newBlockingStub,
                service -> service.describeRecovery(DescribeRecoveryRequest.getDefaultInstance()));
        return new Status(status.getPartitionsLeft(), List.copyOf(status.getAwaitedNodesList()));
    }

    /**
     * Aborts the transactions whose decision was lost, without waiting for their timeouts. Call it when no partition is left.
     *
     * @return the last 1,000 such aborts since a recovery was last started
     */
    public List<Abort> finish() {
        return finished().getAbortedList().stream()
                .map(one -> new Abort(
                        one.getTransactionalId(),
                        one.getTopic(),
                        one.getPartition(),
                        one.hasFirstOffset() ? one.getFirstOffset() : null))
                .toList();
    }

    /** The damaged records that the last recovery of each partition has dropped, unless its node has restarted. Call it as {@link #finish}. */
    public List<Dropped> dropped() {
        return finished().getDroppedList().stream()
                .map(one -> new Dropped(one.getTopic(), one.getPartition(), one.getFromOffset(), one.getUntilOffset()))
                .toList();
    }

    private FinishRecoveryResponse finished() {
        return calls.repeat(
                RecoveryServiceGrpc::newBlockingStub,
                service -> service.finishRecovery(FinishRecoveryRequest.getDefaultInstance()));
    }
}
