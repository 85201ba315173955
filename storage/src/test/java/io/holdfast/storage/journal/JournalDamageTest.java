package io.holdfast.storage.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which logs a start finds affected by damage. Each has ten entries: first those of IDLE, then RED and GREEN in turn, a batch for each pair. */
class JournalDamageTest {
    private static final UUID IDLE = new UUID(1, 1);
    private static final UUID RED = new UUID(2, 2);
    private static final UUID GREEN = new UUID(3, 3);
    private static final JournalSettings SETTINGS = new JournalSettings(64 << 20, 0, 4, 0);

    @TempDir
    Path folder;

    private Journal journal;
    private Path file;

    @BeforeEach
    void write() throws IOException {
        journal = Journal.open(folder, SETTINGS, Runnable::run);
        for (UUID id : List.of(IDLE, RED, GREEN)) {
            journal.group(id).open(0, 0);
            journal.group(id).vote(1, "n1");
        }
        for (int i = 1; i <= 10; i++) {
            append(IDLE, "idle-" + i + ";");
        }
        flush();
        for (int i = 1; i <= 10; i++) {
            append(RED, "red-" + i + ";");
            append(GREEN, "green-" + i + ";");
            flush();
        }
        journal.close();
        file = newestFile();
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    private void append(UUID id, String text) throws IOException {
        journal.group(id).append(1, false, ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private void flush() throws IOException {
        journal.flush();
        journal.seal();
    }

    private Path newestFile() throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(one -> one.toString().endsWith(".journal"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private int positionOf(String text) throws IOException {
        return new String(Files.readAllBytes(file), ISO_8859_1).indexOf(text);
    }

    private void zeroBatchOf(String text) throws IOException {
        int from = positionOf(text) / JournalFile.ALIGNMENT * JournalFile.ALIGNMENT;
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, from, Math.min(bytes.length, from + JournalFile.ALIGNMENT), (byte) 0);
        Files.write(file, bytes);
    }

    private void start() throws IOException {
        journal.close();
        journal = Journal.open(folder, SETTINGS, Runnable::run);
    }

    private void checkWhole(UUID id) throws IOException {
        journal.group(id).open(0, 0);
        assertThat(intactEntries(id)).hasSize(10);
        assertThat(journal.group(id).votedFor()).isEqualTo("n1");
    }

    private void checkRefuses(UUID id, Path named) {
        assertThatThrownBy(() -> journal.group(id).open(0, 0))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining(named.toString());
    }

    private List<GroupLog.LogEntry> intactEntries(UUID id) throws IOException {
        return journal.group(id).readAfter(0, 0, 1 << 20);
    }

    @Test
    void shouldStopOnlyTheOwnerOfADamagedEntry() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[positionOf("red-4;")] ^= 4;
        Files.write(file, bytes);
        Files.delete(folder.resolve("ends"));

        start();

        checkWhole(IDLE);
        checkWhole(GREEN);
        checkRefuses(RED, file);
        journal.group(RED).checkEnd(0);
        assertThat(journal.group(RED).last()).isEqualTo(10);
        assertThat(intactEntries(RED)).hasSize(3);
        assertThatThrownBy(() -> journal.group(RED).readAfter(3, 1, 1)).isInstanceOf(DamagedLogException.class);
        assertThat(journal.damagedFiles()).isEqualTo(1);
    }

    @Test
    void shouldOpenALogWhoseCheckpointHasTheLostEntries() throws IOException {
        zeroBatchOf("red-4;");

        start();

        journal.group(RED).open(4, 1);
        assertThat(journal.group(RED).readAfter(4, 1, 1 << 20)).hasSize(6);
    }

    @Test
    void shouldKnowThatAnIdleLogHadNothingInALostBatch() throws IOException {
        zeroBatchOf("red-4;");

        start();

        checkWhole(IDLE);
        checkRefuses(RED, file);
        checkRefuses(GREEN, file);
    }

    @Test
    void shouldKnowTheEndsOfTheLogsInALostLastBatch() throws IOException {
        zeroBatchOf("red-10;");

        start();

        checkWhole(IDLE);
        checkRefuses(RED, file);
        assertThat(journal.group(RED).last()).isEqualTo(10);
        assertThat(intactEntries(RED)).hasSize(9);
    }

    @Test
    void shouldDoubtAnIdleLogIfNothingSaysWhereItEnds() throws IOException {
        zeroBatchOf("red-4;");
        Files.delete(folder.resolve("ends"));

        journal = Journal.openWithoutVotes(folder, SETTINGS);

        checkRefuses(IDLE, file);
        assertThat(journal.group(IDLE).hasLostEnd()).isTrue();
        assertThat(intactEntries(IDLE)).hasSize(10);
        journal.group(RED).open(4, 1);
    }

    @Test
    void shouldDoubtAVoteThatALostBatchMayHaveChanged() throws IOException {
        zeroBatchOf("red-4;");
        Files.delete(folder.resolve("ends"));

        start();

        assertThatThrownBy(() -> journal.group(RED).open(4, 1)).isInstanceOf(DamagedLogException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 12, 4096})
    void shouldTakeAMissingOrZeroedMarkForDamage(int zeros) throws IOException {
        Path mark = folder.resolve("flushed");
        Files.delete(mark);
        if (zeros >= 0) {
            Files.write(mark, new byte[zeros]);
        }

        start();
        checkRefuses(IDLE, mark);
        start();

        checkRefuses(IDLE, folder);
        journal.delete(IDLE);
        journal.group(IDLE).open(0, 0);
        append(IDLE, "new");
        flush();
        start();
        journal.group(IDLE).open(0, 0);
        assertThat(intactEntries(IDLE)).hasSize(1);
    }

    /** A disk can fail to read a sector at one start, and read it at the next. */
    @Test
    void shouldKeepADamagedFileWhileALogNeedsIt() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        zeroBatchOf("red-4;");
        start();
        journal.group(RED).open(10, 1);
        journal.group(IDLE).open(10, 1);
        journal.shrink();
        assertThat(file).exists();

        Files.write(file, intact);
        start();

        checkWhole(GREEN);
    }

    @Test
    void shouldDropADamagedFileThatNoLogNeeds() throws IOException {
        zeroBatchOf("red-4;");
        start();
        journal.group(RED).open(10, 1);
        journal.group(IDLE).open(10, 1);
        journal.delete(GREEN);
        flush();

        journal.shrink();

        assertThat(file).doesNotExist();
    }

    /** To read the 16 MiB that each of these headers names would take many minutes. */
    @Test
    void shouldFindTheBatchAfterValuesThatLookLikeHeaders() throws IOException {
        ByteBuffer values = ByteBuffer.allocate(32 << 20);
        for (int at = 0; at + JournalFile.ALIGNMENT <= values.limit(); at += JournalFile.ALIGNMENT) {
            values.putInt(at, Batch.MAGIC).putInt(at + 8, 16 << 20).putLong(at + 12, 11);
        }
        int last = positionOf("red-10;") / JournalFile.ALIGNMENT * JournalFile.ALIGNMENT;
        int before = last - JournalFile.ALIGNMENT;
        byte[] bytes = Files.readAllBytes(file);
        Files.write(
                file,
                ByteBuffer.allocate(bytes.length + values.limit())
                        .put(bytes, 0, before)
                        .put(values)
                        .put(bytes, last, bytes.length - last)
                        .array());

        start();

        journal.group(RED).open(9, 1);
        assertThat(journal.group(RED).readAfter(9, 1, 1)).hasSize(1);
    }

    @Test
    void shouldCombineChecksums() {
        SplittableRandom random = new SplittableRandom(1);
        byte[] bytes = new byte[70_000];
        random.nextBytes(bytes);
        for (int split : new int[] {0, 1, 511, 4097, bytes.length}) {
            int first = Checksums.crc32c(ByteBuffer.wrap(bytes, 0, split));
            int second = Checksums.crc32c(ByteBuffer.wrap(bytes, split, bytes.length - split));
            assertThat(Crc.shift(first, bytes.length - split) ^ second)
                    .isEqualTo(Checksums.crc32c(ByteBuffer.wrap(bytes)));
        }
    }
}
