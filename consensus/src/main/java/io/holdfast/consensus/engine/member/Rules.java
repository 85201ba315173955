package io.holdfast.consensus.engine.member;

import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The decisions on which the safety of Raft rests. Everything else only concerns progress. {@code RulesTest} breaks each of them and
 * expects the simulation to notice. docs/model checks the most important ones in TLA+.
 */
class Rules {
    /** A member votes once per term. */
    boolean isFree(@Nullable String votedFor, String candidate) {
        return votedFor == null || votedFor.equals(candidate);
    }

    /**
     * A new replica knows no members. It may replace one that was deleted, with its votes and entries. A member that has missed this change
     * still counts on it, and could win an election without the entries that were committed since. So the new replica neither votes nor
     * stores entries until it has a checkpoint that includes the change.
     */
    boolean takesPart(Members known) {
        return !known.isEmpty();
    }

    /** A leader must have everything that is committed, so the log of a candidate must not end before the voter's. */
    boolean isUpToDate(Message.VoteRequest candidate, long lastIndex, long lastTerm) {
        return candidate.lastTerm() > lastTerm
                || (candidate.lastTerm() == lastTerm && candidate.lastIndex() >= lastIndex);
    }

    /** Entries follow only the entry that they follow in the leader's log. */
    boolean isSameEntry(long ownTerm, long leadersTerm) {
        return ownTerm == leadersTerm;
    }

    /** A leader commits an entry of an earlier term only together with one of its own. A later leader could replace it otherwise. */
    boolean isOfOwnTerm(long entryTerm, long leadersTerm) {
        return entryTerm == leadersTerm;
    }

    /** While voters change, both the new and the outgoing ones must agree. */
    boolean isMajority(Members members, Predicate<String> agrees) {
        return members.isMajority(agrees);
    }

    /** See {@link #isMajority}. */
    long majorityHas(Members members, ToLongFunction<String> index) {
        return members.majorityHas(index);
    }

    /** An entry counts for the majority when it is on disk. */
    long acknowledged(long written, long flushed) {
        return Math.min(written, flushed);
    }

    /** Voters change one step after the other: the leader starts a change only when it knows that the previous one is committed. */
    boolean mayChange(long membersIndex, long commit) {
        return membersIndex <= commit;
    }

    /** A leader answers a read only if a majority has confirmed, after the read was asked for, that it knows no newer leader. */
    boolean isConfirmed(long round, long confirmedRound) {
        return round <= confirmedRound;
    }
}
