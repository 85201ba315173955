package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition replica: it owns the segments, and says which records exist.
 *
 * <p>A batch comes in twice. First Raft appends the entry ({@link #writeAhead}): the batch's bytes are in a frame, on
 * disk here or in the Raft log, but its records do not exist yet. Then the entry is committed, and the state machine accepts the batch
 * ({@link #apply}): an index entry gives its records their offsets, and only now can a reader find them. So a reader never sees a byte
 * that Raft may still discard.
 *
 * <p>Records can be removed: the oldest by {@link #trim}, and any by {@link #remove}. Readers do not find them any more. Their bytes stay
 * until a {@link SegmentRewrite} leaves them out. Offsets never change.
 *
 * <p><b>Threads</b>
 *
 * <ul>
 *   <li>Raft's side, {@link FrameWriter}: one thread at a time calls {@code writeAhead} and {@code truncate}.
 *   <li>The apply thread's side, {@link LogApplier}: the apply thread calls {@code apply}, {@code begin}, {@code skip}, {@code trim},
 *       {@code remove}, {@code replace} and {@code describe}, or a thread that excludes it.
 *   <li>{@link LogCheckpoints}: one thread at a time calls {@code describe}, {@code flushDescribed} and {@code checkpointStored}.
 *   <li>The readers' side, {@link LogReader} and {@link PayloadReader}, and everything else: any thread.
 * </ul>
 *
 * <p><b>After a crash</b>
 *
 * <ul>
 *   <li>Everything that the last stored {@link LogCheckpoint} names is there.
 *   <li>{@link LogRecovery} finds later frames by their headers. Those that were not flushed and are missing are written again, from
 *       the Raft log.
 *   <li>Later index entries come back when the Raft log is applied again.
 * </ul>
 */
public final class PartitionLog implements Closeable {
    private final LogSettings settings;
    private final SegmentList segments;
    private final PendingFrames pending = new PendingFrames();
    private final LogOffsets offsets;
    private final FlushQueue flushes;
    private final FrameWriter writer;
    private final LogApplier applier;
    private final LogCheckpoints checkpoints;
    private final LogReader reader;
    private final PayloadReader payloads;

    private PartitionLog(SegmentList segments, LogSettings settings, LogCheckpoint checkpoint) {
        this.settings = settings;
        this.segments = segments;
        this.offsets = new LogOffsets(checkpoint.startOffset(), checkpoint.nextOffset());
        long rewritten = checkpoint.segments().stream()
                .filter(segment -> segment.rewrittenTo() >= 0)
                .mapToLong(SegmentState::id)
                .max()
                .orElse(-1);
        this.flushes = new FlushQueue(settings.writeBack());
        this.writer = new FrameWriter(segments, pending, flushes, settings, rewritten);
        this.applier = new LogApplier(segments, pending, offsets, settings.buffers());
        this.checkpoints = new LogCheckpoints(segments, offsets, flushes, checkpoint);
        this.reader = new LogReader(segments, offsets);
        this.payloads = new PayloadReader(segments, pending);
    }

    /**
     * Opens the log in a directory, which is created if it does not exist.
     *
     * @param expected the frames of all entries that the Raft log has after the checkpoint
     * @throws DamagedLogException if bytes are missing that must exist. Nothing was changed then
     */
    public static PartitionLog open(
            Path directory,
            LogIdentity identity,
            LogSettings settings,
            LogCheckpoint checkpoint,
            ExpectedFrames expected)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            if (!checkpoint.segments().isEmpty()) {
                throw new DamagedLogException("the checkpoint names segments in " + directory + " but it is not there");
            }
            DurableDirectory.create(directory);
        }
        LogRecovery recovery = new LogRecovery(directory, identity, checkpoint, expected);
        recovery.run();
        PartitionLog log =
                new PartitionLog(new SegmentList(directory, identity, recovery.segments()), settings, checkpoint);
        boolean complete = false;
        try {
            for (PendingFrame frame : recovery.pending()) {
                log.pending.add(frame);
                log.flushes.leaveBehind(frame.segment(), 0); // an earlier process may not have flushed it
            }
            recovery.cut().forEach(segment -> log.flushes.leaveBehind(segment, 0));
            if (!recovery.lost().isEmpty()) {
                log.writer.writeAgain(recovery.lost(), expected.keeper());
            }
            complete = true;
            return log;
        } finally {
            if (!complete) {
                log.close();
            }
        }
    }

    /**
     * Opens the log at a checkpoint, only for reading. Nothing is written or cut off, because another process may have opened the log and
     * continue it.
     *
     * @throws DamagedLogException if bytes are missing that must exist, or that were trimmed or rewritten since
     */
    public static PartitionLog openToRead(
            Path directory, LogIdentity identity, LogSettings settings, LogCheckpoint checkpoint) throws IOException {
        List<Segment> segments = new ArrayList<>();
        boolean done = false;
        try {
            for (SegmentState state : checkpoint.segments()) {
                SegmentName name = new SegmentName(state.id(), state.generation());
                segments.add(Objects.requireNonNull(
                        Segment.open(directory, identity, name, state, Access.READ),
                        "a segment with a state is there"));
            }
            segments.sort(Comparator.comparing(Segment::id));
            done = true;
        } finally {
            if (!done) {
                for (Segment segment : segments) {
                    segment.close();
                }
            }
        }
        return new PartitionLog(new SegmentList(directory, identity, segments), settings, checkpoint);
    }

    // ---- Raft's side

    /**
     * Appends the payload of a committed entry, unless it was written before. For a Raft log that keeps all payloads until a checkpoint is
     * durable. This call never flushes: {@link LogSettings#writeBack} and the next checkpoint do.
     */
    public void ensureWritten(FrameId id, ByteBuffer payload) throws IOException {
        try {
            writer.ensureWritten(id, payload);
        } catch (IOException e) {
            throw FailedWriteException.of(e);
        }
    }

    /**
     * Appends the payload of an entry that may not be committed, unless it was written before. It is on disk after {@link #flush}. Frames
     * must be in the order of their entries, so the caller first passes the earlier entries that may not be applied. The apply thread may
     * call {@link #ensureWritten} for those meanwhile.
     *
     * @param payload one or more whole batches without gaps
     */
    public void writeAhead(FrameId id, ByteBuffer payload) throws IOException {
        writer.writeOnce(id, payload);
    }

    /** Whether {@link #ensureWritten} needs neither a new file nor {@link #flushIfFarBehind} first. */
    public boolean takesAtOnce(FrameId id) {
        return writer.hasSegmentFor(id) && !flushes.isFarBehind();
    }

    /** Flushes if the write-back does not keep up with {@link #ensureWritten}. That slows the caller to the speed of the disk. */
    public void flushIfFarBehind() throws IOException {
        try {
            if (flushes.isFarBehind()) {
                flushes.flush(List.of());
            }
        } catch (IOException e) {
            throw FailedWriteException.of(e);
        }
    }

    /** Removes the frames of entries from this Raft index on. Their bytes stay in the segment unused. */
    public void truncate(long fromIndex) {
        pending.removeFrom(fromIndex);
    }

    /** Frames after this Raft index that are written but not yet applied, in order. */
    public List<FrameId> pendingAfter(long index) {
        return pending.after(index);
    }

    /** Returns when everything that was written so far is on disk. If it fails, every later write fails, too. */
    public void flush() throws IOException {
        writer.flush();
    }

    /**
     * Reads the payload of a Raft entry for a follower that does not have it, and compares it with its checksum. The calling thread must
     * not be interrupted.
     *
     * @throws PayloadGoneException if the entry is before {@link #payloadsFrom}, and its segment was trimmed or rewritten
     */
    public ByteBuffer readPayload(FrameId id) throws IOException {
        return payloads.read(id);
    }

    /** The first Raft index from which on all payloads exist. Earlier ones may be deleted. */
    public long payloadsFrom() {
        return segments.payloadsFrom();
    }

    // ---- the apply thread's side

    /**
     * Adds the records of the accepted batches of a committed entry, starting at {@link #nextOffset}. The bytes of other batches of the
     * frame stay unused.
     */
    public void apply(FrameId id, long appendMs, List<AcceptedBatch> accepted) throws IOException {
        try {
            applier.apply(id, appendMs, accepted);
        } catch (IOException e) {
            throw FailedWriteException.of(e);
        }
    }

    /** Makes an empty log start at this offset instead of 0. Has no effect if the log has, or had, records. */
    public void begin(long offset) {
        applier.begin(offset);
    }

    /** Makes a log that ends at {@code from} continue at a later offset. Has no effect if it ends elsewhere. */
    public void skip(long from, long to) {
        applier.skip(from, to);
    }

    /** Makes the log start at a later offset. Files are deleted after the next durable checkpoint. */
    public void trim(long beforeOffset) {
        applier.trim(beforeOffset);
    }

    /**
     * Removes records. Readers do not find them any more, and their bytes are deleted later. Offsets that are not in the log are ignored.
     *
     * @param ranges in order
     */
    public void remove(List<OffsetRange> ranges) throws IOException {
        applier.remove(ranges);
    }

    /**
     * Whether a segment has removed records that are worth a {@link #rewrite}.
     *
     * @param compactedTo see {@link #rewrite}
     */
    public boolean hasWaste(long compactedTo) {
        return segments.current().stream().anyMatch(segment -> segment.isWasteful(compactedTo));
    }

    /** Whether a segment that starts below this offset still has the bytes of removed records. */
    public boolean hasWasteBefore(long offset) {
        return segments.current().stream()
                .anyMatch(segment -> segment.baseOffset() < offset && segment.isWasteful(offset));
    }

    /**
     * Makes the segments with removed records of this range worth a {@link #rewrite}, until the log is closed. They take no more frames.
     */
    public void erase(OffsetRange range) {
        segments.current().forEach(segment -> segment.erase(range));
        segments.current().stream().filter(Segment::isErasing).forEach(writer::seal);
    }

    /**
     * Makes a segment worth a {@link #rewrite} if at least so many of its bytes, and most of them, are trimmed. It takes no more frames.
     * A {@link #trim} alone deletes only whole segments, and never the newest one.
     */
    public void dropTrimmed(long bytesMin) throws IOException {
        for (Segment segment : segments.current()) {
            if (segment.dropBefore(offsets.start(), bytesMin)) {
                writer.seal(segment);
            }
        }
    }

    /** Whether {@link #erase} has chosen a segment that is not yet rewritten or trimmed. */
    public boolean isErasing() {
        return segments.current().stream().anyMatch(Segment::isErasing);
    }

    /**
     * Chooses adjacent segments to rewrite without the bytes of removed records. The result fits into one segment.
     *
     * @param appliedIndex Raft index of the last applied entry
     * @param appendedBeforeMs segments with later batches are not rewritten, because other replicas may need their frames
     * @param compactedTo a segment that starts below this offset is rewritten for any removed record, a later one only for a quarter of
     *     its records
     * @return null if there is nothing to rewrite
     */
    public @Nullable SegmentRewrite rewrite(long appliedIndex, long appendedBeforeMs, long compactedTo)
            throws IOException {
        return SegmentRewrite.next(
                segments, pending, writer, settings.segmentBytesMax(), appliedIndex, appendedBeforeMs, compactedTo);
    }

    /**
     * Replaces segments by their rewritten copy. The old files stay until a checkpoint is stored.
     *
     * @return false if some of the segments were trimmed meanwhile. The log is then unchanged
     */
    public boolean replace(SegmentRewrite rewrite) throws IOException {
        return segments.replace(rewrite);
    }

    /**
     * Begins a checkpoint: describes everything that was applied so far, and touches no file. The caller then calls {@link
     * #flushDescribed}, stores the description durably, and calls {@link #checkpointStored}. Entries may be applied meanwhile.
     */
    public LogCheckpoint describe() {
        return checkpoints.describe();
    }

    /** Returns when everything that {@link #describe} has named is on disk. */
    public void flushDescribed() throws IOException {
        try {
            checkpoints.flush();
        } catch (IOException e) {
            throw FailedWriteException.of(e);
        }
    }

    /** The checkpoint is durable. Deletes the files of segments that were trimmed or rewritten before {@link #describe}. */
    public void checkpointStored() throws IOException {
        checkpoints.stored();
    }

    // ---- the readers' side

    /** First offset that is kept. */
    public long startOffset() {
        return offsets.start();
    }

    /** High watermark: the offset that the next record will get. */
    public long nextOffset() {
        return offsets.next();
    }

    /**
     * Reads whole batches, starting with the one that has the offset. Returns at least one if there is one. Leaves out removed records.
     *
     * @param untilOffset exclusive; batches that start at this offset or later are left out
     * @param bytesMax limit of the size, except for the first batch
     * @throws OffsetOutOfRangeException below {@link #startOffset} or above {@link #nextOffset}
     * @throws DamagedLogException if bytes do not match their checksum
     */
    public LogSlice read(long offset, long untilOffset, int bytesMax) throws OffsetOutOfRangeException, IOException {
        return read(offset, untilOffset, bytesMax, ReadMemory.FRESH);
    }

    /**
     * The same as {@link #read(long, long, int)}, with memory of the caller.
     *
     * @param memory for the bytes of the slice. It is not used for a slice with removed records
     */
    public LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory)
            throws OffsetOutOfRangeException, IOException {
        return reader.read(offset, untilOffset, bytesMax, memory);
    }

    /** Offset of the first record that was appended at or after this time, or the high watermark. */
    public long offsetAt(long timeMs) throws IOException {
        return reader.offsetAt(timeMs);
    }

    /**
     * The offset after the last record before {@code untilOffset} that exists, or {@link #startOffset} if there is none. A batch of
     * which only some records were removed may count whole. At the end of a log that is being written to, it reads no file.
     */
    public long recordsEnd(long untilOffset) throws IOException {
        return reader.recordsEnd(untilOffset);
    }

    /** Like {@link #recordsEnd}, but removed records count while their batch is in a file. */
    public long batchesEnd(long untilOffset) throws IOException {
        return reader.batchesEnd(untilOffset);
    }

    /**
     * How many records exist in [from, until).
     *
     * @param compactedTo from this offset on, each offset has got a record when it was appended
     * @param mayRead is asked before each read of so many bytes. If it refuses, the result is an upper bound, and a later call continues
     */
    public RecordCount count(long from, long until, long compactedTo, IntPredicate mayRead) throws IOException {
        return reader.count(from, until, compactedTo, mayRead);
    }

    /**
     * The first offset such that all batches from there on have at most this many bytes. A log with this size limit should start there. At
     * least {@link #startOffset}, at most {@link #nextOffset}.
     */
    public long offsetKeeping(long bytesMax) throws IOException {
        return reader.offsetKeeping(bytesMax);
    }

    /** Size of all batches from the one with {@link #startOffset} on. */
    public long bytesKept() throws IOException {
        return bytesFrom(startOffset());
    }

    /** Size of all batches from the one with this offset on. If its records were removed, counts from the previous batch on. */
    public long bytesFrom(long start) throws IOException {
        return reader.bytesFrom(start);
    }

    // ---- figures

    /** Bytes that were written to segments since the log was opened. */
    public long bytesWritten() {
        return writer.bytesWritten();
    }

    public long flushes() {
        return flushes.flushes();
    }

    public long bytesOnDisk() {
        long bytes = 0;
        for (Segment segment : segments.current()) {
            bytes += segment.size() + segment.index().count() * BatchEntry.BYTES;
        }
        return bytes;
    }

    public Path directory() {
        return segments.directory();
    }

    @Override
    public String toString() {
        return segments.toString();
    }

    @Override
    public void close() throws IOException {
        segments.close();
    }
}
