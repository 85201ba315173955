package io.holdfast.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionLogTest {
    private static final LogIdentity IDENTITY = new LogIdentity(7, 3);
    private static final LogSettings SMALL = new LogSettings(2_000);

    @TempDir
    Path directory;

    private final List<PartitionLog> opened = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (PartitionLog log : opened) {
            log.close();
        }
    }

    /** The first flush of a segment brings its header and several pages to disk, in any order. */
    @Test
    void shouldDropASegmentWithoutHeaderUnlessItsFramesAreNeeded(@TempDir Path folder) throws Exception {
        LogIdentity identity = new LogIdentity(1, 1);
        LogSettings oneFrameEach = new LogSettings(1);
        try (PartitionLog log =
                PartitionLog.open(folder, identity, oneFrameEach, LogCheckpoint.EMPTY, ExpectedFrames.NONE)) {
            log.ensureWritten(new FrameId(1, 1), Batches.of("one"));
            log.ensureWritten(new FrameId(2, 1), Batches.of("two"));
        }
        List<Path> segments;
        try (var files = Files.list(folder)) {
            segments = files.filter(file -> file.toString().endsWith(Segment.DATA_SUFFIX))
                    .sorted()
                    .toList();
        }
        assertThat(segments).hasSize(2);
        loseHeader(segments.get(1));
        try (PartitionLog log =
                PartitionLog.open(folder, identity, oneFrameEach, LogCheckpoint.EMPTY, ExpectedFrames.NONE)) {
            log.ensureWritten(new FrameId(2, 1), Batches.of("two"));
        }
        loseHeader(segments.get(0));
        ExpectedFrames flushed = ExpectedFrames.of(List.of(new FrameId(1, 1)));
        assertThatThrownBy(() -> PartitionLog.open(folder, identity, oneFrameEach, LogCheckpoint.EMPTY, flushed))
                .isInstanceOf(DamagedLogException.class);
        PartitionLog.open(folder, identity, oneFrameEach, LogCheckpoint.EMPTY, ExpectedFrames.NONE)
                .close();
        assertThat(segments.get(0)).doesNotExist();
    }

    @Test
    void shouldTellAFailedWriteFromAClosedLog(@TempDir Path folder) throws Exception {
        Path gone = folder.resolve("gone");
        try (PartitionLog log = PartitionLog.open(gone, IDENTITY, SMALL, LogCheckpoint.EMPTY, ExpectedFrames.NONE)) {
            DurableDirectory.deleteTree(gone); // no segment can be created, as on a full disk
            assertThatThrownBy(() -> log.ensureWritten(new FrameId(1, 1), Batches.of("one")))
                    .isInstanceOf(FailedWriteException.class);
        }
        PartitionLog closed = PartitionLog.open(folder, IDENTITY, SMALL, LogCheckpoint.EMPTY, ExpectedFrames.NONE);
        closed.ensureWritten(new FrameId(1, 1), Batches.of("one"));
        closed.close();
        assertThatThrownBy(() -> closed.ensureWritten(new FrameId(2, 1), Batches.of("two")))
                .isInstanceOf(ClosedChannelException.class);
    }

    private static void loseHeader(Path segment) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(Segment.HEADER_BYTES), 0);
        }
    }

    @Test
    void shouldWriteCommittedPayloadsBackWhenEnoughOfThemWait() throws Exception {
        List<Runnable> writeBacks = new ArrayList<>();
        PartitionLog log = openWithWriteBack(writeBacks);
        log.ensureWritten(new FrameId(1, 1), Batches.of("one"));
        log.ensureWritten(new FrameId(2, 1), Batches.of("two"));
        log.ensureWritten(new FrameId(2, 1), Batches.of("two"));
        assertThat(writeBacks).isEmpty();
        assertThat(log.pendingAfter(0)).hasSize(2);

        log.ensureWritten(new FrameId(3, 1), ByteBuffer.allocate((int) FlushQueue.WRITE_BACK_BYTES_MIN));
        log.ensureWritten(new FrameId(4, 1), Batches.of("four"));
        assertThat(log.flushes()).isZero();
        assertThat(writeBacks).hasSize(1);
        writeBacks.remove(0).run();
        assertThat(log.flushes()).isEqualTo(1);

        log.ensureWritten(new FrameId(5, 1), ByteBuffer.allocate((int) FlushQueue.WRITE_BACK_BYTES_MIN));
        assertThat(writeBacks).hasSize(1);
    }

    @Test
    void shouldLetTheWriterFlushIfTheWriteBackDoesNotKeepUp() throws Exception {
        PartitionLog log = openWithWriteBack(new ArrayList<>());
        assertThat(log.takesAtOnce(new FrameId(1, 1))).as("without a segment").isFalse();
        log.ensureWritten(new FrameId(1, 1), ByteBuffer.allocate((int) FlushQueue.FAR_BEHIND_BYTES / 2));
        log.flushIfFarBehind();
        assertThat(log.flushes()).isZero();
        assertThat(log.takesAtOnce(new FrameId(2, 1))).isTrue();

        log.ensureWritten(new FrameId(2, 1), ByteBuffer.allocate((int) FlushQueue.FAR_BEHIND_BYTES / 2));
        assertThat(log.takesAtOnce(new FrameId(3, 1))).isFalse();
        log.flushIfFarBehind();

        assertThat(log.flushes()).isEqualTo(1);
        assertThat(log.takesAtOnce(new FrameId(3, 1))).isTrue();
    }

    @Test
    void shouldReadAPayloadThatIsNotFlushed() throws Exception {
        PartitionLog log = openWithWriteBack(new ArrayList<>());
        FrameId id = new FrameId(1, 1);

        log.writeAhead(id, Batches.of("one"));

        assertThat(log.readPayload(id)).isEqualTo(Batches.of("one"));
    }

    private PartitionLog openWithWriteBack(List<Runnable> writeBacks) throws IOException {
        LogSettings settings = new LogSettings(64 << 20, new WriteBuffers(1), writeBacks::add);
        PartitionLog log = PartitionLog.open(directory, IDENTITY, settings, LogCheckpoint.EMPTY, ExpectedFrames.NONE);
        opened.add(log);
        return log;
    }

    @Test
    void shouldKeepTheFilesOfACheckpointThatAreTrimmedWhileItIsStored() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<String> expected = fill(log, 1, 60);
        assertThat(files(".batches")).hasSizeGreaterThan(1);
        LogCheckpoint described = log.describe();

        log.trim(log.nextOffset());
        log.flushDescribed();
        log.checkpointStored();

        assertThat(log.payloadsFrom()).isZero();
        assertThat(Batches.readAll(open(described), 700)).isEqualTo(expected);
    }

    private static LogCheckpoint checkpoint(PartitionLog log) throws IOException {
        LogCheckpoint described = log.describe();
        log.flushDescribed();
        return described;
    }

    @Test
    void shouldFlushAllThatWasWrittenBefore() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        log.writeAhead(new FrameId(1, 1), Batches.of("a"));
        log.writeAhead(new FrameId(2, 1), Batches.of("b"));
        assertThat(log.flushes()).isZero();

        log.flush();

        assertThat(log.flushes()).as("one flush for both").isEqualTo(1);
    }

    @Test
    void shouldFlushWhatAnEarlierProcessLeftInMemory() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<FrameId> ids = new ArrayList<>();
        for (long index = 1; ids.isEmpty() || Files.size(lastSegment()) < SMALL.segmentBytesMax(); index++) {
            ids.add(new FrameId(index, 1));
            log.writeAhead(new FrameId(index, 1), Batches.of("record " + index));
        }
        PartitionLog after = open(LogCheckpoint.EMPTY, ids.toArray(new FrameId[0]));

        after.writeAhead(new FrameId(99, 1), Batches.of("z"));
        after.flush();

        assertThat(files(".batches")).hasSize(2);
        assertThat(after.flushes()).as("both").isEqualTo(2);
    }

    @Test
    void shouldWriteAgainWhatTheRaftLogKept() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<String> expected = fill(log, 1, 3);
        LogCheckpoint checkpoint = checkpoint(log);
        log.writeAhead(new FrameId(4, 1), Batches.of("flushed"));
        log.flush();
        int flushed = (int) Files.size(lastSegment());
        TreeMap<FrameId, ByteBuffer> kept = new TreeMap<>(Comparator.comparing(FrameId::index));
        for (long index = 5; index < 8; index++) {
            kept.put(new FrameId(index, 1), Batches.of("kept " + index));
            log.writeAhead(new FrameId(index, 1), kept.lastEntry().getValue());
        }
        byte[] original = Files.readAllBytes(lastSegment());
        Path segment = lastSegment();

        for (int cut = flushed; cut <= original.length; cut++) {
            for (int filler : new int[] {-1, 0, 0x5A}) {
                byte[] left = java.util.Arrays.copyOf(original, filler < 0 ? cut : original.length);
                java.util.Arrays.fill(left, cut, left.length, (byte) filler);
                Files.write(segment, left);

                PartitionLog reopened = openKeeping(checkpoint, kept, new FrameId(4, 1));

                List<String> all = new ArrayList<>(expected);
                reopened.apply(new FrameId(4, 1), 40, List.of(Batches.whole(Batches.of("flushed"))));
                all.add("3=flushed");
                for (FrameId id : kept.keySet()) {
                    assertThat(reopened.readPayload(id)).isEqualTo(kept.get(id));
                    reopened.apply(id, id.index() * 10, List.of(Batches.whole(kept.get(id))));
                    all.add(id.index() - 1 + "=kept " + id.index());
                }
                assertThat(Batches.readAll(reopened, 700)).as("cut at %s", cut).isEqualTo(all);
                assertThat(Files.readAllBytes(segment)).isEqualTo(original);
                reopened.close();
            }
        }
    }

    @Test
    void shouldWriteAgainSegmentsThatNeverReachedTheDisk() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        TreeMap<FrameId, ByteBuffer> kept = new TreeMap<>(Comparator.comparing(FrameId::index));
        kept.put(new FrameId(1, 1), Batches.of("kept"));
        log.writeAhead(new FrameId(1, 1), kept.firstEntry().getValue());
        Files.write(lastSegment(), new byte[0]);

        PartitionLog reopened = openKeeping(LogCheckpoint.EMPTY, kept);

        assertThat(reopened.readPayload(kept.firstKey()))
                .isEqualTo(kept.firstEntry().getValue());
    }

    @Test
    void shouldCallItDamageIfALaterFrameIsThere() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        TreeMap<FrameId, ByteBuffer> kept = new TreeMap<>(Comparator.comparing(FrameId::index));
        for (long index = 1; log.bytesOnDisk() == 0 || files(".batches").size() < 2; index++) {
            kept.put(new FrameId(index, 1), Batches.of("record " + index));
            log.writeAhead(kept.lastKey(), kept.lastEntry().getValue());
        }
        Path first = files(".batches").get(0);
        byte[] bad = Files.readAllBytes(first);
        bad[bad.length / 2] ^= 1;
        Files.write(first, bad);

        assertThatThrownBy(() -> openKeeping(LogCheckpoint.EMPTY, kept)).isInstanceOf(DamagedLogException.class);
        assertThat(Files.readAllBytes(first)).as("left alone").isEqualTo(bad);
    }

    @Test
    void shouldCallItDamageIfTheRaftLogHasNotKeptIt() throws Exception {
        open(LogCheckpoint.EMPTY).close();
        ExpectedFrames expected = new ExpectedFrames(List.of(), List.of(new FrameId(1, 1)), (wanted, to) -> {});

        assertThatThrownBy(() ->
                        PartitionLog.open(directory.resolve("log"), IDENTITY, SMALL, LogCheckpoint.EMPTY, expected))
                .isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldShowRecordsOnlyOnceApplied() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        ByteBuffer batch = Batches.of("a", "b");
        log.writeAhead(new FrameId(1, 1), batch);
        log.flush();

        assertThat(Batches.readAll(log, 1000)).isEmpty();
        assertThat(log.nextOffset()).isZero();

        log.apply(new FrameId(1, 1), 500, List.of(Batches.whole(batch)));

        assertThat(Batches.readAll(log, 1000)).containsExactly("0=a", "1=b");
        assertThat(log.nextOffset()).isEqualTo(2);
    }

    @Test
    void shouldKeepRejectedAndTruncatedBatchesOutOfSight() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        log.writeAhead(new FrameId(1, 1), Batches.of("rejected"));
        log.flush();
        log.apply(new FrameId(1, 1), 1, List.of());
        log.writeAhead(new FrameId(2, 1), Batches.of("truncated"));
        log.flush();
        log.truncate(2);
        ByteBuffer good = Batches.of("good");
        log.writeAhead(new FrameId(2, 2), good);
        log.flush();
        log.apply(new FrameId(2, 2), 2, List.of(Batches.whole(good)));

        assertThat(Batches.readAll(log, 1000)).containsExactly("0=good");
        assertThatThrownBy(() -> log.apply(new FrameId(3, 2), 3, List.of())).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldSkipLeadingRecordsOfAnOverlappingBatch() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        append(log, 1, "a", "b");
        ByteBuffer overlap = Batches.of("b", "c", "d");
        AcceptedBatch whole = Batches.whole(overlap);
        log.writeAhead(new FrameId(2, 1), overlap);
        log.flush();
        log.apply(new FrameId(2, 1), 2, List.of(new AcceptedBatch(0, whole.batchBytes(), 2, 1, whole.crc())));

        assertThat(Batches.readAll(log, 1000)).containsExactly("0=a", "1=b", "2=c", "3=d");
        RecordBatch first = new RecordBatch(log.read(2, 4, 1000).bytes());
        List<String> records = new ArrayList<>();
        first.forEach(1000, (delta, record) -> records.add(new String(record.value(), UTF_8)));
        assertThat(records)
                .as("for a reader that does not know which records it has")
                .containsExactly("c", "d");
    }

    @Test
    void shouldReadOverManySegmentsInAnyPieceSize() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<String> expected = fill(log, 1, 200);

        for (int bytesMax : new int[] {1, 100, 333, 5_000, 1 << 20}) {
            assertThat(Batches.readAll(log, bytesMax)).isEqualTo(expected);
        }
        assertThat(files(".batches").size()).isGreaterThan(5);
        assertThat(log.read(150, 152, 1 << 20).nextOffset()).isLessThan(200);
        assertThatThrownBy(() -> log.read(201, 300, 10)).isInstanceOf(OffsetOutOfRangeException.class);
    }

    /** The gaps are small, too large to read over, and together larger than the spare memory. */
    @Test
    void shouldReadBatchesWithAnyGapsIntoOneBufferOutsideTheHeap() throws Exception {
        PartitionLog log = PartitionLog.open(
                directory.resolve("log"),
                IDENTITY,
                new LogSettings(1 << 24),
                LogCheckpoint.EMPTY,
                ExpectedFrames.of(List.of()));
        opened.add(log);
        ByteBuffer expected = ByteBuffer.allocate(1 << 20);
        for (int offset = 0; offset < 200; offset++) {
            ByteBuffer batch = Batches.of("record " + offset);
            AcceptedBatch whole = Batches.whole(batch);
            int gap = offset % 90 == 89 ? 20_000 : offset % 3 * 2_000;
            ByteBuffer payload = ByteBuffer.allocate(gap + whole.batchBytes()).put(gap, batch, 0, whole.batchBytes());
            FrameId id = new FrameId(offset + 1, 1);
            log.writeAhead(id, payload);
            log.apply(id, 1, List.of(new AcceptedBatch(gap, whole.batchBytes(), 1, 0, whole.crc())));
            RecordBatch.stamp(batch, offset, 1);
            expected.put(batch);
        }
        List<Integer> taken = new ArrayList<>();

        LogSlice slice = log.read(0, 200, 1 << 20, bytes -> {
            taken.add(bytes);
            return ByteBuffer.allocateDirect(bytes);
        });

        assertThat(slice.bytes()).isEqualTo(expected.flip());
        assertThat(taken).containsExactly(expected.remaining() + ReadMemory.SPARE_BYTES);
    }

    @Test
    void shouldLetSeveralReadersContinueWhereEachHasStopped() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 60);
        long[] next = {0, 1, 1, 7, 8, 14};

        for (int step = 0; step < 10; step++) {
            for (int reader = 0; reader < next.length; reader++) {
                LogSlice slice = log.read(next[reader], 60, 1 + 50 * reader);
                assertThat(new RecordBatch(slice.bytes()).baseOffset()).isEqualTo(next[reader]);
                assertThat(slice.nextOffset())
                        .isEqualTo(next[reader] + slice.batches().size());
                next[reader] = slice.nextOffset();
            }
        }
    }

    @Test
    void shouldFindOffsetsByAppendTime() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 100); // appended at 10, 20, 30, ...

        assertThat(log.offsetAt(0)).isEqualTo(0);
        assertThat(log.offsetAt(10)).isEqualTo(0);
        assertThat(log.offsetAt(11)).isEqualTo(1);
        assertThat(log.offsetAt(500)).isEqualTo(49);
        assertThat(log.offsetAt(1001)).isEqualTo(100);
    }

    @Test
    void shouldFindWhereALogOfASizeWouldStart() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 200);
        long all = log.bytesKept();

        assertThat(log.offsetKeeping(all)).isEqualTo(0);
        assertThat(log.offsetKeeping(0)).isEqualTo(200);
        long last = 0;
        for (long bytes = all; bytes > 0; bytes -= all / 37) {
            long start = log.offsetKeeping(bytes);
            assertThat(start).isBetween(last, 200L);
            last = start;
            if (bytes == all / 37 * 20) {
                log.trim(start);
            }
        }
        log.trim(log.offsetKeeping(all / 2));
        assertThat(log.bytesKept()).isLessThanOrEqualTo(all / 2).isGreaterThan(all / 2 - 500);
        log.trim(200);
        assertThat(log.bytesKept()).isZero();
    }

    @Test
    void shouldGiveLaggingFollowersEveryPayloadAlsoTheDeadOnes() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        Map<FrameId, ByteBuffer> written = new TreeMap<>((a, b) -> Long.compare(a.index(), b.index()));
        for (int i = 1; i <= 120; i++) {
            ByteBuffer batch = Batches.of("payload " + i, "x".repeat(i));
            FrameId id = new FrameId(i, 1 + i / 50);
            written.put(id, batch);
            log.writeAhead(id, batch);
            log.flush();
            log.apply(id, i, i % 3 == 0 ? List.of() : List.of(Batches.whole(batch)));
        }
        for (Map.Entry<FrameId, ByteBuffer> entry : written.entrySet()) {
            assertThat(log.readPayload(entry.getKey())).isEqualTo(entry.getValue());
        }
        assertThatThrownBy(() -> log.readPayload(new FrameId(60, 9))).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldTrimWholeSegmentsAfterTheNextCheckpoint() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<String> expected = fill(log, 1, 200);
        int before = files(".batches").size();

        log.trim(120);

        assertThat(files(".batches")).hasSize(before);
        LogCheckpoint checkpoint = checkpoint(log);
        log.checkpointStored();
        assertThat(files(".batches").size()).isLessThan(before / 2 + 2);
        assertThat(Batches.readAll(log, 700)).isEqualTo(expected.subList(120, 200));
        assertThatThrownBy(() -> log.read(119, 130, 10)).isInstanceOf(OffsetOutOfRangeException.class);
        assertThat(Batches.readAll(open(checkpoint), 700)).isEqualTo(expected.subList(120, 200));
    }

    /** The Raft log may still have the entries, and a follower may need them. */
    @Test
    void shouldGivePayloadsOfTrimmedSegmentsUntilTheyAreDeletedAndThenSayThatTheyAreGone() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 200);
        FrameId trimmed = new FrameId(5, 1);
        ByteBuffer payload = log.readPayload(trimmed);

        log.trim(120);
        assertThat(log.readPayload(trimmed)).isEqualTo(payload);
        assertThat(log.payloadsFrom()).isZero();

        LogCheckpoint checkpoint = checkpoint(log);
        log.checkpointStored();
        for (PartitionLog one : List.of(log, open(checkpoint))) {
            assertThatThrownBy(() -> one.readPayload(trimmed)).isInstanceOf(PayloadGoneException.class);
            assertThat(one.payloadsFrom()).isBetween(100L, 121L);
            for (long index = one.payloadsFrom(); index <= 200; index++) {
                assertThat(one.readPayload(new FrameId(index, 1)).remaining()).isPositive();
            }
        }
    }

    /** The second segment begins with an entry that replaced the first one, and recovery cuts that off. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSayThatThePayloadOfAReturnedEntryIsGone(boolean isCompacted) throws Exception {
        FrameId returned = new FrameId(1, 1);
        ByteBuffer large = Batches.of("x".repeat((int) SMALL.segmentBytesMax()));
        PartitionLog crashed = open(LogCheckpoint.EMPTY);
        crashed.writeAhead(returned, large);
        crashed.flush();
        crashed.truncate(1);
        crashed.writeAhead(new FrameId(1, 2), Batches.of("replacement"));
        crashed.flush();
        crashed.close();
        PartitionLog log = open(LogCheckpoint.EMPTY, returned);
        log.apply(returned, 10, List.of(Batches.whole(large)));
        FrameId next = append(log, 2, "next");

        if (isCompacted) {
            removeAndRewriteAll(log, 1);
        } else {
            log.trim(1);
        }
        LogCheckpoint checkpoint = checkpoint(log);
        log.checkpointStored();

        if (isCompacted) { // otherwise a remaining batch of the entry would pass for its payload
            assertThat(log.payloadsFrom()).isEqualTo(2);
        }
        for (PartitionLog one : List.of(log, open(checkpoint))) {
            assertThatThrownBy(() -> one.readPayload(returned)).isInstanceOf(PayloadGoneException.class);
            assertThat(one.payloadsFrom()).isEqualTo(2);
            assertThat(one.readPayload(next)).isEqualTo(Batches.of("next"));
            assertThatThrownBy(() -> one.readPayload(new FrameId(3, 1))).isInstanceOf(DamagedLogException.class);
        }
    }

    /** No read fails because a segment is deleted meanwhile. */
    @Test
    void shouldAnswerReadersWhileSegmentsAreTrimmedAndWrittenAnew() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 50);
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (Reader reader : List.<Reader>of(
                () -> log.offsetAt(10 * log.startOffset()),
                () -> log.offsetKeeping(3_000),
                log::bytesKept,
                () -> {
                    long start = log.startOffset();
                    try {
                        log.read(start, Long.MAX_VALUE, 5_000);
                    } catch (OffsetOutOfRangeException e) {
                        assertThat(start).isLessThan(log.startOffset());
                    }
                },
                () -> {
                    FrameId id = new FrameId(Math.max(1, log.payloadsFrom()), 1);
                    try {
                        log.readPayload(id);
                    } catch (PayloadGoneException e) {
                        assertThat(id.index()).isLessThan(log.payloadsFrom());
                    }
                })) {
            readers.add(CompletableFuture.runAsync(() -> {
                while (!over.get()) {
                    try {
                        reader.read();
                    } catch (IOException | OffsetOutOfRangeException e) {
                        throw new IllegalStateException(e);
                    }
                }
            }));
        }
        for (int index = 51; index <= 3_000 && readers.stream().noneMatch(CompletableFuture::isDone); index++) {
            append(log, index, "record " + index);
            if (index % 7 == 0) {
                log.remove(List.of(new OffsetRange(index - 20, index - 18)));
                SegmentRewrite rewrite = log.rewrite(index, Long.MAX_VALUE, Long.MAX_VALUE);
                if (rewrite != null && rewrite.run(() -> false)) {
                    log.replace(rewrite);
                }
            }
            if (index % 5 == 0) {
                log.trim(index - 30);
                checkpoint(log);
                log.checkpointStored();
            }
        }
        over.set(true);
        for (CompletableFuture<Void> reader : readers) {
            reader.get(30, TimeUnit.SECONDS);
        }
    }

    private interface Reader {
        void read() throws IOException, OffsetOutOfRangeException;
    }

    /** A key that is never written again keeps its record, and so a segment may reach from there to the end of the log. */
    @Test
    void shouldRemoveRecordsThatAreBillionsOfOffsetsApart() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        long far = 3_000_000_000_000L;
        append(log, 1, "old");
        log.skip(1, far);
        append(log, 2, "gone");
        append(log, 3, "kept");
        append(log, 4, "gone too");

        log.remove(List.of(new OffsetRange(far, far + 1)));
        log.remove(List.of(new OffsetRange(1, far), new OffsetRange(far + 2, far + 3)));

        List<String> left = List.of("0=old", far + 1 + "=kept");
        assertThat(Batches.readAll(log, 700)).isEqualTo(left);
        LogCheckpoint checkpoint = checkpoint(log);
        assertThat(Batches.readAll(open(checkpoint), 700)).isEqualTo(left);
        SegmentRewrite rewrite = log.rewrite(4, Long.MAX_VALUE, Long.MAX_VALUE);
        assertThat(rewrite.run(() -> false)).isTrue();
        assertThat(log.replace(rewrite)).isTrue();
        assertThat(Batches.readAll(log, 700)).isEqualTo(left);
    }

    @Test
    void shouldEndItsBatchesBeforeAGapButAfterRemovedRecords() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        assertThat(log.batchesEnd(0)).isZero();
        log.skip(0, 10);
        append(log, 1, "first", "removed");
        log.remove(List.of(new OffsetRange(11, 12)));
        log.skip(12, 20);
        append(log, 2, "last");

        Map<Long, Long> ends = Map.of(10L, 0L, 11L, 11L, 12L, 12L, 20L, 12L, 21L, 21L);
        for (long until : ends.keySet()) {
            assertThat(log.batchesEnd(until)).as("until %d", until).isEqualTo(ends.get(until));
        }
        log.trim(15);
        assertThat(log.batchesEnd(20)).isEqualTo(15);
    }

    @Test
    void shouldNotEndAtARewrittenBatchWhoseOtherRecordsWereRemoved() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        append(log, 1, "kept");
        append(log, 2, "third", "second", "first");
        log.remove(List.of(new OffsetRange(3, 4)));
        SegmentRewrite rewrite = log.rewrite(2, Long.MAX_VALUE, Long.MAX_VALUE);
        assertThat(rewrite.run(() -> false)).isTrue();
        assertThat(log.replace(rewrite)).isTrue();

        log.remove(List.of(new OffsetRange(2, 3)));
        assertThat(log.recordsEnd(4)).isBetween(2L, 4L);
        log.remove(List.of(new OffsetRange(1, 2)));
        assertThat(log.recordsEnd(4)).isEqualTo(1);
    }

    @Test
    void shouldRewriteForOneRemovedRecordOnlyAfterCompaction() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        for (int index = 1; index <= 5; index++) {
            append(log, index, "a");
        }
        log.remove(List.of(new OffsetRange(0, 1)));

        assertThat(log.hasWaste(0)).isFalse();
        assertThat(log.rewrite(5, Long.MAX_VALUE, 0)).isNull();
        assertThat(log.hasWaste(5)).isTrue();
        assertThat(log.rewrite(5, Long.MAX_VALUE, 5)).isNotNull();
    }

    @Test
    void shouldFreeTheTrimmedBytesOfTheNewestSegmentOnlyOnDemand() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        for (int index = 1; index <= 10; index++) {
            append(log, index, "a");
        }
        log.trim(5);
        log.dropTrimmed(1);
        assertThat(log.hasWaste(0)).as("half of it is kept").isFalse();
        log.trim(9);
        assertThat(log.hasWaste(0)).isFalse();
        log.dropTrimmed(1 << 20);
        assertThat(log.hasWaste(0)).as("too few bytes").isFalse();

        log.dropTrimmed(1);
        SegmentRewrite rewrite = log.rewrite(10, Long.MAX_VALUE, 0);
        assertThat(rewrite.run(() -> false)).isTrue();
        assertThat(log.replace(rewrite)).isTrue();

        assertThat(rewrite.bytesAfter()).isLessThan(rewrite.bytesBefore() / 4);
        assertThat(log.hasWaste(0)).isFalse();
        assertThat(log.read(9, 10, 1000).batches()).hasSize(1);
    }

    /** The last segment can be rewritten, too. A write may arrive before the old files are deleted. */
    @Test
    void shouldWriteOnWhileWhatWasWrittenAnewIsStillThereAsItWas() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 200);
        int written = files(".batches").size();
        removeAndRewriteAll(log, 200);
        assertThat(files(".batches").size()).as("files of before, and one").isEqualTo(written + 1);

        append(log, 201, "next");

        assertThat(log.nextOffset()).isEqualTo(201);
    }

    /** A crash between the checkpoint and the deletion of rewritten segments, including the last one. */
    @Test
    void shouldNotTakeWhatWasWrittenAnewForYoungAfterACrash() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 200);
        removeAndRewriteAll(log, 200);
        LogCheckpoint checkpoint = checkpoint(log);
        ByteBuffer batch = Batches.of("young");
        FrameId young = new FrameId(201, 1);
        log.writeAhead(young, batch);
        log.flush();
        assertThat(files(".batches"))
                .as("old ones, the one made of them, and the young")
                .hasSizeGreaterThan(3);

        PartitionLog opened = open(checkpoint, young);

        assertThat(files(".batches")).as("the one made of them, and the young").hasSize(2);
        opened.apply(young, 1, List.of(Batches.whole(batch)));
        assertThat(Batches.readAll(opened, 700)).containsExactly("200=young");
    }

    @Test
    void shouldCutAnIncompleteLastWrite() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 10);
        LogCheckpoint checkpoint = checkpoint(log);
        log.writeAhead(new FrameId(11, 1), Batches.of("whole"));
        log.flush();
        long whole = Files.size(lastSegment());
        log.writeAhead(new FrameId(12, 1), Batches.of("torn"));
        log.flush();
        long size = Files.size(lastSegment());
        byte[] original = Files.readAllBytes(lastSegment());

        for (long cut = whole; cut < size; cut++) {
            Files.write(lastSegment(), java.util.Arrays.copyOf(original, (int) cut));
            PartitionLog reopened = open(checkpoint, new FrameId(11, 1));
            assertThat(Files.size(lastSegment())).isEqualTo(whole);
            assertThat(reopened.readPayload(new FrameId(11, 1))).isEqualTo(Batches.of("whole"));
        }
        // Zeroes and garbage, as a file system may leave them behind a crash.
        for (int filler : new int[] {0, 0x5A}) {
            byte[] padded = java.util.Arrays.copyOf(original, (int) whole + 4096);
            java.util.Arrays.fill(padded, (int) whole, padded.length, (byte) filler);
            Files.write(lastSegment(), padded);
            open(checkpoint, new FrameId(11, 1));
            assertThat(Files.size(lastSegment())).isEqualTo(whole);
        }
    }

    /** It may be in memory only, as its flush may have failed; frames that follow must not depend on it. */
    @Test
    void shouldCutAWholeWriteThatIsOfNoEntry() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        log.writeAhead(new FrameId(1, 1), Batches.of("first"));
        log.flush();
        long first = Files.size(lastSegment());
        log.writeAhead(new FrameId(2, 1), Batches.of("truncated"));
        log.flush();
        log.truncate(2);
        log.writeAhead(new FrameId(2, 2), Batches.of("second"));
        log.flush();
        long second = Files.size(lastSegment());
        log.writeAhead(new FrameId(3, 2), Batches.of("of no entry"));
        log.flush();

        open(LogCheckpoint.EMPTY, new FrameId(1, 1), new FrameId(2, 2));
        assertThat(Files.size(lastSegment())).isEqualTo(second);

        open(LogCheckpoint.EMPTY, new FrameId(1, 1));
        assertThat(Files.size(lastSegment())).isEqualTo(first);
    }

    @Test
    void shouldRefuseDamageInTheMiddleAndLeaveTheFileAlone() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 5);
        LogCheckpoint checkpoint = checkpoint(log);
        long start = Files.size(lastSegment());
        log.writeAhead(new FrameId(6, 1), Batches.of("six"));
        log.flush();
        log.writeAhead(new FrameId(7, 1), Batches.of("seven"));
        log.flush();
        byte[] original = Files.readAllBytes(lastSegment());

        for (int at = (int) start; at < original.length; at++) {
            byte[] bad = original.clone();
            bad[at] ^= 0x10;
            Files.write(lastSegment(), bad);
            assertThatThrownBy(() -> open(checkpoint, new FrameId(6, 1), new FrameId(7, 1)))
                    .as("byte %s", at)
                    .isInstanceOf(DamagedLogException.class);
            assertThat(Files.readAllBytes(lastSegment())).isEqualTo(bad);
        }
        Files.write(lastSegment(), original);
        open(checkpoint, new FrameId(6, 1), new FrameId(7, 1));
    }

    @Test
    void shouldNoticeDamageOfWhatACheckpointVouchesFor() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 100);
        LogCheckpoint checkpoint = checkpoint(log);
        Path segment = files(".batches").get(1);
        byte[] original = Files.readAllBytes(segment);
        byte[] bad = original.clone();
        bad[bad.length / 2] ^= 1;
        Files.write(segment, bad);
        assertThatThrownBy(() -> Batches.readAll(open(checkpoint), 700)).isInstanceOf(DamagedLogException.class);

        Files.write(segment, java.util.Arrays.copyOf(original, original.length - 1));
        assertThatThrownBy(() -> open(checkpoint)).isInstanceOf(DamagedLogException.class);
        Files.delete(segment);
        assertThatThrownBy(() -> open(checkpoint)).isInstanceOf(DamagedLogException.class);
        Files.write(segment, original);

        Path index = files(".index").get(1);
        byte[] entries = Files.readAllBytes(index);
        entries[70] ^= 1;
        Files.write(index, entries);
        assertThatThrownBy(() -> Batches.readAll(open(checkpoint), 700)).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldKeepItsFilesWhenTheThreadThatFlushesIsInterrupted() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        ByteBuffer batch = Batches.of("a");
        log.writeAhead(new FrameId(1, 1), batch);
        Thread.currentThread().interrupt();
        log.flush();
        assertThat(Thread.interrupted()).as("the interrupt is passed on").isTrue();

        log.apply(new FrameId(1, 1), 1, List.of(Batches.whole(batch)));
        assertThat(Batches.readAll(log, 100)).containsExactly("0=a");
    }

    @Test
    void shouldRefuseAnotherPartitionsSegment() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 3);
        LogCheckpoint checkpoint = checkpoint(log);

        assertThatThrownBy(() -> PartitionLog.open(
                        directory.resolve("log"), new LogIdentity(7, 4), SMALL, checkpoint, ExpectedFrames.NONE))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("7/3");
    }

    @Test
    void shouldDropIndexEntriesPastTheCheckpoint() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<String> expected = fill(log, 1, 20);
        LogCheckpoint checkpoint = checkpoint(log);
        FrameId later = append(log, 21, "later");

        PartitionLog reopened = open(checkpoint, later);

        assertThat(Batches.readAll(reopened, 700)).isEqualTo(expected);
        reopened.apply(later, 210, List.of(Batches.whole(Batches.of("later"))));
        expected.add("20=later");
        assertThat(Batches.readAll(reopened, 700)).isEqualTo(expected);
    }

    /** A hibernated replica can be read while it is being opened for writes. */
    @Test
    void shouldBeReadBesideItsWriter() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        List<String> expected = fill(log, 1, 20);
        LogCheckpoint checkpoint = checkpoint(log);
        List<String> grown = new ArrayList<>(expected);
        append(log, 21, "later");
        grown.add("20=later");
        ByteBuffer unfinished = Batches.of("not applied");
        log.writeAhead(new FrameId(22, 1), unfinished);
        log.flush();

        try (PartitionLog reader = PartitionLog.openToRead(directory.resolve("log"), IDENTITY, SMALL, checkpoint)) {
            assertThat(Batches.readAll(reader, 700)).isEqualTo(expected);
        }

        assertThat(Batches.readAll(log, 700)).isEqualTo(grown);
        log.apply(new FrameId(22, 1), 220, List.of(Batches.whole(unfinished)));
        grown.add("21=not applied");
        assertThat(Batches.readAll(log, 700)).isEqualTo(grown);
        assertThat(Batches.readAll(open(checkpoint(log)), 700)).isEqualTo(grown);
    }

    private PartitionLog open(LogCheckpoint checkpoint, FrameId... required) throws IOException {
        PartitionLog log = PartitionLog.open(
                directory.resolve("log"), IDENTITY, SMALL, checkpoint, ExpectedFrames.of(List.of(required)));
        opened.add(log);
        return log;
    }

    private PartitionLog openKeeping(LogCheckpoint checkpoint, Map<FrameId, ByteBuffer> kept, FrameId... required)
            throws IOException {
        ExpectedFrames expected = new ExpectedFrames(List.of(required), kept.keySet(), (wanted, to) -> {
            for (FrameId id : kept.keySet()) {
                if (wanted.contains(id)) {
                    to.accept(id, kept.get(id).duplicate());
                }
            }
        });
        PartitionLog log = PartitionLog.open(directory.resolve("log"), IDENTITY, SMALL, checkpoint, expected);
        opened.add(log);
        return log;
    }

    private static FrameId append(PartitionLog log, long index, String... values) throws Exception {
        ByteBuffer batch = Batches.of(values);
        FrameId id = new FrameId(index, 1);
        log.writeAhead(id, batch);
        log.flush();
        log.apply(id, index * 10, List.of(Batches.whole(batch)));
        return id;
    }

    private static List<String> fill(PartitionLog log, long from, int count) throws Exception {
        List<String> expected = new ArrayList<>();
        for (long i = from; i < from + count; i++) {
            append(log, i, "record " + i);
            expected.add((i - from) + "=record " + i);
        }
        return expected;
    }

    /** Removes all records, and rewrites all segments, including the last one. */
    private static void removeAndRewriteAll(PartitionLog log, long records) throws Exception {
        log.remove(List.of(new OffsetRange(0, records)));
        SegmentRewrite rewrite = Objects.requireNonNull(log.rewrite(records, Long.MAX_VALUE, Long.MAX_VALUE));
        assertThat(rewrite.run(() -> false)).isTrue();
        assertThat(log.replace(rewrite)).isTrue();
    }

    private List<Path> files(String suffix) throws IOException {
        try (var files = Files.list(directory.resolve("log"))) {
            return files.filter(f -> f.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private Path lastSegment() throws IOException {
        List<Path> all = files(".batches");
        Path last = all.get(all.size() - 1);
        assertThat(Files.isWritable(last)).isTrue();
        Files.newByteChannel(last, StandardOpenOption.READ).close();
        return last;
    }

    @Test
    void shouldSalvageTheFramesAfterTheCheckpointWithTheirDamagedSegment() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 2);
        LogCheckpoint checkpoint = checkpoint(log);
        FrameId unapplied = new FrameId(3, 1);
        log.writeAhead(unapplied, Batches.of("later"));
        log.flush();
        log.close();
        try (FileChannel file = FileChannel.open(lastSegment(), StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap(new byte[] {-1}),
                    checkpoint.segments().get(0).appliedBytes() - 2);
        }

        LogSalvage.Result salvaged = new LogSalvage(directory.resolve("log"), IDENTITY, checkpoint, 2).run();

        assertThat(salvaged.lost()).containsExactly(new OffsetRange(1, 2));
        PartitionLog again = open(salvaged.checkpoint(), unapplied);
        again.apply(unapplied, 30, List.of(Batches.whole(Batches.of("later"))));
        append(again, 4, "new");
        assertThat(Batches.readAll(again, 700)).containsExactly("0=record 1", "2=later", "3=new");
    }

    @Test
    void shouldLeaveALinkToASalvagedSegmentUnchanged() throws Exception {
        PartitionLog log = open(LogCheckpoint.EMPTY);
        fill(log, 1, 2);
        LogCheckpoint checkpoint = checkpoint(log);
        log.close();
        Path kept = Files.createLink(directory.resolve("kept"), lastSegment());
        byte[] before = Files.readAllBytes(kept);
        Files.delete(files(".index").get(0));

        PartitionLog again = open(new LogSalvage(directory.resolve("log"), IDENTITY, checkpoint, 2)
                .run()
                .checkpoint());
        append(again, 3, "new");

        assertThat(Batches.readAll(again, 700)).containsExactly("2=new");
        assertThat(kept).hasBinaryContent(before);
    }
}
