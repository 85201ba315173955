package io.holdfast.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A replica that can change its {@link GroupHost} while it is closed, so that its users can keep it. See {@link ReplicatedGroup} for threads. */
public final class MovableGroup implements ReplicatedGroup {
    private volatile ReplicatedGroup current;
    private volatile boolean hasSharedLog;
    private volatile boolean isPaused;

    public MovableGroup(GroupHost host, GroupId group, ClosedState closedState) {
        this.current = host.closed(group, closedState);
        this.hasSharedLog = host.hasSharedLog();
    }

    /** See {@link GroupHost#hasSharedLog}. */
    public boolean hasSharedLog() {
        return hasSharedLog;
    }

    /** Continues on a host that has {@link GroupHost#adopt adopted} the closed replica. */
    public void continueOn(GroupHost host, ClosedState adopted) {
        current = host.closed(group(), adopted);
        hasSharedLog = host.hasSharedLog();
    }

    /** While the replica is paused, it refuses new entries, so that all members can reach the same last one. */
    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    @Override
    public CompletableFuture<ByteBuffer> propose(NewEntry entry) {
        return isPaused
                ? CompletableFuture.failedFuture(
                        new GroupFailure(GroupFailure.Reason.UNAVAILABLE, false, "it moves to another engine"))
                : current.propose(entry);
    }

    // ---- as on the current host

    @Override
    public GroupId group() {
        return current.group();
    }

    @Override
    public void open(List<Peer> peers, GroupMachine machine) throws IOException {
        current.open(peers, machine);
    }

    @Override
    public ClosedState close() throws IOException {
        return current.close();
    }

    @Override
    public void delete() throws IOException {
        current.delete();
    }

    @Override
    public boolean isOpen() {
        return current.isOpen();
    }

    @Override
    public ClosedState closedState() {
        return current.closedState();
    }

    @Override
    public boolean isAlive() {
        return current.isAlive();
    }

    @Override
    public boolean isLeader() {
        return current.isLeader();
    }

    @Override
    public boolean isReadyLeader() {
        return current.isReadyLeader();
    }

    @Override
    public boolean isCandidate() {
        return current.isCandidate();
    }

    @Override
    public int leaderNode() {
        return current.leaderNode();
    }

    @Override
    public long term() {
        return current.term();
    }

    @Override
    public void electWithout(int deadNode) {
        current.electWithout(deadNode);
    }

    @Override
    public void elect() {
        current.elect();
    }

    @Override
    public void setParticipation(Participation participation) {
        current.setParticipation(participation);
    }

    @Override
    public void setGraceMs(long graceMs) {
        current.setGraceMs(graceMs);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(Peer to, Duration timeout) {
        return current.transferLeadership(to, timeout);
    }

    @Override
    public CompletableFuture<Void> resign(Peer to, Duration timeout) {
        return current.resign(to, timeout);
    }

    @Override
    public long appliedIndex() {
        return current.appliedIndex();
    }

    @Override
    public long committedIndex() {
        return current.committedIndex();
    }

    @Override
    public int journalPayloadBytesMax() {
        return current.journalPayloadBytesMax();
    }

    @Override
    public EntryId logEnd() {
        return current.logEnd();
    }

    @Override
    public EntryId readLog(EntryId applied, EntryLog.Visitor visitor) throws IOException {
        return current.readLog(applied, visitor);
    }

    @Override
    public EntryId storedEnd(EntryId checkpoint) throws IOException {
        return current.storedEnd(checkpoint);
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        return current.readBarrier();
    }

    @Override
    public void recallCommit(EntryId committed) {
        current.recallCommit(committed);
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        return current.confirmLeadership();
    }

    @Override
    public CompletableFuture<Void> checkpoint() {
        return current.checkpoint();
    }

    @Override
    public List<Peer> members() {
        return current.members();
    }

    @Override
    public List<Set<String>> voterSets() {
        return current.voterSets();
    }

    @Override
    public long membersIndex() {
        return current.membersIndex();
    }

    @Override
    public boolean isMember() {
        return current.isMember();
    }

    @Override
    public boolean isSettled() {
        return current.isSettled();
    }

    @Override
    public CompletableFuture<Void> setMembers(List<Peer> members) {
        return current.setMembers(members);
    }

    @Override
    public boolean isCaughtUp(int nodeId) {
        return current.isCaughtUp(nodeId);
    }

    @Override
    public List<Integer> silentMembers() {
        return current.silentMembers();
    }

    @Override
    public boolean isAtPeace() {
        return current.isAtPeace();
    }
}
