package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.GroupView.FollowerView;
import io.holdfast.consensus.engine.member.Checkpoint;
import io.holdfast.consensus.engine.member.Member;
import io.holdfast.consensus.engine.member.MemberOutput;
import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupFailure.Reason;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.storage.journal.GroupLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An open replica on the loop: it connects the member with the journal, the links and the state machine. Loop thread. */
final class OpenGroup implements MemberOutput {
    private static final long SILENCE_MS = 2_000;
    /** Pause after a copy that failed, for example because the leader has no checkpoint yet. It doubles with each failure. */
    private static final long COPY_PAUSE_MS_MIN = 500;
    /** Longer than a leader delays its checkpoints for a follower that makes no progress. */
    private static final long COPY_PAUSE_MS_MAX = 40_000;
    /** A list of leaderships can be overtaken by the messages of a new leader, if its node has several loops. */
    private static final long NEW_LEADER_MS = 500;
    /** A replica with a working leader needs only so many ticks per election timeout. */
    private static final int CALM_TICKS = 6;

    private final GroupId id;
    private final String self;
    private final GroupMachine machine;
    private final GroupLog log;
    private final StoredLog entries;
    private final GroupLoop loop;
    private final Executor events;
    private final Consumer<GroupView> observer;
    private final Proposals proposals;
    private final ReadWaiters reads;
    private final Application application;
    private final Member member;
    private boolean isCopying;
    /** The leader from which the last copy was to come. */
    private @Nullable String copyLeader;

    private long copyPauseMs;
    private long copyAfterMs;
    private List<FollowerView> followers = List.of();
    private @Nullable String knownLeader;
    private long leaderKnownAtMs;
    private long ledTerm;
    private long tickAtMs;

    /**
     * @param events runs the events of the state machine in order; they may block
     * @param observer receives each new view
     */
    OpenGroup(
            String self,
            GroupMachine machine,
            GroupLog log,
            LargeEntries large,
            GroupLoop loop,
            Executor events,
            Consumer<GroupView> observer) {
        this.id = machine.groupId();
        this.self = self;
        this.machine = machine;
        this.log = log;
        this.loop = loop;
        this.events = events;
        this.observer = observer;
        this.tickAtMs = loop.nowMs();
        this.proposals = new Proposals(loop::answer);
        this.reads = new ReadWaiters(loop::answer);
        this.application =
                new Application(machine, log, proposals, loop.applyQueue(), loop.smallPortions(), this::applied);
        this.entries = new StoredLog(log, machine, large, new Steps());
        this.member = new Member(
                self,
                entries,
                checkpoint(),
                log.term(),
                log.votedFor(),
                this,
                loop.timing(),
                new SplittableRandom(),
                loop.nowMs());
    }

    private Checkpoint checkpoint() {
        EntryId last = machine.lastApplied();
        ByteBuffer members = machine.members();
        if (members == null) {
            throw new IllegalStateException("the checkpoint of " + id + " does not name the members of the group");
        }
        return new Checkpoint(last.index(), last.term(), MembersFormat.decode(members));
    }

    GroupId id() {
        return id;
    }

    Member member() {
        return member;
    }

    GroupMachine machine() {
        return machine;
    }

    // ---- requests

    void propose(ByteBuffer command, CompletableFuture<ByteBuffer> result) {
        if (proposals.isFull()) {
            refuse(result, new GroupFailure(Reason.OVERLOADED, false, "too many entries are in flight"));
            return;
        }
        if (member.role() == Member.Role.LEADER && log.isFull(member.commit())) {
            refuse(result, new GroupFailure(Reason.OVERLOADED, false, "the partition waits for a checkpoint"));
            return;
        }
        long index = member.propose(command);
        if (index == 0) {
            boolean isLeader = member.role() == Member.Role.LEADER;
            refuse(
                    result,
                    new GroupFailure(
                            isLeader ? Reason.UNAVAILABLE : Reason.NOT_LEADER,
                            false,
                            "another replica is taking over"));
        } else {
            proposals.add(new EntryId(member.term(), index), result);
        }
    }

    private void refuse(CompletableFuture<ByteBuffer> result, GroupFailure failure) {
        loop.answer(() -> result.completeExceptionally(failure));
    }

    void read(CompletableFuture<Void> result) {
        reads.add(member, result, loop.nowMs());
    }

    // ---- the turns of the loop

    /** Returns whether others should see a change. An idle replica does nothing else, because there may be thousands. */
    boolean tick() {
        long nowMs = loop.nowMs();
        if (nowMs < tickAtMs) {
            return false;
        }
        Member.Role role = member.role();
        long term = member.term();
        List<FollowerView> before = followers;
        member.tick(nowMs);
        reads.tick(member, nowMs);
        member.replicate();
        followers = member.role() == Member.Role.LEADER ? followers(nowMs) : List.of();
        tickAtMs = isCalm() ? nowMs + loop.timing().electionMin() / CALM_TICKS : nowMs;
        return member.role() != role || member.term() != term || !followers.equals(before);
    }

