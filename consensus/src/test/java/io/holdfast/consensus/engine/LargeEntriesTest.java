package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.engine.member.Checkpoint;
import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.engine.member.Member;
import io.holdfast.consensus.engine.member.MemberOutput;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.partition.BareMachine;
import io.holdfast.consensus.raft.EmptyLog;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries whose records are only in segments, with a real journal and a real partition. */
class LargeEntriesTest {
    private static final long[] SEEDS = Seeds.many(12);
    private static final int STEPS = 600;
    private static final String LARGE = "x".repeat(SteppedReplica.LARGE_BYTES);

    @TempDir
    static Path folder;

    private static StateTables tables;
    private static StateTables leadersTables;

    @BeforeAll
    static void openTables() throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        leadersTables = StateTables.open(folder.resolve("leader"), folder.resolve("native"));
    }

    @AfterAll
    static void closeTables() {
        tables.close();
        leadersTables.close();
    }

    private static SteppedReplica replica(int partition, long segmentBytes) throws IOException {
        return new SteppedReplica(
                GroupId.ofPartition(1, partition), folder.resolve("p" + partition), segmentBytes, tables, null);
    }

    private static Entry append(long index, String value) {
        return new Entry(index, 1, null, BareMachine.append(value));
    }

    @Test
    void shouldWriteAnEntryToTheJournalOnlyAfterItsRecordsAreFlushed() throws Exception {
        try (SteppedReplica replica = replica(0, 1 << 20)) {
            List<Entry> all = List.of(append(1, "small"), append(2, LARGE), append(3, "behind"));
            all.forEach(replica.entries::append);
            assertThat(replica.entries.lastWritten()).isEqualTo(1);
            assertThat(replica.entries.read(1)).as("followers need not wait").isEqualTo(all);

            replica.work();
            assertThat(replica.partition.log().flushes()).isEqualTo(1);
            replica.step();

            assertThat(replica.entries.lastWritten()).isEqualTo(3);
            assertThat(replica.log.sizeOf(2)).isLessThan(30);
            replica.applyTo(3);
            assertThat(replica.partition.values()).containsExactly("small", LARGE, "behind");
            assertThat(replica.entries.read(2)).isEqualTo(all.subList(1, 3));
        }
    }

    @Test
    void shouldWriteTwiceIfVeryManyEntriesAreNotApplied() throws Exception {
        try (SteppedReplica replica = replica(1, 1 << 20)) {
            for (long index = 1; index <= 1001; index++) {
                replica.entries.append(append(index, "small"));
            }

            replica.entries.append(append(1002, LARGE));

            assertThat(replica.entries.lastWritten()).isEqualTo(1002);
            assertThat(replica.log.lacksPayload(1002)).isFalse();
        }
    }

    @Test
    void shouldStartAfterAnEntryWhoseRecordsWereTrimmed() throws Exception {
        try (SteppedReplica replica = replica(2, 1)) {
            PartitionCommand trim = PartitionCommand.newBuilder()
                    .setTrim(TrimCommand.newBuilder().setBeforeOffset(1))
                    .build();
            List.of(append(1, LARGE), append(2, LARGE), new Entry(3, 1, null, ByteBuffer.wrap(trim.toByteArray())))
                    .forEach(replica.entries::append);
            replica.settle();
            replica.applyTo(3);
            assertThat(replica.entries.read(1)).as("before the checkpoint").containsExactly(append(1, LARGE));

            replica.checkpoint();

            assertThat(replica.entries.read(1)).isEmpty();
            assertThat(replica.entries.start()).isEqualTo(1);
            assertThat(replica.entries.read(2)).startsWith(append(2, LARGE));
        }
    }

    @Test
    void shouldReportDamagedRecordsOfAnEntry() throws Exception {
        try (SteppedReplica replica = replica(3, 1 << 20)) {
            replica.entries.append(append(1, LARGE));
            replica.settle();
            replica.applyTo(1);
            Path segment = replica.partition.log().directory().resolve("0000000000.batches");
            byte[] bytes = Files.readAllBytes(segment);
            bytes[bytes.length - 10]++;
            Files.write(segment, bytes);

            assertThatThrownBy(() -> replica.entries.read(1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasCauseInstanceOf(DamagedLogException.class);
            assertThatThrownBy(() -> replica.losePower(new Random(1))).isInstanceOf(DamagedLogException.class);
        }
    }

    /** The loop asks a stopped member for its last view. An exception there would stop the node. */
    @Test
    void shouldStopALeaderWhoseFollowersHaveCommittedWhatItStillHolds() throws Exception {
        try (SteppedReplica replica = replica(4, 1 << 20)) {
            Checkpoint first = new Checkpoint(0, 0, Members.of(List.of("a", "b", "c")));
            Timing timing = new Timing(100, 200, 10, 1000);
            Member leader = new Member("a", replica.entries, first, 0, null, new Unheard(), timing, new Random(1), 0);
            leader.stand(0);
            List.of("a", "b").forEach(voter -> leader.receive(voter, new Message.Vote(1, false, true), 0));
            long large = leader.propose(BareMachine.append(LARGE));
            List.of("b", "c").forEach(other -> leader.receive(other, new Message.Appended(1, large, large, 0), 0));
            assertThat(leader.commit()).isEqualTo(large).isGreaterThan(replica.entries.lastWritten());

            CompletableFuture<?> stopped = replica.entries.stop();

            assertThat(leader.isReady()).isTrue();
            assertThat(stopped).isNotDone();
            replica.work();
            assertThat(stopped).isCompleted();
        }
    }

    /** Loses all messages. */
    private static final class Unheard implements MemberOutput {
        @Override
        public void send(String to, Message message) {}

        @Override
        public void sendFlushed(String to, Message message) {}

        @Override
        public boolean accepts(String to) {
            return false;
        }

        @Override
        public long heardMs(String member) {
            return 0;
        }

        @Override
        public void committed(long index) {}

        @Override
        public void copyCheckpoint(String leader, long minIndex) {}

        @Override
        public void readable(long ticket, long index) {}
    }

    /** An entry that was replaced can return with a later leader. Its first frame is then in front of applied ones. */
    @Test
    void shouldKeepTheOrderOfRecordsWhoseEntriesWereReplacedAndHaveReturned() throws Exception {
        try (SteppedReplica replica = replica(5, 1)) {
            List<Entry> returning = List.of(append(1, "1" + LARGE), append(2, "2" + LARGE));
            returning.forEach(replica.entries::append);
            replica.settle();
            replica.entries.truncate(1);
            replica.entries.append(new Entry(1, 2, null, BareMachine.append(LARGE)));
            replica.settle();
            replica.entries.truncate(1);
            returning.forEach(replica.entries::append);
            replica.settle();
            replica.applyTo(1);
            replica.checkpoint();

            replica.losePower(new Random(1));
            replica.applyTo(2);

            assertThat(replica.partition.values()).containsExactly("1" + LARGE, "2" + LARGE);
        }
    }

    @Test
    void shouldKeepWhatWasAcknowledgedWhereverThePowerFails() throws Exception {
        long writtenOnce = 0;
        for (long seed : SEEDS) {
            try {
                writtenOnce += new Simulation(seed).run();
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("replay with -Dholdfast.seed=" + seed + " -Dholdfast.seeds=1: " + e, e);
            }
        }
        assertThat(writtenOnce).isGreaterThan(5L * SEEDS.length);
    }

    /** A follower whose leaders change all the time. */
    private static final class Simulation {
        private final Random random;
        private final SteppedReplica replica;
        /** Has applied all committed entries. */
        private final BareMachine leader;

        private List<Entry> leadersLog = new ArrayList<>();
        /** The log of the leader before, which may lead again. */
        private List<Entry> earlierLog = new ArrayList<>();

        private long term = 1;
        private int commit;
        /** The follower has flushed the leader's entries up to here. */
        private long acknowledged;

        private long writtenOnce;

        Simulation(long seed) throws IOException {
            random = new Random(seed);
            GroupId group = GroupId.ofPartition(1 + seed, 0);
            long segmentBytes = 1 + random.nextInt(random.nextBoolean() ? 300 : 5000);
            leader = new BareMachine(
                    group, folder.resolve("leader" + seed), new LogSettings(segmentBytes), leadersTables, null);
            leader.machine().open(new EmptyLog());
            replica = new SteppedReplica(group, folder.resolve("seed" + seed), segmentBytes, tables, leader.asSource());
        }

        long run() throws Exception {
            try (replica) {
                for (int step = 0; step < STEPS; step++) {
                    step();
                }
                propose();
                commitTo(leadersLog.size());
                while (matched() < commit) {
                    receive();
                }
                replica.settle();
                replica.applyTo(commit);
                assertThat(replica.partition.values()).isEqualTo(leader.values());
                assertThat(replica.partition.log().pendingAfter(0)).isEmpty();
                assertThat(replica.machine().damage()).isNull();
                replica.checkpoint();
                replica.losePower(random);
                assertThat(replica.partition.values()).isEqualTo(leader.values());
                return writtenOnce;
            } finally {
                leader.machine().close();
            }
        }

        private void step() throws Exception {
            int choice = random.nextInt(100);
            if (choice < 15) {
                propose();
            } else if (choice < 42) {
                receive();
            } else if (choice < 52) {
                replica.work();
            } else if (choice < 64) {
                replica.step();
            } else if (choice < 72) {
                replica.flushJournal();
                acknowledged = Math.min(matched(), replica.entries.lastWritten());
            } else if (choice < 77) {
                commitTo(commit + random.nextInt(leadersLog.size() - commit + 1));
            } else if (choice < 86) {
                apply();
            } else if (choice < 89) {
                replica.checkpoint();
            } else if (choice < 93) {
                changeLeader();
            } else if (choice < 96) {
                losePower();
            } else if (choice < 97) {
                copy();
            } else {
                checkEntries();
            }
        }

        private void propose() {
            long index = leadersLog.size() + 1;
            String value = index + " of " + term + (random.nextInt(3) == 0 ? LARGE : "");
            ByteBuffer command = random.nextInt(10) == 0 ? ByteBuffer.allocate(0) : BareMachine.append(value);
            leadersLog.add(new Entry(index, term, null, command));
        }

        private void commitTo(int index) {
            for (; commit < index; commit++) {
                Entry entry = leadersLog.get(commit);
                leader.machine().apply(new EntryId(entry.term(), entry.index()), entry.command());
            }
        }

        private void changeLeader() {
            List<Entry> before = leadersLog;
            boolean mayReturn =
                    earlierLog.size() >= commit && earlierLog.subList(0, commit).equals(before.subList(0, commit));
            leadersLog = mayReturn && random.nextBoolean()
                    ? earlierLog
                    : new ArrayList<>(before.subList(0, commit + random.nextInt(before.size() - commit + 1)));
            earlierLog = before;
            term++;
            acknowledged = Math.min(acknowledged, commit);
        }

        /** The follower's log is equal to the leader's up to here. */
        private long matched() {
            long index = Math.min(replica.entries.last(), leadersLog.size());
            while (index > replica.entries.start()
                    && replica.entries.termAt(index)
                            != leadersLog.get((int) index - 1).term()) {
                index--;
            }
            return index;
        }

        private void receive() {
            long matched = matched();
            if (matched < leadersLog.size()) {
                if (matched < replica.entries.last()) {
                    replica.entries.truncate(matched + 1);
                }
                replica.entries.append(leadersLog.get((int) matched));
            }
        }

        private void apply() throws IOException {
            long to = Math.min(Math.min(commit, matched()), replica.entries.lastWritten());
            for (long index = replica.machine().lastApplied().index() + 1; index <= to; index++) {
                writtenOnce += replica.log.lacksPayload(index) ? 1 : 0;
            }
            replica.applyTo(to);
        }

        private void copy() throws IOException {
            if (commit > replica.machine().lastApplied().index()) {
                replica.copyCheckpoint(commit);
                if (random.nextInt(3) == 0) {
                    losePower();
                } else {
                    replica.continueAfterCheckpoint();
                }
            }
        }

        private void losePower() throws IOException {
            replica.losePower(random);
            assertThat(matched()).isGreaterThanOrEqualTo(acknowledged);
            checkEntries();
        }

        /** As a new leader reads them for a follower that lags. */
        private void checkEntries() {
            long matched = matched();
            for (long index = replica.entries.start() + 1; index <= matched; index++) {
                assertThat(replica.entries.read(index).get(0)).isEqualTo(leadersLog.get((int) index - 1));
            }
        }
    }
}
