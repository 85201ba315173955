package io.holdfast.storage.log;

import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites adjacent segments as one, without the bytes of removed records. {@link PartitionLog#rewrite} creates it. Any thread can {@link
 * #run} it while the log is in use. Then call {@link PartitionLog#replace}.
 */
public final class SegmentRewrite {
    private static final int READ_BYTES = 1 << 20;
    /** This many small neighbours are merged even if they have no removed records. */
    private static final int NEIGHBOURS_MAX = 8;
    /** A segment is small if it has less than the largest size divided by this. */
    private static final int SMALL_PART = 8;

    private final Path directory;
    private final LogIdentity identity;
    private final List<Segment> sources;
    private final List<OffsetSet> removed = new ArrayList<>();
    private final long rewrittenTo;
    private @Nullable Segment target;

    /** @param rewrittenTo the sources have no frame with a higher Raft index */
    SegmentRewrite(Path directory, LogIdentity identity, List<Segment> sources, long rewrittenTo) {
        this.directory = directory;
        this.identity = identity;
        this.sources = List.copyOf(sources);
        this.rewrittenTo = rewrittenTo;
        sources.forEach(source -> removed.add(source.removed()));
    }

    /** See {@link PartitionLog#rewrite}. */
    static @Nullable SegmentRewrite next(
            SegmentList segments,
            PendingFrames pending,
            FrameWriter writer,
            long segmentBytesMax,
            long appliedIndex,
            long appendedBeforeMs,
            long compactedTo)
            throws IOException {
        List<Segment> all = segments.current();
        if (all.isEmpty()) {
            return null;
        }
        Segment last = all.get(all.size() - 1);
        if (last.isWasteful(compactedTo) && isOlder(last, appendedBeforeMs)) {
            writer.seal(last);
        }
        Set<Segment> busy = pending.segments(); // read after the last segment may have been sealed
        List<Segment> old = new ArrayList<>();
        for (Segment segment : all) {
            boolean done = segment != last || writer.isSealed(segment);
            if (!done || !isOlder(segment, appendedBeforeMs) || busy.contains(segment)) {
                break;
            }
            old.add(segment);
        }
        List<Segment> group = choose(old, segmentBytesMax, compactedTo);
        if (group.isEmpty()) {
            return null;
        }
        // Frames without accepted batches may follow the last frame that the index names.
        int next = all.indexOf(group.get(group.size() - 1)) + 1;
        long highest = next < all.size() ? all.get(next).firstIndex() - 1 : appliedIndex;
        for (Segment source : group) { // the next segment can begin lower, with an entry that was replaced
            long count = source.index().count();
            if (count > 0) {
                highest = Math.max(highest, source.index().get(count - 1).raftIndex());
            }
        }
        return new SegmentRewrite(segments.directory(), segments.identity(), group, highest);
    }

    private static boolean isOlder(Segment segment, long ms) throws IOException {
        long count = segment.index().count();
        return count == 0 || segment.index().get(count - 1).appendMs() < ms;
    }

    /**
     * Chooses adjacent segments to rewrite together. The result must save space or files, and fit into one segment.
     *
     * @param old segments that can be rewritten, oldest first
     * @return empty if a rewrite has no benefit
     */
    private static List<Segment> choose(List<Segment> old, long segmentBytesMax, long compactedTo) throws IOException {
        List<Segment> group = new ArrayList<>();
        long bytes = 0;
        for (Segment segment : old) {
            long left = bytesLeft(segment);
            boolean joins = segment.isWasteful(compactedTo) || left < segmentBytesMax / SMALL_PART;
            if (!group.isEmpty() && (!joins || bytes + left > segmentBytesMax)) {
                if (isWorthwhile(group, compactedTo)) {
                    return group;
                }
                group.clear();
                bytes = 0;
            }
            if (joins) {
                group.add(segment);
                bytes += left;
            }
        }
        return isWorthwhile(group, compactedTo) ? group : List.of();
    }

    private static boolean isWorthwhile(List<Segment> group, long compactedTo) {
        return group.size() >= NEIGHBOURS_MAX || group.stream().anyMatch(segment -> segment.isWasteful(compactedTo));
    }

    /** Approximate bytes of a segment without removed records. */
    private static long bytesLeft(Segment segment) throws IOException {
        if (segment.baseOffset() < 0) {
            return 0;
        }
        double offsets = Math.max(1, segment.nextOffset() - segment.baseOffset());
        return (long) (segment.size() * (1 - segment.removed().size() / offsets));
    }

    List<Segment> sources() {
        return sources;
    }

    /** Size of the sources. */
    public long bytesBefore() {
        return sources.stream().mapToLong(Segment::size).sum();
    }

    /** Size of the result. */
    public long bytesAfter() {
        return result().size();
    }

    /** Ranges that were removed since the rewrite started. */
    List<OffsetRange> removedSince() {
        List<OffsetRange> since = new ArrayList<>();
        for (int i = 0; i < sources.size(); i++) {
            since.addAll(sources.get(i).removed().without(removed.get(i)).ranges());
        }
        return since;
    }

    Segment result() {
        Segment done = target;
        if (done == null) {
            throw new IllegalStateException("nothing has been written yet");
        }
        return done;
    }

    /**
     * Reads the sources, checks them and writes the result, which is on disk when this returns.
     *
     * @param stop called before each piece of about 1 MiB; true stops the rewrite
     * @return false if it was stopped
     * @throws DamagedLogException if bytes do not match their checksum
     * @throws IOException also if the log was closed meanwhile
     */
    public boolean run(BooleanSupplier stop) throws IOException {
        Segment first = sources.get(0);
        int generation = sources.stream()
                .mapToInt(source -> source.name().generation())
                .max()
                .orElse(0);
        SegmentName name = new SegmentName(first.id(), generation + 1);
        name.deleteFiles(directory); // left by an earlier attempt
        Segment fresh = Segment.create(directory, identity, name, first.firstIndex(), rewrittenTo);
        target = fresh;
        for (int i = 0; i < sources.size(); i++) {
            Segment source = sources.get(i);
            long at = source.keptFrom();
            while (source.baseOffset() >= 0 && at < source.nextOffset()) {
                if (stop.getAsBoolean()) {
                    return false;
                }
                LogSlice slice =
                        BatchReads.read(source, at, Long.MAX_VALUE, READ_BYTES, removed.get(i), ReadMemory.FRESH);
                long sizeBefore = fresh.size();
                copy(slice, fresh);
                if (LargeFiles.isFlushDue(sizeBefore, fresh.size())) {
                    fresh.force();
                }
                at = slice.nextOffset();
            }
        }
        fresh.complete();
        return true;
    }

    private static void copy(LogSlice slice, Segment to) throws IOException {
        for (LogSlice.Part part : slice.parts()) {
            ByteBuffer batch = part.bytes();
            RecordBatch.stamp(batch, 0, 0); // the log stores batches without these fields
            to.addBatch(part.entry(), batch);
        }
    }

    /** Deletes the result. Must not be called after the log has taken it. */
    public void discard() throws IOException {
        Segment written = target;
        if (written != null) {
            written.delete();
        }
    }
}
