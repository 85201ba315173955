package io.holdfast.node.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransaction;
import io.holdfast.consensus.transaction.ReplicaTransactions;
import io.holdfast.consensus.transaction.coordinator.Participants;
import io.holdfast.internal.v1.GetTransactionalIdRequest;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ForgottenTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts transactions that are open in a partition although their coordinator does not know them. Only a recovery causes that: the shard has
 * lost the transaction, or the partition has lost its end. The metadata list each one before it is aborted. Any thread.
 */
public final class ForgottenTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(ForgottenTransactions.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final TransactionCoordinators coordinators;
    private final Participants participants;
    private volatile CompletableFuture<?> lastTick = CompletableFuture.completedFuture(null);

    ForgottenTransactions(NodeContext node, TransactionCoordinators coordinators, Participants participants) {
        this.node = node;
        this.coordinators = coordinators;
        this.participants = participants;
    }

    /** Checks all transactions that are open in the replicas of this node. */
    public CompletableFuture<?> abortAll() {
        return abort(
                replica -> replica.group().members().stream()
                        .anyMatch(member -> member.nodeId() == node.state().nodeId()),
                Long.MAX_VALUE);
    }

    /** Checks the overdue transactions of the partitions that this node leads. The next tick repeats a check that fails. */
    void tick() {
        if (lastTick.isDone()) {
            lastTick = abort(replica -> replica.group().isReadyLeader(), WallClock.millis());
        }
    }

    private CompletableFuture<?> abort(Predicate<PartitionReplica> isChecked, long deadlineMsMax) {
        return GrpcFutures.outsideRequest(() -> GrpcFutures.all(node.state().openReplicas().stream()
                .filter(replica -> replica.damage() == null && isChecked.test(replica))
                .map(replica ->
                        CompletableFuture.completedFuture(replica).thenCompose(one -> abortIn(one, deadlineMsMax)))
                .toList()));
    }

    private CompletableFuture<List<Void>> abortIn(PartitionReplica replica, long deadlineMsMax) {
        List<OpenTransaction> open =
                replica.component(ReplicaTransactions.class).isActive() ? replica.openTransactions() : List.of();
        return GrpcFutures.all(open.stream()
                .map(OpenTransaction::stamp)
                .filter(stamp -> stamp.getDeadlineMs() <= deadlineMsMax)
                .map(stamp -> isKnown(stamp)
                        .thenCompose(isKnown ->
                                isKnown ? CompletableFuture.<Void>completedFuture(null) : abortIfOpen(replica, stamp)))
                .toList());
    }

    /** Creates the shards if recovered metadata lack them. */
    private CompletableFuture<Boolean> isKnown(TransactionStamp stamp) {
        RequestContext context = node.ownRequest().withDeadline(PATIENCE);
        return coordinators
                .shard(context, stamp.getId())
                .thenCompose(shard -> coordinators.get(
                        context,
                        GetTransactionalIdRequest.newBuilder()
                                .setId(stamp.getId())
                                .build()))
                .thenApply(found -> found.getRow().getActive().getStamp().equals(stamp));
    }

    /** A coordinator also forgets a transaction that has ended everywhere. After the barrier, the replica knows of such an end. */
    private CompletableFuture<Void> abortIfOpen(PartitionReplica replica, TransactionStamp stamp) {
        return replica.barrier()
                .thenComposeAsync(
                        ok -> replica.openTransactions().stream()
                                .filter(open -> open.stamp().equals(stamp))
                                .findAny()
                                .map(open -> recordAndAbort(replica.group().group(), open))
                                .orElse(CompletableFuture.completedFuture(null)),
                        node.executor());
    }

    private CompletableFuture<Void> recordAndAbort(GroupId group, OpenTransaction open) {
        TopicRow topic = node.state().image().topicIncludingDeleted(group.topicId());
        if (topic == null) {
            return CompletableFuture.completedFuture(null);
        }
        TransactionStamp stamp = open.stamp();
        ForgottenTransaction.Builder listed = ForgottenTransaction.newBuilder()
                .setTransactionalId(stamp.getId())
                .setTopic(topic.getName())
                .setPartition(group.partition());
        Optional.ofNullable(open.firstOffset()).ifPresent(listed::setFirstOffset);
        TransactionEnd abort = TransactionEnd.newBuilder()
                .setProducerId(stamp.getProducerId())
                .setNumber(stamp.getNumber())
                .setDeadlineMs(stamp.getDeadlineMs())
                .build();
        LOG.warn(
                "aborting a transaction of '{}' in {}/{}, because its decision is lost",
                stamp.getId(),
                topic.getName(),
                group.partition());
        return node.metadata()
                .submit(MetadataCommand.newBuilder().setRecordForgotten(listed).build(), PATIENCE)
                .thenCompose(reply -> participants.end(abort, List.of(ParticipantLeaders.participant(group))))
                .thenAccept(ended -> {
                    if (ended.isEmpty()) {
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "try again: " + group + " has not applied an abort");
                    }
                });
    }
}
