package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Member;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupFailure.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The linearizable reads that wait at a replica. Each waits for an index from the leader, and until that is applied. Loop thread. */
final class ReadWaiters {
    private static final int WAITING_MAX = 10_000;
    private static final long UNKNOWN = Long.MAX_VALUE;
    private static final long PATIENCE_MS = 3_000;

    private final Map<Long, Waiting> byTicket = new TreeMap<>();
    private final Executor callers;
    /** Begins anywhere, so that a late answer to a read from before a restart does not count for a new read. */
    private long tickets = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);

    /** @param callers runs what follows the results, which may block */
    ReadWaiters(Executor callers) {
        this.callers = callers;
    }

    private static final class Waiting {
        private final CompletableFuture<Void> result;
        private final long untilMs;
        private long index = UNKNOWN;

        Waiting(CompletableFuture<Void> result, long untilMs) {
            this.result = result;
            this.untilMs = untilMs;
        }
    }

    void add(Member member, CompletableFuture<Void> result, long nowMs) {
        if (byTicket.size() >= WAITING_MAX) {
            callers.execute(() ->
                    result.completeExceptionally(new GroupFailure(Reason.OVERLOADED, false, "too many reads wait")));
            return;
        }
        long ticket = ++tickets;
        byTicket.put(ticket, new Waiting(result, nowMs + PATIENCE_MS));
        member.read(ticket);
    }

    boolean isEmpty() {
        return byTicket.isEmpty();
    }

    void readable(long ticket, long index) {
        Waiting read = byTicket.get(ticket);
        if (read != null) {
            read.index = Math.min(read.index, index);
        }
    }

    /** Completes the reads that need no more than this. */
    void applied(long index) {
        if (byTicket.isEmpty()) {
            return;
        }
        end(byTicket.values().stream().filter(read -> read.index <= index).toList(), null);
    }

    /** Asks again for reads without an answer, because a message may be lost, and ends those that have waited too long. */
    void tick(Member member, long nowMs) {
        if (byTicket.isEmpty()) {
            return;
        }
        end(
                byTicket.values().stream().filter(read -> nowMs >= read.untilMs).toList(),
                new GroupFailure(Reason.UNAVAILABLE, false, "no leader has answered"));
        List<Long> unanswered = new ArrayList<>();
        byTicket.forEach((ticket, read) -> {
            if (read.index == UNKNOWN) {
                unanswered.add(ticket);
            }
        });
        unanswered.forEach(member::read);
    }

    void abandon() {
        end(List.copyOf(byTicket.values()), new GroupFailure(Reason.UNAVAILABLE, false, "the replica was closed"));
    }

    private void end(List<Waiting> reads, @Nullable GroupFailure failure) {
        if (reads.isEmpty()) {
            return;
        }
        byTicket.values().removeAll(reads);
        callers.execute(() -> reads.forEach(read -> {
            if (failure == null) {
                read.result.complete(null);
            } else {
                read.result.completeExceptionally(failure);
            }
        }));
    }
}
