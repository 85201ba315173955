package io.holdfast.consensus.ratis.transport;

import com.google.common.collect.MapMaker;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Tracks the appends of all connections that are not on disk yet, and delays their answers until they are. Ratis itself answers two kinds
 * of appends too early:
 *
 * <ul>
 *   <li>A leader that gets no answer for a long time sends an append again. Ratis skips entries that are already in its log, and confirms
 *   them even if the first append still waits for its flush.
 *   <li>If entries replace others that were flushed, Ratis counts the new ones as flushed until its log thread has truncated the log. After
 *   that, it confirms entries up to the old end as soon as they are written.
 * </ul>
 *
 * The leader would count such an answer as a copy on disk. If the flush takes too long, or the replica {@link VoteWatch votes} meanwhile,
 * the append fails and the leader repeats it. Any thread. Nothing here is stored.
 */
final class UnflushedAppends {
    private static final long LOOK_MS = 2;

    /** Appends of each open replica. Ratis forgets pending appends when it closes a replica, so they would never complete. */
    private final ConcurrentMap<RaftServer.Division, Queue<Unflushed>> replicas =
            new MapMaker().weakKeys().makeMap();

    /** Stays when {@link #forget} removes the appends, because a vote may be in progress. */
    private final ConcurrentMap<RaftServer.Division, VoteWatch> votes =
            new MapMaker().weakKeys().makeMap();

    private final Executor soon = CompletableFuture.delayedExecutor(LOOK_MS, TimeUnit.MILLISECONDS);
    private final long timeoutMs;

    /**
     * An append that Ratis has not answered.
     *
     * @param replaces whether it may replace existing entries
     */
    private record Unflushed(long firstIndex, boolean replaces) {}

    UnflushedAppends(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /** Completes with Ratis' reply, but not before all entries of the request that the log contains are on disk. */
    CompletableFuture<AppendEntriesReplyProto> run(RaftServer server, AppendEntriesRequestProto request)
            throws IOException {
        int entries = request.getEntriesCount();
        if (entries == 0) {
            return server.appendEntriesAsync(request);
        }
        RaftServer.Division replica = server.getDivision(InboundCalls.groupOf(request.getServerRequest()));
        RaftLog log = replica.getRaftLog();
        long lastIndex = request.getEntries(entries - 1).getIndex();
        Queue<Unflushed> all = replicas.computeIfAbsent(replica, open -> new ConcurrentLinkedQueue<>());
        VoteWatch watch = watch(replica);
        CompletableFuture<AppendEntriesReplyProto> answer;
        synchronized (all) { // Ratis would refuse one of two simultaneous appends
            Unflushed own = new Unflushed(
                    request.getEntries(0).getIndex(),
                    replaces(log, request.getEntries(0), request.getEntries(entries - 1)));
            all.add(own); // registered before Ratis receives the append, so that a repeated one finds it
            long mark = watch.mark();
            try {
                answer = server.appendEntriesAsync(request).whenComplete((reply, failure) -> all.remove(own));
            } catch (IOException | RuntimeException e) {
                all.remove(own);
                throw e;
            }
            if (watch.hasVotedSince(mark)) { // the entries are in the log now, so later votes take them into account
                return CompletableFuture.failedFuture(
                        new IOException("send the entries again: a vote came in between"));
            }
        }
        return answer.thenCompose(reply -> {
            CompletableFuture<AppendEntriesReplyProto> flushed = new CompletableFuture<>();
            completeWhenFlushed(flushed, reply, () -> isFlushed(all, log, lastIndex), 0);
            return flushed;
        });
    }

    private VoteWatch watch(RaftServer.Division replica) {
        return votes.computeIfAbsent(replica, open -> new VoteWatch());
    }

    /** A request for a vote, which changes the replica's term. */
    interface Vote {
        RequestVoteReplyProto cast() throws IOException;
    }

    /** Votes. Appends whose entries are being added to the log meanwhile are not confirmed. */
    RequestVoteReplyProto vote(RaftServer.Division replica, Vote vote) throws IOException {
        VoteWatch watch = watch(replica);
        watch.begin();
        try {
            return vote.cast();
        } finally {
            watch.end();
        }
    }

    boolean hasVotedWithin(RaftServer.Division replica, long millis) {
        return watch(replica).hasBegunWithin(millis);
    }

    private static boolean replaces(RaftLog log, LogEntryProto first, LogEntryProto last) {
        TermIndex end = log.getLastEntryTermIndex();
        return end != null && end.getIndex() >= first.getIndex() && end.getTerm() < last.getTerm();
    }

    /** Checks in this order: if no entry is being replaced, the flush index of Ratis is correct. */
    private static boolean isFlushed(Queue<Unflushed> all, RaftLog log, long lastIndex) {
        return all.stream().noneMatch(one -> one.replaces && one.firstIndex <= lastIndex)
                && log.getFlushIndex() >= lastIndex;
    }

    private void completeWhenFlushed(
            CompletableFuture<AppendEntriesReplyProto> answer,
            AppendEntriesReplyProto reply,
            BooleanSupplier isFlushed,
            long waitedMs) {
        if (reply.getResult() != AppendResult.SUCCESS || isFlushed.getAsBoolean()) {
            answer.complete(reply);
        } else if (waitedMs >= timeoutMs) {
            answer.completeExceptionally(new TimeoutException("the entries are not on disk yet"));
        } else {
            soon.execute(() -> completeWhenFlushed(answer, reply, isFlushed, waitedMs + LOOK_MS));
        }
    }

    /**
     * Whether entries of this replica may currently be replaced. A leader counts entries as its own copies if Ratis reports them as
     * flushed, so this replica must not become leader meanwhile. Waits until no entries are being added to the log: they could replace those
     * of the new leader.
     */
    boolean isReplacing(RaftServer.Division replica) {
        Queue<Unflushed> all = replicas.get(replica);
        if (all == null) {
            return false;
        }
        synchronized (all) {
            return all.stream().anyMatch(Unflushed::replaces);
        }
    }

    /** Removes the appends of a replica whose log is replaced by a checkpoint. Ratis will not answer them any more. */
    void forget(RaftServer.Division replica) {
        replicas.remove(replica);
    }
}
