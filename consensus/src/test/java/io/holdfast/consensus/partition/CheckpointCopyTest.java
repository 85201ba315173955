package io.holdfast.consensus.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.AcceptedBatch;
import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.ExpectedFrames;
import io.holdfast.storage.log.FrameId;
import io.holdfast.storage.log.LogCheckpoint;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.PartitionLog;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointCopyTest {
    private static final LogIdentity IDENTITY = new LogIdentity(5, 0);
    private static final LogSettings SEGMENTS = new LogSettings(10_000);

    @TempDir
    Path folder;

    private long nowNanos = 1;
    private final CheckpointTransfers transfers = new CheckpointTransfers(() -> nowNanos);
    private StateTables tables;
    private CheckpointRows sender;
    private PartitionLog log;
    private CheckpointCopy copy;
    private long index;
    private UnaryOperator<FetchCheckpointResponse> onTheWay = UnaryOperator.identity();
    /** Of batches, in the last transfer. */
    private long copiedBytes;

    @BeforeEach
    void open() throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        sender = new CheckpointRows(tables, GroupId.ofPartition(5, 0));
        log = PartitionLog.open(folder.resolve("log"), IDENTITY, SEGMENTS, LogCheckpoint.EMPTY, ExpectedFrames.NONE);
        Path received = Files.createDirectory(folder.resolve("copy"));
        copy = new CheckpointCopy(
                GroupId.ofPartition(5, 0), received, new CheckpointRows(tables, GroupId.ofPartition(5, 1)));
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        tables.close();
    }

    private void write(int records) throws IOException {
        for (int i = 0; i < records; i++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
            builder.add(new LogRecord(
                    1, null, ("record " + log.nextOffset() + "x".repeat(1000)).getBytes(UTF_8), List.of()));
            ByteBuffer batch = builder.build();
            FrameId id = new FrameId(++index, 1);
            log.writeAhead(id, batch);
            log.flush();
            int crc = new RecordBatch(batch).crc();
            log.apply(id, 1, List.of(new AcceptedBatch(0, batch.remaining(), 1, 0, crc)));
        }
        PartitionCheckpoint.Builder checkpoint =
                PartitionCheckpoint.newBuilder().setAppliedIndex(index).setLogFolder("log-0");
        CheckpointRows.addLog(checkpoint, log.describe());
        log.flushDescribed();
        sender.store(checkpoint.build(), new Update());
        log.checkpointStored();
    }

    /** Returns whether another transfer is needed. */
    private boolean transfer(Consumer<FetchCheckpointResponse> during) throws IOException {
        PartitionCheckpoint checkpoint = sender.checkpoint();
        assertThat(checkpoint).isNotNull();
        copiedBytes = 0;
        try (CheckpointTransfers.Outgoing outgoing =
                transfers.open(copy.begin(0), new StoredCheckpoint(checkpoint, log.directory(), IDENTITY, sender))) {
            outgoing.send(part -> {
                during.accept(part);
                if (part.getChunk().getFile().endsWith(".batches")) {
                    copiedBytes += part.getChunk().getData().size();
                }
                try {
                    copy.take(onTheWay.apply(part));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return copy.end();
    }

    private boolean isIdle() {
        return transfers.isIdle(index, new long[] {0, index});
    }

    private void assertEqualLogs() throws Exception {
        LogCheckpoint copied = CheckpointRows.toLog(copy.checkpoint());
        try (PartitionLog received =
                PartitionLog.open(folder.resolve("copy"), IDENTITY, SEGMENTS, copied, ExpectedFrames.NONE)) {
            assertThat(received.startOffset()).isEqualTo(log.startOffset());
            assertThat(received.nextOffset()).isEqualTo(log.nextOffset());
            for (long offset = log.startOffset(); offset < log.nextOffset(); offset++) {
                assertThat(received.read(offset, offset + 1, 1).bytes())
                        .isEqualTo(log.read(offset, offset + 1, 1).bytes());
            }
        }
    }

    @Test
    void shouldCopyOnceIfThatIsQuick() throws Exception {
        write(55);
        boolean isOutdated = transfer(part -> assertThat(isIdle()).isFalse());
        assertThat(isOutdated).isFalse();
        assertThat(isIdle()).as("the receiver needs the entries after it").isFalse();
        assertEqualLogs();
    }

    /** A receiver that fails again and again would keep the whole journal of the node. */
    @Test
    void shouldNotDelayCheckpointsForAFailedTransfer() throws Exception {
        write(55);
        assertThatThrownBy(() -> transfer(part -> {
                    throw new IllegalStateException("the receiver has cancelled the transfer");
                }))
                .isInstanceOf(IllegalStateException.class);
        assertThat(isIdle()).isTrue();
    }

    @Test
    void shouldCopyWhatHasChangedDuringALongTransfer() throws Exception {
        write(55);
        boolean isOutdated = transfer(part -> {
            if (part.hasEnd()) {
                return;
            }
            nowNanos += CheckpointTransfers.SHORT_NANOS_MAX;
            assertThat(isIdle()).as("at %s ns", nowNanos).isEqualTo(nowNanos > CheckpointTransfers.SHORT_NANOS_MAX + 1);
        });
        assertThat(isOutdated).isTrue();
        assertThat(isIdle()).isTrue();
        long all = copiedBytes;

        write(10);
        log.trim(25);
        write(1);
        assertThat(transfer(part -> {})).isFalse();
        assertThat(copiedBytes).isBetween(11_000L, all / 3);
        assertThat(isIdle()).isFalse();
        assertEqualLogs();
    }

    /** The next transfer would have all rows again, and take as long. */
    @Test
    void shouldEndACopyWhoseRowsTakeLong() throws Exception {
        write(5);

        boolean isOutdated = transfer(part -> {
            nowNanos += part.hasRows() ? 2 * CheckpointTransfers.SHORT_NANOS_MAX : 0;
            assertThat(isIdle()).isFalse();
        });

        assertThat(isOutdated).isFalse();
    }

    @Test
    void shouldCopyWhatHasChangedIfTheSenderCannotWait() throws Exception {
        write(55);
        boolean isOutdated = transfer(part -> {
            transfers.stopWaiting();
            assertThat(isIdle()).isTrue();
        });
        assertThat(isOutdated).isTrue();

        write(10);
        assertThat(transfer(part -> {})).isFalse();
        assertEqualLogs();
        assertThat(isIdle()).isFalse();
        transfers.stopWaiting();
        assertThat(isIdle()).isTrue();
    }

    /** The sender may have copied a checkpoint itself meanwhile. Its segments then have the same names, but other bytes. */
    @Test
    void shouldCopyEverythingFromAnotherFolder() throws Exception {
        write(20);
        assertThat(transfer(part -> nowNanos += CheckpointTransfers.SHORT_NANOS_MAX))
                .isTrue();
        long all = copiedBytes;
        PartitionCheckpoint checkpoint = sender.checkpoint();
        assertThat(checkpoint).isNotNull();
        sender.store(checkpoint.toBuilder().setLogFolder("log-20").build(), new Update());
        assertThat(transfer(part -> {})).isFalse();
        assertThat(copiedBytes).isEqualTo(all);
        assertEqualLogs();
    }

    /** The first batch begins at 72. Its length, format and checksum are at 80, 88 and 89, outside of what the checksum covers. */
    @ParameterizedTest
    @CsvSource({
        "batches, 10",
        "batches, 83",
        "batches, 88",
        "batches, 90",
        "batches, 5000",
        "index, 3",
        "index, 200",
        "removed, 5"
    })
    void shouldNotSendDamage(String suffix, int position) throws Exception {
        write(25);
        log.remove(List.of(new OffsetRange(2, 3)));
        write(1);
        flip(suffix, position);

        assertThatThrownBy(() -> transfer(part -> assertThat(part.hasChunk()).isFalse()))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining(suffix);
    }

    @ParameterizedTest
    @ValueSource(ints = {88, 90})
    void shouldNotReadABatchWithAWrongFormatOrChecksumField(int position) throws Exception {
        write(1);
        flip("batches", position);

        assertThatThrownBy(() -> log.read(0, 1, 1)).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldNeitherReadNorSendAnIndexWithAMisplacedEntry() throws Exception {
        write(5);
        Path file = log.directory().resolve("0000000000.index");
        byte[] bytes = Files.readAllBytes(file);
        System.arraycopy(bytes, 64, bytes, 3 * 64, 64);
        Files.write(file, bytes);

        assertThatThrownBy(() -> log.read(0, 5, 1 << 20)).isInstanceOf(DamagedLogException.class);
        assertThatThrownBy(() -> transfer(part -> {})).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldReportAMissingFileAsDamage() throws Exception {
        write(25);
        Files.delete(log.directory().resolve("0000000001.index"));

        assertThatThrownBy(() -> transfer(part -> {})).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldSendAgainWhenTheDamagedRecordsAreTrimmed() throws Exception {
        write(25);
        flip("batches", 500);
        assertThatThrownBy(() -> transfer(part -> {})).isInstanceOf(DamagedLogException.class);
        log.trim(1);
        write(1);
        assertThatThrownBy(() -> transfer(part -> {})).as("at once").isInstanceOf(DamagedLogException.class);

        nowNanos += CheckpointTransfers.AFTER_DAMAGE_NANOS;
        transfer(part -> {});

        assertEqualLogs();
    }

    /** A sender of an earlier version makes the checksum of a chunk from whatever its disk returns. */
    @ParameterizedTest
    @ValueSource(strings = {".batches", ".index"})
    void shouldNotAcceptDamageWithARightChecksumOfItsChunk(String suffix) throws Exception {
        write(25);
        onTheWay = part -> {
            if (!part.getChunk().getFile().endsWith(suffix)) {
                return part;
            }
            byte[] data = part.getChunk().getData().toByteArray();
            data[data.length - 1] ^= 1;
            return part.toBuilder()
                    .setChunk(part.getChunk().toBuilder()
                            .setData(ByteString.copyFrom(data))
                            .setCrc(Checksums.crc32c(ByteBuffer.wrap(data))))
                    .build();
        };

        assertThatThrownBy(() -> transfer(part -> {})).hasMessageContaining("the copy is not used");
    }

    private void flip(String suffix, int position) throws IOException {
        Path file = log.directory().resolve("0000000000." + suffix);
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 1;
        Files.write(file, bytes);
    }
}
