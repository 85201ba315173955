package io.holdfast.consensus.partition;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.OffsetOutOfRangeException;
import io.holdfast.storage.log.PartitionLog;
import io.holdfast.storage.log.ReadMemory;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Start;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads the log of an open or closed replica. Any thread; calls block only for the local disk. Every failure is a {@link Refusal} unless
 * the method says otherwise.
 */
public final class ReplicaLog implements ReadableLog {
    private static final int PIECE_BYTES = 1 << 20;

    private final PartitionReplica replica;
    private final RecordCounts counts;
    private final Consumer<String> onDamage;
    private volatile long bytesWrittenBefore;
    private volatile long flushesBefore;

    ReplicaLog(PartitionReplica replica, Consumer<String> onDamage) {
        this.replica = replica;
        this.counts = new RecordCounts(replica);
        this.onDamage = onDamage;
    }

    /** Called before the open log is closed. Keeps its counters. */
    void closing() {
        bytesWrittenBefore = bytesWritten();
        flushesBefore = flushes();
    }

    // ---- records

    /** See {@link PartitionLog#read}. */
    @Override
    public LogSlice read(long offset, long untilOffset, int bytesMax) {
        return read(offset, untilOffset, bytesMax, ReadMemory.FRESH);
    }

    /** Like {@link #read(long, long, int)}, but reads into memory that the caller provides. */
    public LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory) {
        if (replica.isOpen()) {
            replica.use();
        }
        try {
            try {
                return slice(offset, untilOffset, bytesMax, memory);
            } catch (DamagedLogException e) {
                reported(e);
                return beforeDamage(offset, untilOffset, bytesMax);
            }
        } catch (OffsetOutOfRangeException e) {
            throw outOfRange(offset);
        } catch (IOException e) {
            throw damaged(e);
        }
    }

    /** Some of the batches before a damaged one, so that a reader loses no more than that batch. */
    private LogSlice beforeDamage(long offset, long untilOffset, int bytesMax)
            throws IOException, OffsetOutOfRangeException {
        LogSlice intact = slice(offset, untilOffset, 1, ReadMemory.FRESH);
        for (long bytes = 2L * Math.max(1, intact.bytes().remaining()); bytes < bytesMax; bytes *= 2) {
            try {
                intact = slice(offset, untilOffset, (int) bytes, ReadMemory.FRESH);
            } catch (DamagedLogException e) {
                break;
            }
        }
        return intact;
    }

    /**
     * Reads batches and verifies their checksums, without counting as use of the replica. Reports damage like any other read.
     *
     * @return the number of bytes read, and the offset to continue at; 0 bytes if there are no more records
     * @throws IOException if the log is damaged there, or is being opened, closed or replaced
     */
    public Checked check(long offset, int bytesMax) throws IOException {
        LogSlice slice = look(Math.max(offset, startOffset()), replica.highWatermark(), bytesMax);
        return new Checked(slice.bytes().remaining(), slice.nextOffset());
    }

    /**
     * Compares the files and rows of the last checkpoint with their checksums, also those that are only read when the replica is opened.
     * Reports damage like a read.
     *
     * @param withBatches whether to read all batches, also those after the checkpoint; false for a caller that reads them at its own pace
     * @throws IOException if something is damaged, or the replica is being opened or closed
     */
    public void verify(boolean withBatches) throws IOException {
        try (StoredCheckpoint stored = replica.lifecycle()
                .<StoredCheckpoint, RuntimeException>ask(PartitionMachine::stored, HibernatedLog::stored)) {
            stored.verify(withBatches);
            long end = withBatches ? replica.highWatermark() : 0;
            long offset = stored.checkpoint().getNextOffset();
            while (offset < end) {
                Checked piece = check(offset, PIECE_BYTES);
                offset = piece.bytes() == 0 ? end : piece.nextOffset();
            }
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    /** The result of {@link #check}. */
    public record Checked(int bytes, long nextOffset) {}

    /** Like {@link #read}, but does not count as use, and returns an empty slice for offsets that do not exist. */
    public LogSlice look(long offset, long untilOffset, int bytesMax) throws IOException {
        try {
            return slice(offset, untilOffset, bytesMax, ReadMemory.FRESH);
        } catch (DamagedLogException e) {
            throw reported(e);
        } catch (OffsetOutOfRangeException e) { // the log was trimmed or replaced
            return LogSlice.empty(Math.max(offset, startOffset()));
        }
    }

    private LogSlice slice(long offset, long untilOffset, int bytesMax, ReadMemory memory)
            throws IOException, OffsetOutOfRangeException {
        return replica.lifecycle()
                .ask(
                        open -> open.log().read(offset, untilOffset, bytesMax, memory),
                        closed -> closed.read(offset, untilOffset, bytesMax, memory));
    }

    // ---- offsets

    @Override
    public long startOffset() {
        return replica.ask(open -> open.log().startOffset(), HibernatedLog::startOffset);
    }

    /** The end of the log. The high watermark follows a moment later, so it can be behind what the tables show. */
    public long nextOffset() {
        return replica.ask(open -> open.log().nextOffset(), HibernatedLog::nextOffset);
    }

    @Override
    public SkippedOffsets skipped() {
        return replica.ask(PartitionMachine::skipped, HibernatedLog::skipped);
    }

    public MirrorState mirror() {
        return replica.ask(PartitionMachine::mirror, HibernatedLog::mirror);
    }

    @Override
    public long offsetAt(long timeMs) {
        return replica.ask(open -> open.log().offsetAt(timeMs), hibernated -> hibernated.offsetAt(timeMs));
    }

    /** The offset after the last record before this offset that exists; see {@link PartitionLog#recordsEnd}. */
    @Override
    public long recordsEnd(long untilOffset) {
        return replica.ask(
                open -> open.log().recordsEnd(untilOffset), hibernated -> hibernated.recordsEnd(untilOffset));
    }

    @Override
    public long startWithout(long dueOffset) {
        return dueOffset <= startOffset()
                ? dueOffset
                : replica.ask(open -> open.log().batchesEnd(dueOffset), hibernated -> hibernated.batchesEnd(dueOffset));
    }

    /** Converts a start position to an offset, for a reader of committed records. Without a position: the start of the log. */
    public long offsetOf(Start position) {
        return offsetOf(position, replica.stableOffset());
    }

    /** Like {@link #offsetOf(Start)}, for a reader for which the log ends at {@code end}. */
    public long offsetOf(Start position, long end) {
        return switch (position.getAtCase()) {
            case OFFSET -> position.getOffset();
            case TIME ->
                Math.max(
                        startOffset(),
                        Math.min(
                                end,
                                offsetAt(position.getTime().getSeconds() * 1000
                                        + position.getTime().getNanos() / 1_000_000)));
            case LATEST -> end;
            default -> startOffset();
        };
    }

    /** Start offset that would leave at most this many bytes in the log; see {@link PartitionLog#offsetKeeping}. */
    public long offsetKeeping(long bytesMax) {
        return replica.ask(
                open -> open.log().offsetKeeping(bytesMax), hibernated -> hibernated.offsetKeeping(bytesMax));
    }

    // ---- figures

    @Override
    public RecordCount count(long from, long until) {
        return counts.between(from, until);
    }

    /** Size in bytes of the batches that the log retains. */
    public long bytesKept() {
        return replica.ask(open -> open.log().bytesKept(), HibernatedLog::bytesKept);
    }

    public long bytesOnDisk() {
        return replica.ask(open -> open.log().bytesOnDisk(), HibernatedLog::bytesOnDisk);
    }

    public long bytesWritten() {
        return bytesWrittenBefore + replica.ask(open -> open.log().bytesWritten(), closed -> 0L);
    }

    public long flushes() {
        return flushesBefore + replica.ask(open -> open.log().flushes(), closed -> 0L);
    }

    // ---- failures

    Refusal outOfRange(long offset) {
        long start = startOffset();
        long end = replica.highWatermark();
        return Refusal.of(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "start between offsets " + start + " and " + end + ": offset " + Long.toUnsignedString(offset)
                        + " is not in the log",
                Map.of("log_start_offset", Long.toString(start), "high_watermark", Long.toString(end)));
    }

    /** Reports damage to the host, and returns it. */
    DamagedLogException reported(DamagedLogException damage) {
        onDamage.accept(String.valueOf(damage.getMessage()));
        return damage;
    }

    /** Translates a read failure into a refusal. Reports damage to the host. */
    Refusal damaged(IOException e) {
        if (e instanceof DamagedLogException damage) {
            reported(damage);
            return Refusal.of(
                    ErrorReason.ERROR_REASON_DATA_DAMAGED,
                    "read from another replica: this one is damaged at that offset: " + e.getMessage());
        }
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "try again: this replica is replacing its log: " + e.getMessage());
    }
}
