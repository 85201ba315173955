package io.holdfast.consensus.ratis.transport;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;

/**
 * A round of heartbeats that proves to a leader that there was no newer leader when the round began: a majority must answer, in the
 * leader's term, heartbeats that were sent after that (Ongaro, Consensus: Bridging Theory and Practice, section 6.4).
 *
 * <p>It replaces Ratis' own rounds, which are not sufficient. Ratis remembers the highest index it has confirmed, and allows reads at that
 * index without a new round. Reads that arrive during a round also share its answers. Between two writes, a leader that was paused or lost
 * its connections could therefore continue to confirm itself. With its own rounds disabled, Ratis only returns the committed index and
 * waits until it is applied.
 *
 * <p>Ratis may determine this index while the round is in progress. If the index belongs to a later term than the round, or this replica
 * did not lead when the round began, then that term began after the read arrived. Ratis returns no index before the first entry of a term
 * is committed, and the majority that committed it proves the same as a round.
 */
final class LeaderConfirmation {
    private final RaftServer.Division division;
    private final long term;
    private final Map<PipelinedAppender, CompletableFuture<Void>> rounds = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    private LeaderConfirmation(RaftServer.Division division) {
        this.division = division;
        this.term = division.getInfo().getCurrentTerm();
    }

    /**
     * Completes when the leadership is confirmed, or at once if this replica does not lead. Fails with {@link NotLeaderException} if it
     * loses its leadership meanwhile. Any thread.
     */
    static CompletableFuture<Void> of(RaftServer.Division division, LeaderAppenders appenders) {
        LeaderConfirmation confirmation =
                new LeaderConfirmation(division); // reads the term first, then whether this replica leads in it
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.completedFuture(null);
        }
        confirmation.ask(appenders);
        return confirmation.result;
    }

    /** A new leader starts its appenders one after the other, and the first may be that of a dead node. So later ones are asked too. */
    private void ask(LeaderAppenders appenders) {
        RaftGroupId group = division.getMemberId().getGroupId();
        appenders.watch(group, later -> await(round(later)), result);
        appenders.of(group).stream().map(this::round).toList().forEach(this::await);
        look(); // there may be no followers, not yet or no longer
    }

    private CompletableFuture<Void> round(PipelinedAppender appender) {
        CompletableFuture<Void> answer = appender.confirm(term);
        CompletableFuture<Void> earlier = rounds.putIfAbsent(appender, answer);
        result.whenComplete((ok, failure) -> answer.cancel(false));
        return earlier == null ? answer : earlier;
    }

    private void await(CompletableFuture<Void> round) {
        round.whenComplete((ok, failure) -> look());
    }

    private void look() {
        boolean isOver = rounds.values().stream().allMatch(CompletableFuture::isDone); // no answer can come after this
        Set<RaftPeerId> confirming = rounds.entrySet().stream()
                .filter(round -> round.getValue().isDone() && !round.getValue().isCompletedExceptionally())
                .map(round -> round.getKey().getFollowerId())
                .collect(Collectors.toSet());
        if (Majority.has(division, confirming::contains)) {
            result.complete(null);
        } else if (isOver) {
            result.completeExceptionally(new NotLeaderException(division.getMemberId(), null, List.of()));
        }
    }
}
