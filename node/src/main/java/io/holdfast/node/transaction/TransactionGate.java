package io.holdfast.node.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.EnlistRequest;
import io.holdfast.internal.v1.EnlistResponse;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets a transactional write through to a participant that this node leads. It checks the permission for the transactional id, and has the
 * coordinator enlist the participant first, so that no participant can hold a transaction that its coordinator does not know. Any thread.
 */
public final class TransactionGate {
    private final NodeContext node;
    private final TransactionCoordinators coordinators;
    private final StampedWrites<Writer> writes = new StampedWrites<>();

    private record Writer(TransactionRef transaction, GroupId participant) {}

    TransactionGate(NodeContext node, TransactionCoordinators coordinators) {
        this.node = node;
        this.coordinators = coordinators;
    }

    /**
     * Runs a write with the stamp of its transaction. The writes of one transaction to one participant begin in the order of the calls.
     *
     * @param call that the write is part of, for the audit log
     * @param write gives the stamp to the participant, and fails with TRANSACTION_NOT_OPEN if the participant refuses it
     * @throws Refusal if the caller may not use the transactional id, or the request is not valid
     */
    public <T> CompletableFuture<T> write(
            RequestContext context,
            String call,
            TransactionRef transaction,
            GroupId participant,
            Function<TransactionStamp, CompletableFuture<T>> write) {
        EnlistRequest.Builder request = request(context, call, transaction, participant);
        return run(request, participant, () -> knownOrEnlisted(request.build(), participant), write);
    }

    /** As {@link #write}, for the offsets of a consumer group in its shard. The transaction's description then names the group. */
    public <T> CompletableFuture<T> writeOffsets(
            RequestContext context,
            TransactionRef transaction,
            GroupId shard,
            String consumerGroup,
            Function<TransactionStamp, CompletableFuture<T>> write) {
        EnlistRequest.Builder request = request(context, "CommitOffsets", transaction, shard);
        request.getEnlistBuilder().addConsumerGroups(consumerGroup);
        return run(request, shard, () -> enlisted(request.build()), write);
    }

    private EnlistRequest.Builder request(
            RequestContext context, String call, TransactionRef transaction, GroupId participant) {
        node.access().check(context, call, Need.producer(Action.ACTION_PUBLISH, transaction.getId()));
        coordinators.check(transaction.getId());
        return EnlistRequest.newBuilder()
                .setTransaction(TransactionOperations.checked(transaction))
                .setEnlist(TransactionEnlist.newBuilder()
                        .addParticipants(ParticipantLeaders.participant(participant))
                        .setOnlyVerify(transaction.getKeepsEpoch()));
    }

    private <T> CompletableFuture<T> run(
            EnlistRequest.Builder request,
            GroupId participant,
            Supplier<CompletableFuture<TransactionStamp>> stamp,
            Function<TransactionStamp, CompletableFuture<T>> write) {
        return writes.run(
                new Writer(request.getTransaction(), participant),
                stamp,
                known -> write.apply(known).exceptionallyCompose(failure -> explained(request.build(), failure)));
    }

    private CompletableFuture<TransactionStamp> knownOrEnlisted(EnlistRequest request, GroupId participant) {
        TransactionRef transaction = request.getTransaction();
        PartitionReplica replica = node.state().replica(participant);
        if (replica == null || !replica.isOpen() || !replica.group().isReadyLeader()) {
            return enlisted(request);
        }
        return replica.ask(
                        OpenTransactions.TYPE, table -> Optional.ofNullable(table.stampOf(transaction.getProducerId())))
                .filter(open -> open.getEpoch() == transaction.getEpoch()
                        && open.getId().equals(transaction.getId())
                        && !mayHaveLostItsEnd(open, participant))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> enlisted(request));
    }

    /** Whether a transaction can be older than a recovery of the partition. The next one of a producer that keeps its epoch must not join it. */
    private boolean mayHaveLostItsEnd(TransactionStamp open, GroupId participant) {
        PartitionAssignment partition = node.state().image().partition(participant);
        long timeoutMsMax = node.config().transactions().timeoutMax().toMillis();
        return partition != null
                && partition.hasRecovery()
                && open.getDeadlineMs() - timeoutMsMax
                        <= partition.getRecovery().getBeganMs();
    }

    /** If this fails, the participant may be enlisted, but nothing was written to it. */
    private CompletableFuture<TransactionStamp> enlisted(EnlistRequest request) {
        return GrpcFutures.outsideRequest(() -> coordinators.enlist(node.ownRequest(), request))
                .thenApply(EnlistResponse::getStamp)
                .exceptionally(failure -> {
                    Refusal refusal = Errors.ofRead(failure);
                    // A hint to the coordinator's leader would lead the client away from the participant's.
                    throw switch (refusal.reason()) {
                        case ERROR_REASON_NOT_LEADER, ERROR_REASON_DEADLINE_EXPIRED ->
                            Refusal.later(
                                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                                    refusal.facts().containsKey("leader_node")
                                            ? "try again in a moment: the coordinator of the transaction moves"
                                            : refusal.message() + " (at the coordinator of the transaction)",
                                    Duration.ofMillis(100));
                        default -> refusal;
                    };
                });
    }

    /** A participant knows only that a transaction has ended. The coordinator knows whether it has expired or was fenced. */
    private <T> CompletableFuture<T> explained(EnlistRequest request, Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        if (refusal.reason() != ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN
                || refusal.outcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED) {
            return CompletableFuture.failedFuture(refusal);
        }
        EnlistRequest verify = request.toBuilder()
                .setEnlist(request.getEnlist().toBuilder().setOnlyVerify(true))
                .build();
        return enlisted(verify).handle((stamp, cause) -> {
            Refusal why = cause == null ? refusal : Errors.refusal(cause);
            throw switch (why.reason()) {
                case ERROR_REASON_TRANSACTION_EXPIRED, ERROR_REASON_PRODUCER_FENCED -> why;
                default -> refusal;
            };
        });
    }
}
