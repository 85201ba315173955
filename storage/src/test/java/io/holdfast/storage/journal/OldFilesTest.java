package io.holdfast.storage.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldFilesTest {
    private static final UUID A = new UUID(1, 1);
    private static final UUID B = new UUID(2, 2);
    private static final String SECRET = "a secret";
    private static final int FILE_BYTES = 8192;
    private static final int FILES = 4;
    private static final int RETENTION_SECONDS = 160;

    @TempDir
    Path folder;

    private long nowMs = System.currentTimeMillis();
    private int prepareAfterBytes;
    private FileWorker.Disk disk = () -> Long.MAX_VALUE;
    private Journal journal;

    @BeforeEach
    void open() throws IOException {
        JournalSettings settings = new JournalSettings(
                FILE_BYTES, prepareAfterBytes, FILES, 0, 100_000, Duration.ofSeconds(RETENTION_SECONDS), () -> nowMs);
        journal = Journal.open(folder, settings, new FileWorker(Runnable::run, () -> disk.freeBytes()), true);
        for (UUID group : List.of(A, B)) {
            GroupLog log = journal.group(group);
            log.open(Math.max(0, log.start()), 1);
        }
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    private void restart() throws IOException {
        close();
        open();
    }

    private void write(UUID group, String text) throws IOException {
        journal.group(group).append(1, false, ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
        journal.flush();
        journal.seal();
    }

    private void writeWithCheckpoint(UUID group, String text) throws IOException {
        write(group, text);
        journal.group(group).checkpointed(journal.group(group).last());
        journal.shrink();
    }

    private String read(UUID group, long index) throws IOException {
        return ISO_8859_1.decode(journal.group(group).read(index).data()).toString();
    }

    private void pass(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1000;
            journal.shrink();
        }
    }

    private List<Path> files() throws IOException {
        try (var files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : files()) {
            if (Files.readString(file, ISO_8859_1).contains(text)) {
                found.add(file);
            }
        }
        return found;
    }

    @Test
    void shouldEraseAnEntryFromAllFilesAndKeepWhatOtherGroupsNeed() throws IOException {
        for (int i = 0; i < 100; i++) {
            writeWithCheckpoint(A, SECRET.repeat(100));
        }
        assertThat(filesWith(SECRET)).anyMatch(file -> file.toString().endsWith(SpareFiles.SUFFIX));
        write(B, "needed");

        CompletableFuture<Void> done = journal.erase(Set.of(A));
        pass(15);

        assertThat(done).isCompleted();
        assertThat(filesWith(SECRET)).isEmpty();
        restart();
        assertThat(read(B, 1)).isEqualTo("needed");
    }

    @Test
    void shouldNotEndAnErasureBeforeItsGroupHasACheckpoint() throws IOException {
        write(A, SECRET);

        CompletableFuture<Void> done = journal.erase(Set.of(A));
        pass(30);

        assertThat(done).isNotDone();
        assertThat(read(A, 1)).isEqualTo(SECRET);
        journal.group(A).checkpointed(1);
        pass(1);
        assertThat(done).isCompleted();
        assertThat(filesWith(SECRET)).isEmpty();
    }

    @Test
    void shouldDropSmallEntriesBeforeTheirIndexOutgrowsItsLimit() throws IOException {
        journal.limitIndex(1_500);

        for (int i = 0; i < 30; i++) {
            for (int more = 0; more < 9; more++) {
                journal.group(A).append(1, false, ByteBuffer.allocate(1));
            }
            writeWithCheckpoint(A, "x");
        }
        restart();

        assertThat(journal.group(A).last() - journal.group(A).start()).isBetween(30L, 60L);
    }

    // ---- age

    @Test
    void shouldKeepEntriesForFollowersAndThenEraseThemOnAQuietNode() throws IOException {
        journal.group(A).vote(7, "n1");
        writeWithCheckpoint(A, SECRET);

        pass(RETENTION_SECONDS / 2);
        assertThat(read(A, 1)).isEqualTo(SECRET);
        pass(RETENTION_SECONDS / 2);

        assertThat(filesWith(SECRET)).isEmpty();
        List<Path> quiet = files();
        pass(2 * RETENTION_SECONDS);
        assertThat(files()).isEqualTo(quiet);
        restart();
        assertThat(journal.group(A).votedFor()).isEqualTo("n1");
    }

    @Test
    void shouldEraseTheEntriesOfTheLastGroupAfterItsDeletion() throws IOException {
        write(A, SECRET);
        journal.delete(A);
        journal.delete(B);
        journal.flush();
        journal.seal();

        pass(RETENTION_SECONDS);

        assertThat(filesWith(SECRET)).isEmpty();
        restart();
        assertThat(journal.group(A).last()).isZero();
    }

    /** The load ends when the file is in the journal, spare, or partly written over. */
    @Test
    void shouldEraseEntriesInFilesThatAreUsedAgain() throws IOException {
        for (int later = 0; later < 24; later++) {
            for (int i = 0; i < 3; i++) {
                writeWithCheckpoint(A, "x".repeat(3000) + SECRET);
            }
            pass(100);
            for (int i = 0; i < later; i++) {
                writeWithCheckpoint(B, "y".repeat(3000));
            }
            pass(RETENTION_SECONDS - 100);

            assertThat(filesWith(SECRET)).as("after %d entries", later).isEmpty();
        }
    }

    @Test
    void shouldCountTheAgeOfFilesThroughRestarts() throws IOException {
        write(A, SECRET);
        Path file = filesWith(SECRET).get(0);
        Files.setLastModifiedTime(file, FileTime.fromMillis(nowMs - RETENTION_SECONDS * 1000));
        restart();
        restart();
        assertThat(journal.groupsThatNeedOldFiles()).containsExactly(A);

        journal.group(A).checkpointed(1);
        journal.shrink();

        assertThat(filesWith(SECRET)).isEmpty();
    }

    @Test
    void shouldEraseEntriesBesideThoseOfAStoppedReplica() throws IOException {
        write(B, "needed");
        writeWithCheckpoint(A, SECRET);

        pass(RETENTION_SECONDS);

        assertThat(filesWith(SECRET)).isEmpty();
        restart();
        assertThat(read(B, 1)).isEqualTo("needed");
    }

    @Test
    void shouldKnowWhichEntriesLackTheirPayloadAfterARewrite() throws IOException {
        write(B, "whole");
        journal.group(B).appendWithoutPayload(journal.group(B).termAt(1), ByteBuffer.allocate(1));
        write(B, "whole");
        writeWithCheckpoint(A, SECRET);

        pass(RETENTION_SECONDS);

        assertThat(filesWith(SECRET)).isEmpty();
        restart();
        assertThat(journal.group(B).lacksPayload(1)).isFalse();
        assertThat(journal.group(B).lastWithoutPayload(0)).isEqualTo(2);
    }

    @Test
    void shouldEraseTheEntriesOfAReplicaThatStaysClosedAfterARestart() throws IOException {
        write(A, SECRET);
        journal.group(A).closed(1);
        journal.flush();
        restart();

        pass(RETENTION_SECONDS);

        assertThat(filesWith(SECRET)).isEmpty();
    }

    // ---- size

    @Test
    void shouldNotGrowBecauseOfAStoppedReplicaWithManyEntries() throws IOException {
        journal.group(A).vote(7, "n1");
        for (int i = 1; i <= 20; i++) {
            write(A, i + "x".repeat(3000));
        }
        long needed = journal.group(A).neededBytes();

        for (int i = 0; i < 200; i++) {
            writeWithCheckpoint(B, "y".repeat(3000));
            assertThat(journal.bytes()).isLessThan(2 * needed + 4 * FILES * FILE_BYTES);
        }

        restart();
        assertThat(journal.group(A).votedFor()).isEqualTo("n1");
        for (int i = 1; i <= 20; i++) {
            assertThat(read(A, i)).isEqualTo(i + "x".repeat(3000));
        }
    }

    @Test
    void shouldLeaveRoomForOthersBesideALogWithoutCheckpoints() throws IOException {
        GroupLog stuck = journal.group(A);
        while (!stuck.isFull(stuck.last())) {
            write(A, "x".repeat(3000));
        }
        assertThat(stuck.isFull(0)).as("if nothing is committed").isFalse();
        assertThat(journal.group(B).room()).isBetween(45_000L, 50_000L);

        journal.delete(A);

        assertThat(journal.group(B).room()).isEqualTo(100_000);
    }

    @Test
    void shouldOpenAfterACrashAtEachStepOfARewrite() throws IOException {
        for (int i = 1; i <= 9; i++) {
            write(A, i + "x".repeat(3000));
        }
        pass(RETENTION_SECONDS / 2);
        Map<Path, byte[]> before = new HashMap<>();
        for (Path file : filesWith("xxx")) {
            before.put(file, Files.readAllBytes(file));
        }
        pass(RETENTION_SECONDS / 2);
        Path rewritten = filesWith("xxx").get(0);
        assertThat(before).hasSize(3).doesNotContainKey(rewritten);

        for (int left = before.size(); left >= 0; left--) {
            close();
            Files.move(rewritten, Path.of(rewritten + JournalRewrite.COMPLETE));
            for (Path file : before.keySet().stream().sorted().limit(left).toList()) {
                Files.write(file, before.get(file));
            }
            Files.writeString(Path.of(rewritten + JournalRewrite.INCOMPLETE), "xxx");
            Files.writeString(folder.resolve(Journal.OLD_GUARD), "xxx");
            open();

            assertThat(folder.resolve(Journal.OLD_GUARD)).doesNotExist();
            assertThat(filesWith("xxx")).containsExactly(rewritten);
            assertThat(read(A, 1)).startsWith("1x");
            assertThat(read(A, 9)).startsWith("9x");
        }
    }

    @Test
    void shouldFinishAFailedRewriteAtTheNextStart() throws IOException {
        write(A, "needed");
        Path obstacle = JournalFile.newPath(folder, 1, 0).resolve("cannot be deleted");
        Files.createDirectories(obstacle);

        assertThatThrownBy(() -> pass(RETENTION_SECONDS)).isInstanceOf(IOException.class);

        Files.delete(obstacle);
        restart();
        assertThat(read(A, 1)).isEqualTo("needed");
    }

    @Test
    void shouldRefuseARecordOfAnUnknownKind() throws IOException {
        Path path = JournalFile.newPath(Files.createDirectory(folder.resolve("newer")), 1, 0);
        try (JournalFile file = JournalFile.open(path, path)) {
            Batch batch = new Batch();
            batch.delete(A);
            batch.replaceChecksum(Batch.HEADER_BYTES, Integer.MAX_VALUE); // overwrites the kind of the record
            file.append(batch, file.firstSequence());
        }

        assertThatThrownBy(() -> Journal.open(folder.resolve("newer"), new JournalSettings(1000, 0, 4, 1_000)))
                .hasMessageContaining("a newer version has written it");
    }

    @Test
    void shouldPostponeARewriteWhileTheDiskIsTooFullOrFails() throws IOException {
        write(B, "needed");
        writeWithCheckpoint(A, SECRET);

        disk = () -> FILE_BYTES;
        pass(RETENTION_SECONDS);
        assertThat(filesWith(SECRET)).isNotEmpty();
        disk = () -> {
            throw new IOException("No space left on device");
        };
        pass(RETENTION_SECONDS);
        write(B, "later");
        assertThat(files()).noneMatch(file -> file.toString().endsWith(JournalRewrite.INCOMPLETE));

        disk = () -> Long.MAX_VALUE;
        pass(60);

        assertThat(filesWith(SECRET)).isEmpty();
        restart();
        assertThat(read(B, 1)).isEqualTo("needed");
        assertThat(read(B, 2)).isEqualTo("later");
    }

    @Test
    void shouldContinueInAFileOfFullSize() throws IOException {
        prepareAfterBytes = 1024;
        restart();
        for (int i = 0; i < 3; i++) {
            writeWithCheckpoint(A, "early");
        }

        write(A, "late");

        assertThat(filesWith("late").get(0)).hasSize(FILE_BYTES);
        restart();
        assertThat(read(A, 4)).isEqualTo("late");
    }

    // ---- damage

    private void damage(String text) throws IOException {
        Path file = filesWith(text).get(0);
        Files.writeString(file, Files.readString(file, ISO_8859_1).replace(text, "?" + text.substring(1)), ISO_8859_1);
    }

    private List<FileCheck> failedChecks() throws IOException {
        List<FileCheck> failed = new ArrayList<>();
        for (FileCheck check : journal.checks()) {
            try {
                long checked = 0;
                while (checked < check.bytes()) {
                    checked += check.next(1);
                }
            } catch (DamagedLogException e) {
                failed.add(check);
            }
        }
        return failed;
    }

    @Test
    void shouldFindEachWrongByteOfABatch() throws IOException {
        write(A, "first");
        journal.group(A).append(1, false, ByteBuffer.allocate(10));
        journal.flush();
        Path file = filesWith("first").get(0);
        byte[] all = Files.readAllBytes(file);
        assertThat(failedChecks()).isEmpty();

        for (int position = JournalFile.ALIGNMENT; position < all.length; position++) {
            byte[] changed = all.clone();
            changed[position] ^= (byte) 0x80;
            Files.write(file, changed);
            assertThat(failedChecks()).as("byte %d", position).hasSize(1);
        }
        Files.write(file, new byte[0]);
        assertThat(failedChecks()).hasSize(1);
        Files.delete(file);
        assertThat(failedChecks()).hasSize(1);
    }

    @Test
    void shouldReplaceADamagedFileWithoutLosingVotesOrEntries() throws IOException {
        journal.group(A).vote(7, "candidate");
        write(A, "needed");
        damage("candidate");
        FileCheck failed = failedChecks().get(0);

        assertThat(journal.damaged(failed)).isTrue();
        assertThat(journal.groupsThatNeedOldFiles()).containsExactly(A);
        pass(10);

        assertThat(journal.has(failed)).isFalse();
        assertThat(journal.damagedFiles()).isOne();
        assertThat(failedChecks()).isEmpty();
        restart();
        assertThat(journal.group(A).votedFor()).isEqualTo("candidate");
        assertThat(read(A, 1)).isEqualTo("needed");
    }

    @Test
    void shouldConfineADamagedEntryToItsLog() throws IOException {
        write(A, "broken");
        write(B, "intact");
        damage("broken");

        assertThatThrownBy(() -> read(A, 1)).hasMessageContaining("checksum");
        pass(10);

        restart();
        assertThat(read(B, 1)).isEqualTo("intact");
        assertThatThrownBy(() -> read(A, 1)).hasMessageContaining("checksum");
    }

    @Test
    void shouldNotTakeAFileThatWasDroppedDuringItsCheckForDamaged() throws IOException {
        writeWithCheckpoint(A, "old");
        FileCheck check = journal.checks().get(0);
        pass(RETENTION_SECONDS);

        assertThatThrownBy(() -> check.next(1)).isInstanceOf(DamagedLogException.class);

        assertThat(journal.damaged(check)).isFalse();
    }
}
