package io.holdfast.consensus.ratis.host;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupFailure.Reason;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.ClosedRatisLog;
import io.holdfast.consensus.ratis.DivisionInternals;
import io.holdfast.consensus.ratis.ProposedMessage;
import io.holdfast.consensus.ratis.RaftBytes;
import io.holdfast.consensus.ratis.RatisIds;
import io.holdfast.consensus.ratis.RatisMachine;
import io.holdfast.consensus.ratis.transport.TransportType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** The local replica of a group on Ratis. See {@link ReplicatedGroup} for its threads. */
final class RatisGroup implements ReplicatedGroup {
    private static final Duration STEP_DOWN_TIMEOUT = Duration.ofSeconds(3);

    private final RatisHost host;
    private final GroupId group;
    private final Peer self;
    private final RatisRequests requests;
    /** Null while hibernated. */
    private volatile RaftServer.@Nullable Division division;

    private volatile ClosedState closedState;
    private volatile Participation participation = Participation.FULL;
    private volatile long graceMs;

    RatisGroup(RatisHost host, GroupId group, Peer self, RatisRequests requests, ClosedState closedState) {
        this.host = host;
        this.group = group;
        this.self = self;
        this.requests = requests;
        this.closedState = closedState;
    }

    @Override
    public void open(List<Peer> peers, GroupMachine machine) throws IOException {
        division = host.open(group, peers, machine);
        host.accept(this);
    }

    @Override
    public ClosedState close() throws IOException {
        host.close(group);
        ClosedState now = new ClosedState(term(), endOnDisk(), List.copyOf(members()));
        closedState = now;
        division = null;
        return now;
    }

    /** The last entry on disk. The replica may have acknowledged entries that it had not applied when it was closed. */
    private EntryId endOnDisk() throws IOException {
        EntryId[] end = {logEnd()};
        host.store(group)
                .forEachAfter(appliedIndex(), entry -> end[0] = new EntryId(entry.getTerm(), entry.getIndex()));
        return end[0];
    }

    @Override
    public void delete() throws IOException {
        if (isOpen()) {
            host.close(group);
        }
        host.delete(group);
    }

    @Override
    public boolean isOpen() {
        return division != null;
    }

    @Override
    public ClosedState closedState() {
        return closedState;
    }

    @Override
    public GroupId group() {
        return group;
    }

    @Override
    public boolean isLeader() {
        RaftServer.Division open = division;
        return open != null && leads(open);
    }

    @Override
    public boolean isReadyLeader() {
        RaftServer.Division open = division;
        return open != null && leads(open) && open.getInfo().isLeaderReady();
    }

    /** A replica that has stopped or was deleted still has its last role. */
    private boolean leads(RaftServer.Division open) {
        return participation == Participation.FULL
                && open.getInfo().isLeader()
                && open.getInfo().isAlive();
    }

    @Override
    public int leaderNode() {
        RaftServer.Division open = division;
        RaftPeerId leader = open == null ? null : open.getInfo().getLeaderId();
        return leader == null ? 0 : participation.leaderNode(RatisIds.nodeId(leader), self.nodeId());
    }

    @Override
    public long term() {
        RaftServer.Division open = division;
        return open == null ? closedState.term() : open.getInfo().getCurrentTerm();
    }

    @Override
    public long appliedIndex() {
        RaftServer.Division open = division;
        return open == null
                ? closedState.end().index()
                : open.getStateMachine().getLastAppliedTermIndex().getIndex();
    }

    @Override
    public void recallCommit(EntryId committed) {
        RaftServer.Division open = division;
        try {
            if (open != null && RatisIds.of(committed).equals(open.getRaftLog().getTermIndex(committed.index()))) {
                open.getRaftLog().updateCommitIndex(committed.index(), term(), false);
                DivisionInternals.wakeApplier(open);
            }
        } catch (IllegalArgumentException | IllegalStateException closedMeanwhile) {
            // A closed replica applies nothing.
        }
    }

