package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.GroupView.FollowerView;
import io.holdfast.consensus.engine.member.Member;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupFailure.Reason;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A replica that the {@link SharedHost} runs. It never hibernates, because an idle replica costs nothing but memory. */
final class SharedGroup implements ReplicatedGroup {
    /** A change of members ends without new members that are silent for so long. */
    private static final Duration CHANGE_PATIENCE = Duration.ofSeconds(30);

    private final SharedHost host;
    private final GroupId group;
    private volatile ClosedState closedState;
    /** Null while closed. */
    private volatile @Nullable Opened opened;

    private volatile @Nullable GroupView view;
    private volatile Participation participation = Participation.FULL;
    private volatile long graceMs;
    /** The results of proposals and reads. A loop that waits for the disk cannot fail them. */
    private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();

    private record Opened(OpenGroup replica, GroupMachine machine) {}

    SharedGroup(SharedHost host, GroupId group, ClosedState closedState) {
        this.host = host;
        this.group = group;
        this.closedState = closedState;
    }

    @Override
    public GroupId group() {
        return group;
    }

    // ---- opening and closing

    @Override
    public void open(List<Peer> peers, GroupMachine machine) throws IOException {
        host.links().nodes().recall(peers);
        boolean isOpen = false;
        try {
            machine.open(new SharedLog());
            if (machine.lastApplied().index() < 0) {
                boolean isFounder = Peer.names(peers).contains(host.self().name());
                Members founders = isFounder ? Members.of(Peer.names(peers)) : Members.NONE;
                machine.skip(EntryId.NONE, MembersFormat.encode(founders));
                machine.checkpoint();
            }
            opened = new Opened(host.open(group, machine, changed -> view = changed), machine);
            isOpen = true;
            onLoop(replica -> {
                replica.member()
                        .setMayLead(
                                participation == Participation.FULL, host.loop().nowMs());
                replica.member().setGraceMs(graceMs);
            });
        } finally {
            if (!isOpen) {
                machine.close();
            }
        }
    }

    @Override
    public ClosedState close() throws IOException {
        Opened open = opened;
        if (open != null) {
            CompletableFuture<Void> idle = host.loop().call(() -> host.loop().remove(open.replica));
            idle.join();
            GroupView last = open.replica.view();
            closedState = new ClosedState(last.term(), last.end(), peers(last.members()));
            opened = null;
            view = null;
            open.machine.close();
            host.release(group, open.machine);
        }
        return closedState;
    }

    @Override
    public void delete() throws IOException {
        close();
        host.delete(group);
    }

    @Override
    public boolean isOpen() {
        return opened != null;
    }

    @Override
    public ClosedState closedState() {
        return closedState;
    }

    @Override
    public boolean isAlive() {
        return true;
    }

    // ---- who leads

    @Override
    public boolean isLeader() {
        GroupView now = view;
        return now != null && now.isLeader() && participation == Participation.FULL;
    }

    @Override
    public boolean isReadyLeader() {
        GroupView now = view;
        Opened open = opened;
        return now != null
                && open != null
                && now.isReady()
                && participation == Participation.FULL
                && open.machine.lastApplied().term() == now.term();
    }

    @Override
    public boolean isCandidate() {
        GroupView now = view;
        return now != null && (now.role() == Member.Role.CANDIDATE || now.role() == Member.Role.TRIAL);
    }

    @Override
    public int leaderNode() {
        GroupView now = view;
        String leader = now == null ? null : now.leader();
        return leader == null
                ? 0
                : participation.leaderNode(Peer.nodeIdOf(leader), host.self().nodeId());
    }

    @Override
    public long term() {
        GroupView now = view;
        return now == null ? closedState.term() : now.term();
    }

    @Override
    public void electWithout(int deadNode) {
        if (leaderNode() == deadNode && !isLeader()) {
            onLoop(replica -> standInsteadOf(deadNode, replica.member()));
        }
    }

    @Override
    public void elect() {
        if (leaderNode() == 0) {
            onLoop(replica -> replica.member().standUnlessElecting(host.loop().nowMs()));
        }
    }

    @Override
    public void setParticipation(Participation wanted) {
        if (wanted == participation) {
            return;
        }
        // First, so that no proposal that follows a failed one enters the log in the same term.
        onLoop(replica -> replica.member()
                .setMayLead(wanted == Participation.FULL, host.loop().nowMs()));
        participation = wanted;
        if (wanted == Participation.NONE) {
            unanswered.forEach(
                    result -> host.answerStuck(() -> result.completeExceptionally(GroupFailure.diskHangs(true))));
        }
    }

    @Override
    public void setGraceMs(long millis) {
        if (millis != graceMs) {
            graceMs = millis;
            onLoop(replica -> replica.member().setGraceMs(millis));
        }
    }

    /** Stands for election, unless another member has stood since the caller looked. */
    private void standInsteadOf(int deadNode, Member member) {
        String leader = member.leader();
        if (leader != null && Peer.nodeIdOf(leader) == deadNode) {
            member.stand(host.loop().nowMs());
        }
    }

    private void onLoop(Consumer<OpenGroup> step) {
        Opened open = opened;
        if (open != null) {
            host.loop().execute(() -> {
                if (host.loop().groups().get(group) == open.replica) {
                    host.loop().inside(open.replica, () -> step.accept(open.replica));
                }
            });
        }
    }

    @Override
    public CompletableFuture<Void> transferLeadership(Peer to, Duration timeout) {
        onLoop(replica -> replica.member().transferTo(to.name(), host.loop().nowMs()));
        return host.loop().until(() -> !isLeader(), () -> false, timeout);
    }

    // ---- the log

