package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.journal.RatisJournal;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The logs of Ratis in the journal: how they get there, and what a start finds. */
class JournalRaftLogTest {
    private final int port = RaftTrio.freePort();
    private final List<Peer> peers =
            List.of(new Peer(1, "i", "127.0.0.1:" + port), new Peer(2, "i", "127.0.0.1:" + RaftTrio.freePort()));
    private final JournalFollower one = new JournalFollower(GroupId.ofPartition(1, 0), peers);
    private final JournalFollower other = new JournalFollower(GroupId.ofPartition(1, 1), peers);
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private JournalSettings settings = JournalSettings.ofSize(64 << 10, Duration.ofDays(1));
    private RatisHost host;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        host = new RatisHost(
                peers.get(0),
                "",
                "127.0.0.1",
                port,
                folder,
                RaftTrio.settings(Duration.ofHours(1), 4096, 1000),
                false,
                null,
                MemoryBudget.ofThisHeap(),
                new RatisJournal.Setup(settings, failure::complete));
        host.start();
    }

    @AfterEach
    void stop() throws IOException {
        host.close();
    }

    @Test
    void shouldKeepWhatItConfirmsThroughTruncationsCheckpointsAndRestarts() throws Exception {
        long seed = Seeds.first();
        Random random = new Random(seed);
        List<JournalFollower> all = List.of(one, other);
        int[] commits = {-1, -1};
        writeFiles(5);
        one.open(host);
        other.open(host);
        for (int term = 2; term < 80; term++) {
            int chosen = random.nextInt(2);
            JournalFollower follower = all.get(chosen);
            int from = random.nextInt(commits[chosen], follower.terms.size()) + 1;
            commits[chosen] = random.nextInt(commits[chosen], from);
            follower.append(term, from, 1 + random.nextInt(8), commits[chosen]);
            switch (random.nextInt(12)) {
                case 0 -> follower.machine.checkpoint();
                case 1 -> {
                    assertThat(follower.replica.close().end()).isEqualTo(new EntryId(term, follower.terms.size() - 1));
                    follower.open(host);
                }
                case 2 -> {
                    stop();
                    start();
                    one.open(host);
                    other.open(host);
                }
                default -> {}
            }
            follower.assertWhole();
        }
    }

    @Test
    void shouldKeepCheckpointedEntriesWhileTheJournalHasThem() throws Exception {
        settings = JournalSettings.ofSize(16 << 20, Duration.ofDays(1));
        stop();
        start();
        one.open(host);
        one.append(1, 0, 1100, 1099);
        one.checkpointAt(1099);

        RaftTrio.get(one.log().purge(1099));

        assertThat(one.log().get(0)).isNotNull();
    }

    @Test
    void shouldMoveALogWhenItsPartitionOpens() throws Exception {
        writeFiles(1200);
        assertThat(folder.resolve("journal")).doesNotExist();

        one.open(host);
        one.append(2, 1100, 5, -1);

        assertThat(files("log_")).isEmpty();
        stop();
        start();
        one.open(host);
        one.assertWhole();
    }

    @Test
    void shouldRepeatAMoveThatACrashHasInterrupted() throws Exception {
        writeFiles(10);
        stop();
        try (Journal journal = Journal.open(folder.resolve("journal"), settings)) {
            journal.group(one.group.uuid()).reset(0, 0);
            journal.group(one.group.uuid()).append(1, false, ByteBuffer.allocate(3));
            journal.flush();
        }

        start();
        one.open(host);

        one.assertWhole();
    }

    /** A kill before the marker exists, before the first file is deleted, or before the last one is. */
    @ParameterizedTest
    @CsvSource({"false, log_", "true, log_", "true, log_inprogress"})
    void shouldFinishAMoveWhoseFilesRemain(boolean hasMarker, String remainingNames) throws Exception {
        writeFiles(10);
        Map<Path, byte[]> remaining = new HashMap<>();
        for (Path file : files(remainingNames)) {
            remaining.put(file, Files.readAllBytes(file));
        }
        one.open(host);
        stop();
        for (Path file : remaining.keySet()) {
            Files.write(file, remaining.get(file));
        }
        if (!hasMarker) {
            Files.delete(files("needs-journal").get(0));
        }

        start();
        fillUntilTheFirstFileGoes();
        one.open(host);

        one.assertWhole();
        assertThat(files("log_")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 20})
    void shouldContinueAfterACopiedCheckpointThatTheLogLacks(int index) throws Exception {
        one.open(host);
        one.append(1, 0, 10, -1);
        one.replica.close();
        one.checkpoint.set(new EntryId(2, index));
        one.terms.clear();
        one.terms.addAll(Collections.nCopies(index + 1, 2L));

        one.open(host);

        one.assertWhole();
        one.append(2, index + 1, 2, -1);
        one.assertWhole();
    }

    @Test
    void shouldDropTheEntriesOfAHibernatedGroupAfterARestart() throws Exception {
        hibernate(one);
        stop();
        start();

        fillUntilTheFirstFileGoes();
        stop();
        start();
        one.open(host);

        assertThat(one.log().get(2)).isNull();
        one.append(1, 3, 1, 3);
        one.assertWhole();
        one.checkpointAt(3);
        assertThat(one.log().getTermIndex(2))
                .as("the entry that a leader names to a follower which lacks only the next one")
                .isEqualTo(TermIndex.valueOf(1, 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopOnlyTheReplicasThatNeedALostJournal(boolean isDeleted) throws Exception {
        settings = JournalSettings.ofSize(16 << 20, Duration.ofDays(1)); // so that it has only one file
        stop();
        start();
        hibernate(one);
        other.open(host);
        other.append(1, 0, 3, -1);
        stop();
        if (isDeleted) {
            DurableDirectory.deleteTree(folder.resolve("journal"));
        } else {
            damageFirstFile();
        }

        start();

        assertThatThrownBy(() -> other.open(host))
                .hasMessageContaining(folder.resolve("journal").toString());
        one.open(host);
        one.assertWhole();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopOnlyAReplicaThatNeedsALostOldestFile(boolean isDeleted) throws Exception {
        hibernate(one);
        other.open(host);
        other.append(1, 0, 3, -1);
        stop();
        start();
        one.open(host);
        one.append(1, 3, 1, -1);
        stop();
        if (isDeleted) {
            Files.delete(files(".journal").get(0));
        } else {
            damageFirstFile();
        }

        start();

        assertThatThrownBy(() -> other.open(host)).hasMessageContaining("lacks entries that no checkpoint has");
        one.open(host);
        one.assertWhole();
    }

    @Test
    void shouldStopAReplicaThatReadsADamagedEntry() throws Exception {
        hibernate(one);
        one.open(host);
        damageFirstFile();

        assertThatThrownBy(one::assertWhole).hasMessageContaining("checksum");

        assertThat(one.machine.damage()).contains("checksum");
        assertThat(host.journalHealth().damagedFiles()).isOne();
    }

    @Test
    void shouldConfirmNothingAfterAFailedWrite() throws Exception {
        one.open(host);
        one.append(1, 0, 10, -1);
        Files.move(folder.resolve("journal"), folder.resolve("gone"));

        assertThatThrownBy(() -> {
                    while (true) {
                        one.append(1, one.terms.size(), 1, -1);
                    }
                })
                .hasRootCauseInstanceOf(IOException.class);

        assertThat(RaftTrio.get(failure)).isInstanceOf(IOException.class);
        assertThat(one.log().getFlushIndex()).isEqualTo(one.terms.size() - 1);
        assertThatThrownBy(one.replica::close).isInstanceOf(IOException.class);
        assertThat(files("needs-journal")).hasSize(1);
    }

    @Test
    void shouldGiveAReplicaThatReturnsAnEmptyLog() throws Exception {
        one.open(host);
        one.append(1, 0, 3, -1);

        one.replica.delete();
        stop();
        start();
        one.open(host);

        assertThat(one.log().getNextIndex()).isZero();
    }

    private void writeFiles(int entries) throws Exception {
        one.writeFiles(host, folder, entries);
        assertThat(files("log_")).isNotEmpty();
    }

    private void hibernate(JournalFollower follower) throws Exception {
        follower.open(host);
        follower.append(1, 0, 3, 2);
        follower.checkpointAt(2);
        follower.replica.close();
    }

    /** The journal itself must ask for the checkpoints. */
    private void fillUntilTheFirstFileGoes() throws Exception {
        Path first = files(".journal").get(0);
        other.open(host);
        for (int from = 0; from < 400; from += 10) {
            other.append(1, from, 10, from + 9);
        }
        RaftTrio.await(() -> Files.notExists(first));
    }

    private void damageFirstFile() throws IOException {
        Path file = files(".journal").get(0);
        String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, bytes.replace("xxxxxxxx", "xxxxyxxx"), StandardCharsets.ISO_8859_1);
    }

    private List<Path> files(String partOfName) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.getFileName().toString().contains(partOfName))
                    .sorted()
                    .toList();
        }
    }
}