    @Override
    public long committedIndex() {
        RaftServer.Division open = division;
        return open == null ? closedState.end().index() : open.getRaftLog().getLastCommittedIndex();
    }

    @Override
    public EntryId logEnd() {
        RaftServer.Division open = division;
        if (open == null) {
            return closedState.end();
        }
        // Ratis closes the log of a replica that is no longer a member.
        TermIndex last = open.getRaftLog().isOpened() ? open.getRaftLog().getLastEntryTermIndex() : null;
        TermIndex applied = open.getStateMachine().getLastAppliedTermIndex();
        TermIndex end = last == null || last.compareTo(applied) < 0 ? applied : last;
        return new EntryId(Math.max(0, end.getTerm()), Math.max(0, end.getIndex()));
    }

    @Override
    public boolean isAlive() {
        RaftServer.Division open = division;
        return open == null || open.getInfo().isAlive();
    }

    @Override
    public boolean isMember() {
        RaftServer.Division open = division;
        if (open == null) {
            return closedState.members().stream().anyMatch(peer -> peer.name().equals(self.name()));
        }
        return isSettled(open)
                && open.getRaftConf().getCurrentPeers().stream()
                        .anyMatch(peer -> peer.getId().equals(RatisIds.of(self)));
    }

    @Override
    public boolean isSettled() {
        RaftServer.Division open = division;
        return open == null || isSettled(open);
    }

    private boolean isSettled(RaftServer.Division open) {
        RaftConfiguration configuration = open.getRaftConf();
        return configuration.getPreviousPeers().isEmpty() && committedIndex() >= configuration.getLogEntryIndex();
    }

    @Override
    public boolean isCandidate() {
        RaftServer.Division open = division;
        return open != null && open.getInfo().getCurrentRole() == RaftPeerRole.CANDIDATE;
    }