    @Override
    public long appliedIndex() {
        Opened open = opened;
        return open == null
                ? closedState.end().index()
                : open.machine.lastApplied().index();
    }

    @Override
    public long committedIndex() {
        GroupView now = view;
        return now == null ? closedState.end().index() : now.commit();
    }

    @Override
    public void recallCommit(EntryId committed) {
        onLoop(replica -> replica.member().recallCommit(committed.index(), committed.term()));
    }

    @Override
    public int journalPayloadBytesMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public EntryId logEnd() {
        GroupView now = view;
        return now == null ? closedState.end() : now.end();
    }

    @Override
    public CompletableFuture<ByteBuffer> propose(NewEntry entry) {
        ByteBuffer payload = entry.payload();
        if (payload != null && payload.hasRemaining()) {
            throw new IllegalArgumentException("the journal keeps whole entries: the command must include the payload");
        }
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        return whileOpen(result, replica -> replica.propose(entry.command(), result));
    }

    @Override
    public EntryId readLog(EntryId applied, EntryLog.Visitor visitor) throws IOException {
        return host.readLog(group, applied, visitor);
    }

    @Override
    public EntryId storedEnd(EntryId checkpoint) throws IOException {
        return host.storedEnd(group, checkpoint);
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return whileOpen(result, replica -> replica.read(result));
    }

    private <T> CompletableFuture<T> whileOpen(CompletableFuture<T> result, Consumer<OpenGroup> step) {
        Opened open = opened;
        if (open == null) {
            result.completeExceptionally(closed());
            return result;
        }
        unanswered.add(
                result); // before the check, so that either this call or the change of participation sees the other
        result.whenComplete((answer, failure) -> unanswered.remove(result));
        if (participation == Participation.NONE) {
            result.completeExceptionally(GroupFailure.diskHangs(false));
            return result;
        }
        host.loop().execute(() -> {
            if (host.loop().groups().get(group) == open.replica) {
                host.loop().inside(open.replica, () -> step.accept(open.replica));
            } else {
                host.loop().answer(() -> result.completeExceptionally(closed()));
            }
        });
        return result;
    }

    private static GroupFailure closed() {
        return new GroupFailure(Reason.UNAVAILABLE, false, "the replica is closed");
    }

    @Override
    public CompletableFuture<Void> checkpoint() {
        Opened open = opened;
        return open == null
                ? CompletableFuture.failedFuture(new IOException("the replica is closed"))
                : host.checkpoint(group, open.machine);
    }

    // ---- members

    private List<Peer> peers(Members members) {
        return members.voters().stream().map(host.links().nodes()::peer).toList();
    }

    @Override
    public List<Peer> members() {
        GroupView now = view;
        return now == null ? closedState.members() : peers(now.members());
    }

    @Override
    public List<Set<String>> voterSets() {
        GroupView now = view;
        return now == null || !now.members().isChanging()
                ? List.of(Peer.names(members()))
                : List.of(now.members().voters(), now.members().outgoing());
    }

    @Override
    public long membersIndex() {
        GroupView now = view;
        return now == null ? 0 : now.membersIndex();
    }

    @Override
    public boolean isMember() {
        GroupView now = view;
        String self = host.self().name();
        return now == null
                ? Peer.names(closedState.members()).contains(self)
                : now.isSettled() && now.members().voters().contains(self);
    }

    @Override
    public boolean isSettled() {
        GroupView now = view;
        return now == null || now.isSettled();
    }

    @Override
    public CompletableFuture<Void> setMembers(List<Peer> members) {
        host.links().nodes().know(members);
        Set<String> names = Peer.names(members);
        Set<String> added = new HashSet<>(names);
        added.removeAll(Peer.names(members()));
        onLoop(replica -> replica.member().changeVoters(names));
        return host.loop()
                .until(
                        () -> !isLeader()
                                || (isSettled() && Peer.names(members()).equals(names)),
                        () -> isCopying(added),
                        CHANGE_PATIENCE)
                .whenComplete((ok, failure) -> {
                    if (failure != null) { // if the new members vote already, they stay
                        onLoop(replica -> replica.member()
                                .changeVoters(replica.member().members().voters()));
                    }
                })
                .thenRun(() -> {
                    if (!Peer.names(members()).equals(names)) {
                        throw new CompletionException(new IOException("the leader changed"));
                    }
                });
    }

    /** Whether these members copy what they lack, which can take hours. */
    private boolean isCopying(Set<String> added) {
        return !added.isEmpty()
                && followers().stream()
                                .filter(one -> added.contains(one.name()) && !one.isSilent())
                                .count()
                        == added.size();
    }

    private Collection<FollowerView> followers() {
        GroupView now = view;
        return now == null ? List.of() : now.followers();
    }

    @Override
    public boolean isCaughtUp(int nodeId) {
        return followers().stream()
                .anyMatch(one -> Peer.nodeIdOf(one.name()) == nodeId && one.isCaughtUp() && !one.isSilent());
    }

    @Override
    public List<Integer> silentMembers() {
        return followers().stream()
                .filter(FollowerView::isSilent)
                .map(one -> Peer.nodeIdOf(one.name()))
                .toList();
    }

    @Override
    public boolean isAtPeace() {
        return false;
    }

    /** The log as the state machine sees it. After a start, it needs only the commands whose payloads it has stored. */
    private final class SharedLog implements EntryLog {
        @Override
        public void forEachAfter(long index, Visitor visitor) throws IOException {
            host.forEachStored(group, index, visitor);
        }

        @Override
        public boolean contains(EntryId entry) throws IOException {
            return host.contains(group, entry);
        }

        @Override
        public long[] followerEnds() {
            return followers().stream().mapToLong(FollowerView::matched).toArray();
        }
    }
}
