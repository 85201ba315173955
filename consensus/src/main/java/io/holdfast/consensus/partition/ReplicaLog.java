package io.holdfast.consensus.partition;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.tier.OffloadedRecords;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.log.BatchEntry;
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
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Reads the log of an open or closed replica: the objects of the tier, and then the local files. Any thread; calls block only for the local disk. Every failure is a {@link Refusal} unless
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

    /**
     * See {@link PartitionLog#read}.
     *
     * @throws Refusal with {@link Refusal#awaited} while records of the tier are being downloaded
     */
    @Override
    public LogSlice read(long offset, long untilOffset, int bytesMax) {
        return read(offset, untilOffset, bytesMax, ReadMemory.FRESH);
    }

    /** Like {@link #read(long, long, int)}, but reads into memory that the caller provides. */
    public LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory) {
        if (replica.isOpen()) {
            replica.use();
        }
        if (isOffloaded(offset)) { // also while the local files are being opened or replaced
            return notLocal(offset, untilOffset, bytesMax, memory);
        }
        try {
            try {
                return slice(offset, untilOffset, bytesMax, memory);
            } catch (DamagedLogException e) {
                reported(e);
                return beforeDamage(offset, untilOffset, bytesMax);
            }
        } catch (OffsetOutOfRangeException e) {
            return notLocal(offset, untilOffset, bytesMax, memory); // they can have moved during the read
        } catch (IOException e) {
            throw damaged(e);
        }
    }

    private LogSlice notLocal(long offset, long untilOffset, int bytesMax, ReadMemory memory) {
        long next = afterGaps(offset);
        if (next > offset) {
            return untilOffset <= next
                    ? LogSlice.empty(Math.max(offset, untilOffset))
                    : read(next, untilOffset, bytesMax, memory);
        }
        LogSlice slice = tier().read(offset, untilOffset, bytesMax, memory);
        if (slice == null) {
            throw isOffloaded(offset)
                    ? damaged(new IOException("its list of objects is not ready"))
                    : outOfRange(offset);
        }
        return slice;
    }

    /** Passes over the {@link TrimmedGap}, and over the gaps at the ends of objects. Some clients move on only with a record. */
    private long afterGaps(long offset) {
        long start = firstOffset();
        TrimmedGap gap = replica.ask(PartitionMachine::trimmedGap, HibernatedLog::trimmedGap);
        long next = gap.leadsTo(start, offset) ? start : offset;
        while (true) {
            TierObject object = isOffloaded(next) ? tier().containing(next) : null;
            if (object == null || object.getRecordsEnd() > next) {
                return next;
            }
            next = object.getUntilOffset();
        }
    }

    private OffloadedRecords tier() {
        return replica.tier().records();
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
        LogSlice slice = look(Math.max(offset, localStart()), replica.highWatermark(), bytesMax);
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

    /** Like {@link #read}, but does not count as use, and returns an empty slice for offsets that are not in the local log. */
    public LogSlice look(long offset, long untilOffset, int bytesMax) throws IOException {
        try {
            return slice(offset, untilOffset, bytesMax, ReadMemory.FRESH);
        } catch (DamagedLogException e) {
            throw reported(e);
        } catch (OffsetOutOfRangeException e) { // the log was trimmed or replaced
            return LogSlice.empty(Math.max(offset, localStart()));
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
    public long firstOffset() {
        return replica.ask(PartitionMachine::firstOffset, HibernatedLog::firstOffset);
    }

    @Override
    public long localStart() {
        return replica.ask(open -> open.log().startOffset(), HibernatedLog::localStart);
    }

    /** Whether this offset is in an object of the tier. */
    public boolean isOffloaded(long offset) {
        return offset < localStart() && offset >= firstOffset();
    }

    /** Where the object with this offset ends; the offset itself if it is in none. */
    public long objectEnd(long offset) {
        TierObject object = isOffloaded(offset) ? tier().containing(offset) : null;
        return object == null ? offset : object.getUntilOffset();
    }

    public boolean hasObjects() {
        return isOffloaded(localStart() - 1);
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

    /**
     * Offset of the first record appended at or after this time. The high watermark if there is none.
     *
     * @throws Refusal like {@link #read}
     */
    public long offsetAt(long timeMs) {
        return offsetAt(timeMs, () -> tier().offsetAt(timeMs));
    }

    @Override
    public long lowerBoundAt(long timeMs) {
        return offsetAt(timeMs, () -> tier().lowerBoundAt(timeMs));
    }

    private long offsetAt(long timeMs, Supplier<OptionalLong> inTier) {
        return inTierOr(
                inTier,
                () -> replica.ask(open -> open.log().offsetAt(timeMs), hibernated -> hibernated.offsetAt(timeMs)));
    }

    /** The offset after the last record before this offset that exists; see {@link PartitionLog#recordsEnd}. */
    @Override
    public long recordsEnd(long untilOffset) {
        return atOneBoundary(() -> {
            long end = replica.ask(
                    open -> open.log().recordsEnd(untilOffset), hibernated -> hibernated.recordsEnd(untilOffset));
            return end > localStart() || !hasObjects() ? end : Math.max(firstOffset(), tier().recordsEnd(untilOffset));
        });
    }

    /** Where the {@link TrimmedGap} of a trim before this offset would begin. Empty if it would have none, or if the log cannot tell. */
    OptionalLong gapBefore(long offset) {
        if (offset <= firstOffset() || offset > nextOffset()) {
            return OptionalLong.empty();
        }
        try {
            long recordsEnd = recordsEnd(offset);
            return recordsEnd < offset ? OptionalLong.of(recordsEnd) : OptionalLong.empty();
        } catch (Refusal unreadable) { // a trim must be able to delete damaged records and missing objects
            return OptionalLong.empty();
        }
    }

    /** The tier comes first, because the local log cannot tell whether an earlier record is the answer. */
    private long inTierOr(Supplier<OptionalLong> inTier, LongSupplier local) {
        return atOneBoundary(() -> {
            OptionalLong found = hasObjects() ? inTier.get() : OptionalLong.empty();
            return found.isPresent() ? Math.max(firstOffset(), found.getAsLong()) : local.getAsLong();
        });
    }

    /** Repeats a question if records have left the local log meanwhile, so that none counts twice, or not at all. */
    private <T> T atOneBoundary(Supplier<T> question) {
        while (true) {
            long start = localStart();
            T answer = question.get();
            if (localStart() == start) {
                return answer;
            }
        }
    }

    @Override
    public long startWithout(long dueOffset) {
        return dueOffset <= localStart()
                ? dueOffset
                : Math.min(
                        dueOffset,
                        replica.ask(
                                open -> open.log().batchesEnd(dueOffset),
                                hibernated -> hibernated.batchesEnd(dueOffset)));
    }

    /**
     * Converts a start position to an offset, for a reader of committed records. Without a position: the start of the log.
     *
     * @throws Refusal like {@link #read}
     */
    public long offsetOf(Start position) {
        return offsetOf(position, replica.stableOffset());
    }

    /** Like {@link #offsetOf(Start)}, for a reader for which the log ends at {@code end}. */
    public long offsetOf(Start position, long end) {
        return offsetOf(position, end, this::offsetAt);
    }

    /** Like {@link #offsetOf(Start)}, but converts a time with {@link #lowerBoundAt}. */
    public long lowerBoundOf(Start position) {
        return offsetOf(position, replica.stableOffset(), this::lowerBoundAt);
    }

    private long offsetOf(Start position, long end, LongUnaryOperator offsetAt) {
        return switch (position.getAtCase()) {
            case OFFSET -> position.getOffset();
            case TIME ->
                Math.max(
                        firstOffset(),
                        Math.min(
                                end,
                                offsetAt.applyAsLong(position.getTime().getSeconds() * 1000
                                        + position.getTime().getNanos() / 1_000_000)));
            case LATEST -> end;
            default -> firstOffset();
        };
    }

    /** Start offset that would leave at most this many bytes in the log, but cut no object; see {@link PartitionLog#offsetKeeping}. */
    public long offsetKeeping(long bytesMax) {
        return inTierOr(
                () -> tier().offsetKeeping(bytesMax - localBytesFrom(localStart())),
                () -> replica.ask(
                        open -> open.log().offsetKeeping(bytesMax), hibernated -> hibernated.offsetKeeping(bytesMax)));
    }

    /** When the first record from this offset on was appended; in the tier, the first record of its object. Empty if there is none. */
    public OptionalLong appendMsFrom(long offset, long untilOffset) {
        return atOneBoundary(() -> {
            long localStart = localStart();
            if (offset < localStart) {
                TierObject object = tier().containing(offset);
                if (object != null && object.getRecords() > 0) {
                    return OptionalLong.of(object.getFirstAppendMs());
                }
            }
            return read(Math.max(offset, localStart), untilOffset, 1).batches().stream()
                    .mapToLong(BatchEntry::appendMs)
                    .findFirst();
        });
    }

    // ---- figures

    @Override
    public RecordCount count(long from, long until) {
        return atOneBoundary(() -> {
            RecordCount local = counts.between(from, until);
            return from < localStart() && hasObjects() ? local.plus(tier().count(from, until, skipped())) : local;
        });
    }

    /** Size in bytes of the batches that the log retains. */
    public long bytesKept() {
        return bytesFrom(0);
    }

    /** Size in bytes of the batches from this offset on. An object counts whole. */
    public long bytesFrom(long offset) {
        return atOneBoundary(() -> localBytesFrom(Math.max(offset, localStart()))
                + (offset < localStart() && hasObjects() ? tier().bytesFrom(offset) : 0));
    }

    private long localBytesFrom(long offset) {
        return replica.ask(open -> open.log().bytesFrom(offset), hibernated -> hibernated.bytesFrom(offset));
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
        long start = firstOffset();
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
