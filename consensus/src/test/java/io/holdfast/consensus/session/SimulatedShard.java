package io.holdfast.consensus.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SessionReply;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Three replicas of a shard on real state tables. They take checkpoints, restart from them, and copy them. A leader that is replaced goes
 * on for a while in the belief that it leads, but can commit nothing.
 */
final class SimulatedShard {
    private final SessionWorld world;
    private final OutboxTargets destinations;
    private final List<Member> members = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private final List<Leader> leaders = new ArrayList<>();

    private record Entry(SessionStep step, long term, long nowMs, SessionReply reply) {}

    private final class Member {
        final TableReplica<SessionTable> stored;
        int applied;

        Member(TableReplica<SessionTable> stored) {
            this.stored = stored;
        }

        void catchUp() {
            for (; applied < log.size(); applied++) {
                Entry entry = log.get(applied);
                leaders.stream()
                        .filter(leader -> leader.member == this && leader.term < entry.term)
                        .forEach(leader -> leader.believes = false);
                assertThat(Steps.apply(stored.table(), entry.step, entry.term, entry.nowMs))
                        .isEqualTo(entry.reply);
            }
        }
    }

    SimulatedShard(SessionWorld world, OutboxTargets destinations, StateTables tables, long seed) throws IOException {
        this.world = world;
        this.destinations = destinations;
        for (int i = 0; i < 3; i++) {
            members.add(new Member(new TableReplica<>(tables, GroupId.ofPartition(seed, i), SessionTable.TYPE)));
        }
        elect();
    }

    void elect() {
        if (!leaders.isEmpty()) {
            Leader old = leader();
            world.within(1500, () -> old.believes = false);
        }
        Member member = members.get(world.random.nextInt(3));
        member.catchUp();
        leaders.stream().filter(leader -> leader.member == member).forEach(leader -> leader.believes = false);
        leaders.add(new Leader(member, leaders.size() + 1));
    }

    private Leader leader() {
        return leaders.get(leaders.size() - 1);
    }

    SessionTable table() {
        return leader().table;
    }

    /** Requests reach the former leader too. */
    <T> CompletableFuture<T> call(Function<SessionCoordinator, CompletableFuture<T>> request) {
        return world.call(() -> request.apply(
                (leaders.size() > 1 && world.fault(10) ? leaders.get(leaders.size() - 2) : leader()).coordinator));
    }

    void tick() {
        leaders.stream().filter(leader -> leader.believes).forEach(leader -> leader.coordinator.tick());
    }

    /** Lets a replica take a checkpoint, restart, or copy another one's checkpoint. */
    void disturb() throws IOException {
        Member member = members.get(world.random.nextInt(3));
        Member other = members.get(world.random.nextInt(3));
        if (world.random.nextBoolean()) {
            member.catchUp();
            member.stored.checkpoint(member.applied, 0);
            return;
        }
        if (other.stored.appliedIndex() > member.applied) {
            TableReplica<SessionTable>.Copy copy = other.stored.copyTo(member.stored);
            copy.read();
            copy.send(Integer.MAX_VALUE);
            copy.adopt();
        } else {
            member.stored.restart();
        }
        member.applied = member.stored.appliedIndex();
        if (leader().member == member) {
            elect();
        }
    }

    void checkReplicasAgree() throws IOException {
        List<Object> expected = Steps.contents(table());
        for (Member member : members) {
            member.catchUp();
            member.stored.checkpoint(member.applied, 0);
            member.stored.restart();
            assertThat(Steps.contents(member.stored.table())).isEqualTo(expected);
        }
    }

    private final class Leader implements SessionShard {
        final Member member;
        final SessionTable table;
        final long term;
        final SessionCoordinator coordinator;
        final Deque<Runnable> proposed = new ArrayDeque<>();
        boolean believes = true;

        Leader(Member member, long term) {
            this.member = member;
            this.table = member.stored.table();
            this.term = term;
            coordinator = new SessionCoordinator(
                    new ShipmentSender.Parts(this, destinations, task -> world.within(1, task), world.timer));
        }

        @Override
        public GroupId id() {
            return GroupId.ofPartition(1, 0);
        }

        @Override
        public long leadingTerm() {
            return believes ? term : 0;
        }

        @Override
        public Refusal notLeader() {
            return SessionWorld.unknown();
        }

        @Override
        public CompletableFuture<SessionStepResult> submit(SessionStep step) {
            CompletableFuture<SessionStepResult> result = new CompletableFuture<>();
            proposed.add(() -> {
                SessionReply reply = leader() == this ? commit(step) : null;
                if (reply != null && world.fault(150)) {
                    elect();
                }
                if (reply != null && leader() == this) {
                    result.complete(reply.getResults(0));
                } else {
                    result.completeExceptionally(notLeader());
                }
            });
            world.within(5, () -> proposed.remove().run());
            return result;
        }

        private SessionReply commit(SessionStep step) {
            SessionReply reply = Steps.apply(table, step, term, nowMs());
            log.add(new Entry(step, term, nowMs(), reply));
            member.applied++;
            return reply;
        }

        @Override
        public <T> T ask(Function<SessionTable, T> question) {
            return question.apply(table);
        }

        @Override
        public CompletableFuture<Void> barrier() {
            return leader() == this
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(notLeader());
        }

        @Override
        public long nowMs() {
            return world.nowMs();
        }
    }
}
