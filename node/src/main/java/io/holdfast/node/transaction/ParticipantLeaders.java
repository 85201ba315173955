package io.holdfast.node.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.coordinator.Participants;
import io.holdfast.internal.v1.EndTransactionsRequest;
import io.holdfast.internal.v1.EndTransactionsResponse;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Applies the end of a transaction at the leaders of its participants, with one request for each node. Any thread. */
final class ParticipantLeaders implements Participants {
    /** After this time, the coordinator asks again, because the participant may have another leader by now. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    private final NodeContext node;
    private final ClusterState state;

    ParticipantLeaders(NodeContext node) {
        this.node = node;
        this.state = node.state();
    }

    static Participant participant(GroupId group) {
        return Participant.newBuilder()
                .setTopicId(group.topicId())
                .setPartition(group.partition())
                .build();
    }

    private static GroupId group(Participant participant) {
        return GroupId.ofPartition(participant.getTopicId(), participant.getPartition());
    }

    @Override
    public CompletableFuture<List<Participant>> end(TransactionEnd end, Collection<Participant> participants) {
        List<CompletableFuture<List<Participant>>> parts = new ArrayList<>();
        Map<Integer, List<Participant>> byLeader = new HashMap<>();
        for (Participant participant : participants) {
            GroupId group = group(participant);
            int leader = state.leader(group);
            if (state.isRemoved(group)) {
                parts.add(CompletableFuture.completedFuture(List.of(participant)));
            } else if (leader == 0) {
                parts.add(endAtLeader(end, List.of(participant)));
            } else {
                byLeader.computeIfAbsent(leader, id -> new ArrayList<>()).add(participant);
            }
        }
        byLeader.values().forEach(some -> parts.add(endTogether(end, some)));
        return joined(parts);
    }

    /** Those that their supposed leader does not end are tried one by one, so that one without a leader does not hold back the others. */
    private CompletableFuture<List<Participant>> endTogether(TransactionEnd end, List<Participant> participants) {
        return endAtLeader(end, participants).thenCompose(ended -> {
            Set<Participant> left = new HashSet<>(participants.size() == 1 ? List.of() : participants);
            ended.forEach(left::remove);
            List<CompletableFuture<List<Participant>>> parts =
                    new ArrayList<>(List.of(CompletableFuture.completedFuture(ended)));
            left.forEach(participant -> parts.add(endAtLeader(end, List.of(participant))));
            return joined(parts);
        });
    }

    private static CompletableFuture<List<Participant>> joined(List<CompletableFuture<List<Participant>>> parts) {
        return GrpcFutures.all(parts)
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    /** Sends the end to the leader of the first participant. Never fails. */
    private CompletableFuture<List<Participant>> endAtLeader(TransactionEnd end, List<Participant> participants) {
        EndTransactionsRequest request = EndTransactionsRequest.newBuilder()
                .setEnd(end)
                .addAllParticipants(participants)
                .build();
        return GrpcFutures.outsideRequest(() -> node.forwarder()
                        .run(
                                node.ownRequest().withDeadline(ATTEMPT),
                                group(participants.get(0)),
                                () -> endHere(request),
                                leader -> TransactionNodeServiceGrpc.newFutureStub(leader)
                                        .endTransactions(request)))
                .handle((response, failure) -> failure == null ? response.getEndedList() : List.<Participant>of())
                .completeOnTimeout(List.of(), ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Applies the end at the participants that this node leads. If it leads none, it fails with a hint to the first one's leader. */
    CompletableFuture<EndTransactionsResponse> endHere(EndTransactionsRequest request) {
        return GrpcFutures.settled(request.getParticipantsList().stream()
                        .map(participant -> endHere(request.getEnd(), participant))
                        .toList())
                .thenApply(ended ->
                        EndTransactionsResponse.newBuilder().addAllEnded(ended).build());
    }

    private CompletableFuture<Participant> endHere(TransactionEnd end, Participant participant) {
        PartitionReplica replica = state.replica(group(participant));
        if (replica == null) {
            return CompletableFuture.failedFuture(Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, ""));
        }
        return replica.activate()
                .thenCompose(ok -> replica.writes().endTransaction(end))
                .thenApply(ok -> participant);
    }
}