    @Override
    public List<Peer> members() {
        RaftServer.Division open = division;
        if (open == null) {
            return closedState.members();
        }
        List<Peer> peers = new ArrayList<>();
        open.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER).forEach(peer -> peers.add(RatisIds.peer(peer)));
        return peers;
    }

    @Override
    public List<Set<String>> voterSets() {
        RaftServer.Division open = division;
        RaftConfiguration voters = open == null ? null : open.getRaftConf();
        return voters == null || voters.getPreviousPeers().isEmpty()
                ? List.of(Peer.names(members()))
                : Stream.of(voters.getCurrentPeers(), voters.getPreviousPeers())
                        .map(peers ->
                                Peer.names(peers.stream().map(RatisIds::peer).toList()))
                        .toList();
    }

    @Override
    public long membersIndex() {
        RaftServer.Division open = division;
        return open == null ? 0 : Math.max(0, open.getRaftConf().getLogEntryIndex());
    }

    @Override
    public int journalPayloadBytesMax() {
        return Math.min(PayloadStore.WRITTEN_ONCE_BYTES_MIN - 1, host.entryBytesMax());
    }

    @Override
    public CompletableFuture<ByteBuffer> propose(NewEntry entry) {
        ProposedMessage message = new ProposedMessage(entry, host.entryBytesMax());
        return answer(
                submit(message, RaftClientRequest.writeRequestType()),
                message::isAppended,
                reply -> RaftBytes.buffer(reply.getMessage().getContent()));
    }

    @Override
    public EntryId readLog(EntryId applied, EntryLog.Visitor visitor) throws IOException {
        EntryId last = new ClosedRatisLog(host.store(group)::forEachAfter).forEachAfter(applied.index(), visitor);
        return last.equals(EntryId.NONE) ? applied : last;
    }

    @Override
    public EntryId storedEnd(EntryId checkpoint) throws IOException {
        return host.store(group).end(checkpoint);
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        RaftServer.Division open = division;
        if (open == null) {
            return CompletableFuture.failedFuture(closed());
        }
        // Ratis' own confirmation is not sufficient; see LeaderConfirmation. The order is irrelevant, because both
        // start after the call.
        return answer(
                TransportType.confirmLeader(open)
                        .thenCombine(submit(Message.EMPTY, RaftClientRequest.readRequestType()), (ok, reply) -> reply),
                () -> false,
                reply -> null);
    }

    private static GroupFailure closed() {
        return new GroupFailure(Reason.UNAVAILABLE, false, "the replica is hibernated");
    }

    private static <T extends @Nullable Object> CompletableFuture<T> answer(
            CompletableFuture<RaftClientReply> request,
            BooleanSupplier isAppended,
            Function<RaftClientReply, T> value) {
        CompletableFuture<T> result = new CompletableFuture<>();
        request.whenComplete((reply, exception) -> {
            GroupFailure failure = RatisFailures.of(reply, exception, isAppended.getAsBoolean());
            if (failure == null) {
                result.complete(value.apply(reply));
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private CompletableFuture<RaftClientReply> submit(Message message, RaftClientRequest.Type type) {
        RaftServer.Division open = division;
        if (participation == Participation.NONE) {
            return CompletableFuture.failedFuture(GroupFailure.diskHangs(false));
        }
        return open == null ? CompletableFuture.failedFuture(closed()) : requests.submit(open, message, type);
    }

    @Override
    public boolean isCaughtUp(int nodeId) {
        RaftServer.Division open = division;
        return open != null && new Followers(open, self).isCaughtUp(nodeId);
    }

    @Override
    public List<Integer> silentMembers() {
        RaftServer.Division open = division;
        return open == null ? List.of() : new Followers(open, self).silent();
    }

    @Override
    public boolean isAtPeace() {
        RaftServer.Division open = division;
        if (open == null || !isReadyLeader() || !isMember()) {
            return false;
        }
        long end = logEnd().index();
        return committedIndex() == end && appliedIndex() == end && new Followers(open, self).allCommitted(end);
    }

    @Override
    public void electWithout(int deadNode) {
        RaftServer.Division open = division;
        RaftPeerId leader = open == null ? null : open.getInfo().getLeaderId();
        if (open != null
                && participation == Participation.FULL
                && leader != null
                && RatisIds.nodeId(leader) == deadNode
                && open.getInfo().isFollower()) {
            requests.startElection(open, leader, term());
        }
    }

    @Override
    public void elect() {
        RaftServer.Division open = division;
        if (open != null
                && participation == Participation.FULL
                && !TransportType.awaitsElection(open)
                && open.getInfo().getLeaderId() == null
                && open.getInfo().isFollower()) {
            requests.startElection(open, RatisIds.of(self), term());
        }
    }

    /** To step down stores nothing, but needs the group's lock. If a thread hangs with that lock, the other members still elect a leader. */
    @Override
    public void setParticipation(Participation wanted) {
        boolean wasLeader = isLeader();
        participation = wanted;
        if (wasLeader && wanted != Participation.FULL) {
            host.runBlocking(
                    () -> requests.transferLeadership(null, STEP_DOWN_TIMEOUT).exceptionally(deposed -> null));
        }
    }

    Participation participation() {
        return participation;
    }

    @Override
    public void setGraceMs(long millis) {
        graceMs = millis;
    }

    long graceMs() {
        return graceMs;
    }

    @Override
    public CompletableFuture<Void> setMembers(List<Peer> members) {
        return requests.setMembers(members);
    }

    /** Ratis refuses a transfer while a new member catches up, and waits for that member as long as it answers. */
    @Override
    public CompletableFuture<Void> resign(Peer to, Duration timeout) {
        return transferLeadership(to, timeout)
                .exceptionallyCompose(refused -> requests.transferLeadership(null, timeout));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(Peer to, Duration timeout) {
        return requests.transferLeadership(to, timeout);
    }

    @Override
    public CompletableFuture<Void> checkpoint() {
        RaftServer.Division open = division;
        if (open != null && appliedIndex() == 0) {
            // Ratis treats a missing checkpoint like one of entry 0, and so never takes one of that entry.
            try {
                RatisMachine.of(open).machine().checkpoint();
                return CompletableFuture.completedFuture(null);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return requests.checkpoint();
    }
}
