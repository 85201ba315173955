package io.holdfast.consensus.raft;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The local replica of a Raft group, open or closed. A closed replica has no threads or timers, does not take part in its group, and answers
 * from the state it had when it was closed. Any thread, but only one at a time opens, closes or deletes the replica.
 */
public interface ReplicatedGroup {
    GroupId group();

    // ---- opening and closing; these block

    /**
     * Opens the replica.
     *
     * @param peers for a new group, its first members including this node. For an existing group that this node joins, its members without
     *     this node; the replica then does not vote until it is added
     * @param machine a new one, which this replica closes
     */
    void open(List<Peer> peers, GroupMachine machine) throws IOException;

    /**
     * Closes the replica and keeps its data. For Raft this is the same as a stop of the node, so it is safe at any time.
     *
     * @return the state of the replica after it stopped accepting entries. It may have acknowledged entries that it had not applied
     */
    ClosedState close() throws IOException;

    /** Closes the replica if it is open, and deletes its Raft log and votes. */
    void delete() throws IOException;

    boolean isOpen();

    /** The state when the replica was last closed. Each time it is closed, this is a new object. */
    ClosedState closedState();

    /** False after an open replica has stopped by itself. It does so when it is no longer a member of its group. */
    boolean isAlive();

    // ---- who leads

    boolean isLeader();

    /** Whether this replica leads and has applied everything that earlier terms committed. */
    boolean isReadyLeader();

    boolean isCandidate();

    /** The leader's node id; 0 if no leader is known. */
    int leaderNode();

    long term();

    /**
     * Starts an election at once if this replica still follows a leader on that node. For callers that know that the node has failed: it
     * avoids the wait for the election timeout. If the node has not failed, the only cost is an election. May block for a second.
     */
    void electWithout(int deadNode);

    /** Starts an election at once if this replica is open and knows no leader. May block for a second. */
    void elect();

    /** Transfers the leadership to another member. Leader only. */
    CompletableFuture<Void> transferLeadership(Peer to, Duration timeout);

    /** Like {@link #transferLeadership}, but also ends a change of members. Any member may then become the leader. */
    default CompletableFuture<Void> resign(Peer to, Duration timeout) {
        return transferLeadership(to, timeout);
    }

    /**
     * Applies until the next call, also after the replica is closed and opened. A leader gives up its leadership, and its proposals fail.
     * Waits neither for the disk nor for a thread that does. One thread at a time.
     */
    void setParticipation(Participation participation);

    /**
     * Lengthens the timeouts of elections, and those after which a leader steps down, by about this time. Each vote needs several
     * flushes, so with slow disks no election would otherwise end in time. Otherwise like {@link #setParticipation}.
     */
    void setGraceMs(long graceMs);

    // ---- the log

    /** Index of the last entry that this replica has applied; -1 if there is none. */
    long appliedIndex();

    long committedIndex();

    /** The last entry of the local Raft log, or of the last checkpoint if that is newer. */
    EntryId logEnd();

    /** The largest payload that the command of a partition's entry should include. A larger one goes beside the command. */
    int journalPayloadBytesMax();

    /**
     * Proposes an entry on the calling thread. When the method returns, the leader's log contains the entry or the proposal was refused.
     * Proposals of one thread therefore keep their order. The future completes with the result of {@link GroupMachine#apply}, or fails with
     * a {@link GroupFailure}.
     */
    CompletableFuture<ByteBuffer> propose(NewEntry entry);

    /**
     * Completes when this replica has applied everything that was committed when the method was called, according to a leader that a
     * majority has confirmed. A local read after that is linearizable. Fails with a {@link GroupFailure}.
     */
    CompletableFuture<Void> readBarrier();

    /**
     * Lets an open replica apply its log up to an entry that is known to be committed, without a leader. Has no effect if the log lacks the
     * entry. Does not block.
     */
    void recallCommit(EntryId committed);

    /** Completes if a majority answers, after this call, that it knows no newer leader than this replica. */
    default CompletableFuture<Void> confirmLeadership() {
        return isReadyLeader()
                ? readBarrier()
                : CompletableFuture.failedFuture(new IOException("this replica does not lead"));
    }

    /** Requests a checkpoint if entries were applied since the last one. */
    CompletableFuture<Void> checkpoint();

    /**
     * Passes the commands after an applied entry to the visitor, also those that are not known to be committed. Blocks. The replica may be
     * closed. If it is open and its log changes meanwhile, the call can fail.
     *
     * @return the last entry of the log; {@code applied} if there is no later one
     * @throws DamagedLogException after the entries before the damage
     */
    EntryId readLog(EntryId applied, EntryLog.Visitor visitor) throws IOException;

    /**
     * The last entry that a closed replica has stored, even if entries before it are damaged. Blocks.
     *
     * @param checkpoint the last entry of its checkpoint, which is the result if the log has no later one
     * @throws DamagedLogException if the replica may have stored further entries
     */
    EntryId storedEnd(EntryId checkpoint) throws IOException;

    // ---- members

    /** The voting members that the local replica knows. */
    List<Peer> members();

    /** The sets of names of which a leader needs a majority each. There are two while the members change. */
    List<Set<String>> voterSets();

    /** Raft index of the entry that defined the {@link #members}; 0 if there is none or the replica is closed. */
    long membersIndex();

    /**
     * Whether this node is a voting member and no change of members is in progress. Until the change is committed, losing another node can
     * still make the group unavailable.
     */
    boolean isMember();

    /** Whether the current members are committed and no change of them is in progress. */
    boolean isSettled();

    /**
     * Replaces the members. New members first catch up, then the change is committed. Leader only. Refused if as many members are added as
     * stay; see {@link MemberStep}.
     */
    CompletableFuture<Void> setMembers(List<Peer> members);

    /** Whether a member answers this leader and lacks at most the last few entries. False on followers. */
    boolean isCaughtUp(int nodeId);

    /** Nodes of the members that have not answered this leader for two seconds. Empty on followers. */
    List<Integer> silentMembers();

    /** Whether this replica is a ready leader, all entries are applied here, and all members know them as committed. */
    boolean isAtPeace();
}
