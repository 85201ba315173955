package io.holdfast.storage.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.FlushedMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    private static final UUID A = new UUID(1, 1);
    private static final UUID B = new UUID(2, 2);
    private static final JournalSettings SETTINGS = new JournalSettings(1 << 20, 0, 4, 1 << 20);

    @TempDir
    Path folder;

    private static ByteBuffer data(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    private Journal open() throws IOException {
        Journal journal = Journal.open(folder, SETTINGS, Runnable::run);
        try {
            journal.group(A).open(0, 0);
            journal.group(B).open(0, 0);
        } catch (DamagedLogException e) {
            journal.close();
            throw e;
        }
        return journal;
    }

    private static List<String> entries(Journal journal, UUID group) throws IOException {
        GroupLog log = journal.group(group);
        List<String> all = new ArrayList<>();
        for (long index = log.start() + 1; index <= log.last(); index++) {
            all.add(UTF_8.decode(log.read(index).data()).toString());
        }
        return all;
    }

    private Path lastFile() throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".journal"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    /** Writes three batches. Returns the position where each of them ends. */
    private List<Integer> writeThreeBatches() throws IOException {
        List<Integer> ends = new ArrayList<>();
        try (Journal journal = open()) {
            for (int i = 1; i <= 3; i++) {
                journal.group(A).append(i, false, data("a" + i + "-".repeat(600)));
                journal.group(B).vote(i, "n" + i);
                journal.group(B).append(i, true, data("b" + i));
                int begin = ends.isEmpty() ? 0 : (int) JournalFile.aligned(ends.get(ends.size() - 1));
                ends.add(begin + journal.unflushedBytes());
                journal.flush();
            }
        }
        return ends;
    }

    private void checkBatches(int count) throws IOException {
        try (Journal journal = open()) {
            assertThat(journal.group(A).last()).isEqualTo(count);
            assertThat(journal.group(B).last()).isEqualTo(count);
            assertThat(journal.group(B).term()).isEqualTo(count);
            assertThat(journal.group(B).votedFor()).isEqualTo(count == 0 ? null : "n" + count);
            assertThat(entries(journal, B)).isEqualTo(List.of("b1", "b2", "b3").subList(0, count));
            assertThat(journal.group(B).changesOfMembers()).hasSize(count);
            journal.group(A).append(9, false, data("more"));
            journal.flush();
        }
        try (Journal journal = open()) {
            assertThat(entries(journal, A)).hasSize(count + 1).last().isEqualTo("more");
        }
    }

    @Test
    void shouldReadItselfAfterARestart() throws IOException {
        writeThreeBatches();
        checkBatches(3);
    }

    /** If a part of the last flushes is missing, all earlier batches are complete. */
    @Test
    void shouldRecoverAtEachLength() throws IOException {
        List<Integer> ends = writeThreeBatches();
        Path file = lastFile();
        byte[] all = Files.readAllBytes(file);
        for (int length = 0; length <= all.length; length++) {
            deleteAllBut(file);
            Files.write(file, Arrays.copyOf(all, length));
            int kept = length;
            checkBatches((int) ends.stream().filter(end -> end <= kept).count());
        }
    }

    private void deleteAllBut(Path kept) throws IOException {
        try (var files = Files.list(folder)) {
            for (Path file : files.filter(file -> !file.equals(kept)).toList()) {
                Files.delete(file);
            }
        }
        try (FlushedMark mark = new FlushedMark(folder)) {
            mark.create(FlushedMark.NONE); // as after a power failure
        }
    }

    /** A change in a batch is damage if anything shows that the batch was flushed. Otherwise the batch is incomplete. */
    @Test
    void shouldNoticeEachWrongByte() throws IOException {
        List<Integer> ends = writeThreeBatches();
        Path file = lastFile();
        byte[] all = Files.readAllBytes(file);
        int lastBatch = (int) JournalFile.aligned(ends.get(1));
        for (int position = 0; position < all.length; position++) {
            int at = position;
            boolean isPadding = ends.stream().anyMatch(end -> at >= end && at < JournalFile.aligned(end));
            byte[] changed = all.clone();
            changed[position] ^= 4;
            deleteAllBut(file);
            Files.write(file, changed);
            if (isPadding) {
                checkBatches(3);
            } else if (position >= lastBatch) {
                checkBatches(2);
            } else {
                assertThatThrownBy(this::open)
                        .isInstanceOf(DamagedLogException.class)
                        .hasMessageContaining(file.toString());
                assertThat(Files.readAllBytes(file)).isEqualTo(changed);
            }
        }
    }

    @Test
    void shouldNoticeAWrongByteInTheLastBatchOnceItIsSealed() throws IOException {
        try (Journal journal = open()) {
            journal.group(A).append(1, false, data("acknowledged"));
            journal.flush();
            journal.seal();
        }
        Path file = lastFile();
        byte[] bytes = Files.readAllBytes(file);
        bytes[125] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldNoticeThatSealedBatchesWereCutOff() throws IOException {
        List<Integer> ends = writeThreeBatches();
        try (Journal journal = open()) {
            journal.seal();
        }
        Path file = lastFile();

        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), ends.get(1)));
        assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class);

        deleteAllBut(folder.resolve("nothing"));
        try (FlushedMark mark = new FlushedMark(folder)) {
            mark.set(2);
        }
        try (Journal journal = Journal.open(folder, SETTINGS, Runnable::run)) {
            assertThat(journal.groups()).as("their replicas notice that").isEmpty();
        }
    }

    @Test
    void shouldKeepVotesAfterManyStartsThatCouldNotWrite() throws IOException {
        try (Journal journal = open()) {
            journal.group(A).vote(7, "n1");
            journal.flush();
        }
        for (int start = 0; start <= SETTINGS.filesMax(); start++) {
            try (Journal journal = open()) {
                journal.group(A).vote(8, "n2"); // begins a file, and is never flushed
            }
        }

        try (Journal journal = open()) {
            journal.shrink();
        }

        try (Journal journal = open()) {
            assertThat(journal.group(A).term()).isEqualTo(7);
        }
    }

    @Test
    void shouldNoticeAMissingFile() throws IOException {
        writeThreeBatches();
        Path first = lastFile();
        checkBatches(3); // writes a second file
        try (Journal journal = open()) {
            journal.group(A).append(10, false, data("third file"));
            journal.flush();
        }
        try (var files = Files.list(folder)) {
            Files.delete(files.filter(file -> !file.equals(first))
                    .min(Comparator.naturalOrder())
                    .orElseThrow());
        }
        assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class);
    }

    /** A client may store anything, also what looks like a later batch. */
    @Test
    void shouldNotTakeDataForABatch() throws IOException {
        Batch forged = new Batch();
        forged.vote(B, 99, "n99");
        ByteBuffer bytes = forged.finish(0, 1000);
        ByteBuffer data = ByteBuffer.allocate(2048);
        for (int at = 0; at < 1024; at++) {
            data.put(at, (byte) 0);
        }
        // In the file, the data begins after the header of the batch, the votes and ends of two groups, and the
        // header of the entry. Here, the forged batch is aligned.
        int headers = Batch.HEADER_BYTES + 2 * (17 + 10) + 2 * (17 + 16) + 17 + 33;
        data.put(JournalFile.ALIGNMENT - headers, bytes, 0, bytes.limit());
        try (Journal journal = open()) {
            journal.group(A).append(1, false, data);
            journal.flush();
        }
        Path file = lastFile();
        byte[] torn = Files.readAllBytes(file);
        assertThat(ByteBuffer.wrap(torn).getInt(JournalFile.ALIGNMENT)).isEqualTo(Batch.MAGIC);
        deleteAllBut(file);
        Files.write(file, Arrays.copyOf(torn, torn.length - 1));
        checkBatches(0);
    }

    @Test
    void shouldServeEntriesThatAreNotInMemory() throws IOException {
        try (Journal journal = open()) {
            GroupLog log = journal.group(A);
            log.append(1, false, data("one"));
            log.forgetData(1);
            assertThat(entries(journal, A)).as("from the unfinished batch").containsExactly("one");
            journal.flush();
            assertThat(entries(journal, A)).as("from the file").containsExactly("one");
        }
    }

    /** A group that cannot take checkpoints must not make the journal grow, and must not lose anything. */
    @Test
    void shouldKeepEntriesThatAreNeededWhenFilesAreDropped() throws IOException {
        JournalSettings small = new JournalSettings(2000, 0, 3, 100);
        try (Journal journal = Journal.open(folder, small, Runnable::run)) {
            journal.group(A).open(0, 0);
            journal.group(B).open(0, 0);
            journal.group(A).vote(7, "n1");
            journal.group(A).append(7, false, data("needed"));
            for (int i = 1; i <= 100; i++) {
                journal.group(B).append(1, false, data("x".repeat(500)));
                journal.flush();
                journal.group(B).checkpointed(i);
                journal.shrink();
            }
            assertThat(entries(journal, A)).containsExactly("needed");
        }
        try (var files = Files.list(folder)) {
            assertThat(files.filter(file -> !file.endsWith("ends"))).hasSizeLessThanOrEqualTo(8);
        }
        try (Journal journal = Journal.open(folder, small, Runnable::run)) {
            journal.group(A).open(0, 0);
            journal.group(B).open(100, 1);
            assertThat(entries(journal, A)).containsExactly("needed");
            assertThat(journal.group(A).votedFor()).isEqualTo("n1");
            assertThat(journal.group(B).last()).isEqualTo(100);
        }
    }

    /** After a start, most entries are in checkpoints that the journal does not know of yet. */
    @Test
    void shouldNotCopyLogsThatAreNotOpenYet() throws IOException {
        JournalSettings small = new JournalSettings(1000, 0, 2, 100);
        try (Journal journal = Journal.open(folder, small, Runnable::run)) {
            journal.group(A).open(0, 0);
            for (int i = 1; i <= 6; i++) {
                journal.group(A).append(1, false, data("x".repeat(900)));
                journal.flush();
            }
        }
        try (Journal journal = Journal.open(folder, small, Runnable::run)) {
            journal.shrink();
            assertThat(journal.flushes()).isZero();
            journal.group(A).open(6, 1);
            journal.shrink();
            assertThat(journal.flushes()).isZero();
            try (var files = Files.list(folder)) {
                assertThat(files.filter(file -> file.toString().endsWith(".journal")))
                        .hasSize(2);
            }
        }
    }

    /** If a replica was open and its log is missing, the node must assume that it has forgotten votes. */
    @Test
    void shouldKeepAGroupWithoutVotesWhenFilesAreDropped() throws IOException {
        JournalSettings small = new JournalSettings(2000, 0, 3, 100);
        try (Journal journal = Journal.open(folder, small, Runnable::run)) {
            journal.group(A).open(0, 0);
            journal.group(A).vote(0, null);
            journal.flush();
            Path first = lastFile();
            journal.group(B).open(0, 0);
            for (int i = 1; i <= 30; i++) {
                journal.group(B).append(1, false, data("x".repeat(500)));
                journal.flush();
                journal.group(B).checkpointed(i);
                journal.shrink();
            }
            assertThat(first).doesNotExist();
        }
        try (Journal journal = Journal.open(folder, small, Runnable::run)) {
            assertThat(journal.groups()).contains(A);
        }
    }

    @Test
    void shouldNameGroupsThatNeedOldFiles() throws IOException {
        try (Journal journal = Journal.open(folder, new JournalSettings(1000, 0, 4, 100), Runnable::run)) {
            journal.group(A).open(0, 0);
            journal.group(B).open(0, 0);
            journal.group(A).append(1, false, data("old"));
            for (int i = 1; i <= 8; i++) {
                journal.group(B).append(1, false, data("x".repeat(500)));
                journal.flush();
            }
            assertThat(journal.groupsThatNeedOldFiles()).containsExactlyInAnyOrder(A, B);
            journal.group(A).checkpointed(1);
            journal.group(B).checkpointed(7);
            assertThat(journal.groupsThatNeedOldFiles()).isEmpty();
        }
    }

    @Test
    void shouldRefuseALogThatBeginsAfterTheCheckpoint() throws IOException {
        try (Journal journal = open()) {
            journal.group(A).reset(10, 2);
            journal.group(A).append(2, false, data("eleven"));
            journal.flush();
        }
        try (Journal journal = Journal.open(folder, SETTINGS, Runnable::run)) {
            assertThatThrownBy(() -> journal.group(A).open(9, 2)).isInstanceOf(DamagedLogException.class);
        }
    }

    /** Group A has no entry in the files that remain. */
    @Test
    void shouldNoticeALostOldestFileUnlessACheckpointHasItsEntries() throws IOException {
        writeThreeBatches();
        Path oldest = lastFile();
        try (Journal journal = open()) {
            journal.group(B).append(3, false, data("b4"));
            journal.flush();
        }
        try (Journal journal = open()) {
            assertThat(entries(journal, A)).hasSize(3);
        }

        Files.delete(oldest);

        try (Journal journal = Journal.open(folder, SETTINGS, Runnable::run)) {
            assertThatThrownBy(() -> journal.group(A).open(2, 2)).isInstanceOf(DamagedLogException.class);
            journal.group(A).open(3, 3);
            assertThat(journal.group(A).termAt(journal.group(A).last())).isEqualTo(3);
        }
    }

    @Test
    void shouldReplaceEntriesBeforeARecordedEndWhoseFileWasDropped() throws IOException {
        writeThreeBatches();
        Path oldest = lastFile();
        try (Journal journal = open()) {
            journal.group(A).truncate(2);
            journal.group(A).append(4, false, data("other"));
            journal.group(B).truncate(3);
            journal.flush();
        }

        Files.delete(oldest);

        try (Journal journal = Journal.open(folder, SETTINGS, Runnable::run)) {
            journal.group(A).open(1, 1);
            assertThat(entries(journal, A)).containsExactly("other");
            assertThatThrownBy(() -> journal.group(B).open(1, 1)).isInstanceOf(DamagedLogException.class);
            journal.group(B).open(2, 2);
        }
    }
}