    private boolean isCalm() {
        return reads.isEmpty() && (member.role() == Member.Role.LEADER ? member.isReady() : member.leader() != null);
    }

    private List<FollowerView> followers(long nowMs) {
        List<FollowerView> views = new ArrayList<>();
        member.followerEnds()
                .forEach((name, matched) -> views.add(new FollowerView(
                        name,
                        matched,
                        member.isCaughtUp(name),
                        member.isAbsent(name) || nowMs - heardMs(name) > SILENCE_MS)));
        return List.copyOf(views);
    }

    /** Called at the end of each turn in which something happened to this replica. */
    void finishTurn() throws IOException {
        member.replicate();
        boolean isNewLeader = member.role() == Member.Role.LEADER && ledTerm != member.term();
        application.applyTo(Math.min(member.commit(), entries.lastWritten()), isNewLeader);
        if (!isCalm()) {
            tickAtMs = loop.nowMs();
        }
        if (member.role() != Member.Role.LEADER) {
            proposals.abandon();
        }
        observer.accept(view()); // before the events, whose receivers ask who leads
        String leader = member.leader();
        if (leader != null && !leader.equals(knownLeader)) {
            leaderKnownAtMs = loop.nowMs();
            events.execute(() -> machine.leaderKnown(Peer.nodeIdOf(leader)));
        }
        knownLeader = leader;
        if (member.isReady()
                && ledTerm != member.term()
                && machine.lastApplied().term() == member.term()) {
            ledTerm = member.term();
            events.execute(machine::leads);
        }
    }

    /** Whether that node has led for so long that its list of leaderships must name this group. */
    boolean hasLongFollowed(String node) {
        return node.equals(member.leader())
                && node.equals(knownLeader)
                && loop.nowMs() - leaderKnownAtMs >= NEW_LEADER_MS;
    }

    GroupView view() {
        return new GroupView(
                member.role(),
                member.term(),
                member.leader(),
                member.isReady(),
                member.commit(),
                new EntryId(entries.termAt(entries.last()), entries.last()),
                member.members(),
                member.membersIndex(),
                followers);
    }

    private void applied() {
        loop.touch(this);
        reads.applied(machine.lastApplied().index());
    }

    /** Ends all requests. Completes when no thread uses the state machine for this replica any more. */
    CompletableFuture<Void> stop() {
        proposals.abandon();
        reads.abandon();
        CompletableFuture<?> stored = entries.stop();
        observer.accept(view().stopped());
        return CompletableFuture.allOf(application.idle(), stored);
    }

    private final class Steps implements HeldEntries.Loop {
        @Override
        public void execute(GroupLoop.Task step) {
            loop.execute(() -> {
                if (loop.groups().get(id) == OpenGroup.this) {
                    loop.inside(OpenGroup.this, step);
                }
            });
        }

        @Override
        public void afterFlush(GroupLoop.Task step) {
            loop.afterFlush(() -> execute(step));
        }
    }

    // ---- what the member wants done

    @Override
    public void send(String to, Message message) {
        if (to.equals(self)) {
            loop.execute(() -> loop.receive(self, id, message));
        } else if (message instanceof Message.Appended answer && machine.awaitsCommits()) {
            loop.links().to(to).put(id, answer.awaitingCommits());
        } else {
            loop.links().to(to).put(id, message);
        }
    }

    @Override
    public void expedite(String to) {
        loop.links().to(to).expedite();
    }

    @Override
    public void sendFlushed(String to, Message message) {
        loop.afterFlush(() -> send(to, message));
    }

    @Override
    public boolean accepts(String to) {
        return loop.links().to(to).accepts(id);
    }

    @Override
    public long heardMs(String name) {
        return loop.links().nodes().heardMs(name);
    }

    @Override
    public void committed(long index) {
        // finishTurn applies it
    }

    @Override
    public void copyCheckpoint(String leader, long minIndex) {
        if (isCopying) {
            return;
        }
        if (!leader.equals(copyLeader)) { // a new leader may need this replica for its first entry
            copyLeader = leader;
            copyPauseMs = 0;
        } else if (loop.nowMs() < copyAfterMs) {
            return;
        }
        isCopying = true;
        loop.smallPortions().pause();
        machine.install(Peer.nodeIdOf(leader), new EntryId(0, minIndex + 1))
                .whenComplete((end, failure) -> loop.execute(() -> {
                    isCopying = false;
                    loop.smallPortions().resume();
                    copyPauseMs = failure == null
                            ? 0
                            : Math.max(COPY_PAUSE_MS_MIN, Math.min(2 * copyPauseMs, COPY_PAUSE_MS_MAX));
                    copyAfterMs = loop.nowMs() + copyPauseMs;
                    if (end != null && loop.groups().get(id) == this) { // otherwise a new replica may use the log
                        loop.inside(this, () -> member.installed(checkpoint()));
                        machine.logContinues();
                        applied();
                    }
                }));
    }

    @Override
    public void readable(long ticket, long index) {
        reads.readable(ticket, index);
        reads.applied(machine.lastApplied().index());
    }
}
