package io.holdfast.node.queue;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.PlanPartitionRedriveRequest;
import io.holdfast.internal.v1.PlanPartitionRedriveResponse;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.RedriveState;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.letters.StoredDeadLetter;
import io.holdfast.node.request.ByPartition;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.RedriveResult;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Asks the leaders of a group's partitions what a redrive would do. Changes nothing. Any thread; does not block. */
final class RedriveForecast {
    private final ClusterState state;
    private final LocalQueues local;
    private final Forwarder forwarder;

    RedriveForecast(ClusterState state, LocalQueues local, Forwarder forwarder) {
        this.state = state;
        this.local = local;
        this.forwarder = forwarder;
    }

    /** Completes with one result per letter, in order. Never fails. */
    CompletableFuture<List<RedriveResult>> of(RequestContext context, GroupRow group, List<StoredDeadLetter> letters) {
        int partitions = state.topic(group).getAssignmentsCount();
        return ByPartition.ask(
                letters,
                letter -> {
                    DeadLetter place = letter.place();
                    return place == null ? partitions : Math.min(place.getPartition(), partitions);
                },
                (partition, part) -> partition < partitions
                        ? ask(context, group, partition, part)
                        : CompletableFuture.completedFuture(Collections.nCopies(
                                part.size(), Redrive.result(RedriveState.REDRIVE_STATE_UNKNOWN, null))),
                failure -> Redrive.result(null, failure));
    }

    private CompletableFuture<List<RedriveResult>> ask(
            RequestContext context, GroupRow group, int partition, List<StoredDeadLetter> letters) {
        PlanPartitionRedriveRequest request = PlanPartitionRedriveRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setPartition(partition)
                .addAllDeadLetters(letters.stream()
                        .map(letter -> Redrive.toInternal(Objects.requireNonNull(letter.place())))
                        .toList())
                .build();
        boolean canCopy = Redrive.canCopy(state, group);
        return forwarder
                .run(
                        context,
                        GroupId.ofPartition(group.getTopicId(), partition),
                        () -> local.planRedrive(request),
                        leader -> GrpcFutures.map(
                                QueueNodeServiceGrpc.newFutureStub(leader).planPartitionRedrive(request),
                                PlanPartitionRedriveResponse::getStatesList))
                .thenApply(states -> IntStream.range(0, letters.size())
                        .mapToObj(i -> states.get(i) == RedriveState.REDRIVE_STATE_GONE
                                        && canCopy
                                        && letters.get(i).hasContent()
                                ? RedriveState.REDRIVE_STATE_REDRIVEN
                                : states.get(i))
                        .map(outcome -> Redrive.result(outcome, null))
                        .toList());
    }
}
