package io.holdfast.consensus.engine.member;

import java.util.List;

/** What members of a group send to each other. Messages may be lost, late, repeated or out of order. */
public sealed interface Message {
    /** The sender's term, except in trial elections. */
    long term();

    /** What only the leader of a term sends. */
    sealed interface FromLeader extends Message {}

    /**
     * Asks for a vote.
     *
     * @param term for which the vote is asked
     * @param isTrial only asks whether the vote would be granted, and binds nobody
     * @param isTransfer the leader wants this election
     * @param lastIndex last entry in the candidate's log
     */
    record VoteRequest(long term, boolean isTrial, boolean isTransfer, long lastIndex, long lastTerm)
            implements Message {}

    /** @param term of the request if the vote is granted, otherwise of the sender */
    record Vote(long term, boolean isTrial, boolean isGranted) implements Message {}

    /**
     * Entries, or news of what is committed.
     *
     * @param previousIndex the entry before {@code entries}
     * @param commit last committed entry that the leader knows
     * @param isProbe whether the leader needs an answer even if there are no entries
     */
    record Append(long term, long previousIndex, long previousTerm, long commit, boolean isProbe, List<Entry> entries)
            implements FromLeader {
        /** Whether it only tells the follower what is committed. */
        public boolean isOnlyCommit() {
            return !isProbe && entries.isEmpty();
        }
    }

    /**
     * @param matched up to here, the follower's log is equal to the leader's
     * @param flushed up to here, that is also on disk
     * @param commit last committed entry that the follower knows
     * @param awaitsCommits whether the follower wants to learn of each commit at once
     */
    record Appended(long term, long matched, long flushed, long commit, boolean awaitsCommits) implements Message {
        public Appended(long term, long matched, long flushed, long commit) {
            this(term, matched, flushed, commit, false);
        }

        public Appended awaitingCommits() {
            return new Appended(term, matched, flushed, commit, true);
        }
    }

    /**
     * The follower's log has no such previous entry.
     *
     * @param previousIndex of the refused message
     * @param hint the logs may be equal up to here
     */
    record Mismatch(long term, long previousIndex, long hint) implements Message {}

    /** The leader has no entries up to this index any more, so the follower must copy a checkpoint. */
    record CheckpointOffer(long term, long index) implements FromLeader {}

    /**
     * The leader has nothing else to say. Nodes send one list of these for all groups.
     *
     * @param commit last committed entry that the leader knows
     */
    record Leading(long term, long commit) implements FromLeader {}

    /** The receiver has all entries and must take over. */
    record TakeOver(long term) implements FromLeader {}

    /** Asks whether the receiver knows a newer leader. */
    record Confirm(long term, long round) implements FromLeader {}

    record Confirmed(long term, long round) implements Message {}

    /** From a follower. Asks for the index that it must have applied before a linearizable read. */
    record ReadRequest(long term, long ticket) implements Message {}

    record ReadIndex(long term, long ticket, long index) implements Message {}

    /** Answers {@link Leading} for a node that has no open replica of the group. */
    record Absent(long term) implements Message {}

    /** Answers a message of an earlier term. */
    record NewerTerm(long term) implements Message {}
}
