package io.holdfast.consensus.ratis.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notices whether a replica voted while it added entries to its log. Ratis (3.3) checks the leader's term first, and adds the entries later,
 * without a lock. In between it can vote for the candidate of a newer term, whose log it compares with its own without these entries. If it
 * then confirmed the entries, the old leader would count them as committed, and the new one would replace them. Any thread.
 */
final class VoteWatch {
    private static final long VOTING = -1;

    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private volatile long beganNanos;

    void begin() {
        beganNanos = System.nanoTime();
        begun.incrementAndGet();
    }

    boolean hasBegunWithin(long millis) {
        return begun.get() > 0 && System.nanoTime() - beganNanos < TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void end() {
        ended.incrementAndGet();
    }

    /** A mark for {@link #hasVotedSince}. */
    long mark() {
        long before = ended.get(); // in this order: a vote that begins in between is noticed
        return begun.get() == before ? before : VOTING;
    }

    /** Whether a vote was in progress at some moment since the mark. */
    boolean hasVotedSince(long mark) {
        return begun.get() != mark;
    }
}
