package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The segments of a log. Each change replaces the list, so any thread can read a list without locks. If a segment of it is closed
 * meanwhile, the reader takes the new list.
 *
 * <p>Trimmed and rewritten segments leave the list at once. Their files stay until a checkpoint without them is durable. A restart before
 * that needs them, and followers are served from them.
 */
final class SegmentList implements Closeable {
    private final Path directory;
    private final LogIdentity identity;
    /** Changed with the lock of this object held. */
    private volatile List<Segment> segments;
    /** Segments that have left the list, but still have their files. Changed with the lock of this object held. */
    private volatile List<Segment> retired = List.of();

    private volatile long payloadsFrom;

    SegmentList(Path directory, LogIdentity identity, List<Segment> segments) {
        this.directory = directory;
        this.identity = identity;
        this.segments = List.copyOf(segments);
        this.payloadsFrom = payloadsFrom(segments);
    }

    /** Raft index from which on these segments have all frames. */
    private static long payloadsFrom(List<Segment> segments) {
        long from = segments.stream()
                .mapToLong(segment -> segment.rewrittenTo() + 1)
                .max()
                .orElse(0);
        // Segments count from 0. If the first one has a higher number, earlier ones were trimmed.
        boolean isTrimmed = !segments.isEmpty() && segments.get(0).id() > 0;
        return isTrimmed ? Math.max(from, segments.get(0).firstIndex()) : from;
    }

    Path directory() {
        return directory;
    }

    LogIdentity identity() {
        return identity;
    }

    /** Oldest first. The list never changes. */
    List<Segment> current() {
        return segments;
    }

    /** To find all frames, read {@link #current} first: a segment is added to this list before it leaves the other one. */
    List<Segment> retired() {
        return retired;
    }

    /** Raft index from which on all frames are in a segment. */
    long payloadsFrom() {
        return payloadsFrom;
    }

    /** Records that the frame of this Raft index was in a deleted segment. */
    synchronized void lacksPayload(long index) {
        payloadsFrom = Math.max(payloadsFrom, index + 1);
    }

    /** Adds an empty segment at the end. */
    Segment create(long id, long firstIndex) throws IOException {
        Segment created = Segment.create(directory, identity, new SegmentName(id, 0), firstIndex, -1);
        synchronized (this) {
            List<Segment> grown = new ArrayList<>(segments);
            grown.add(created);
            segments = List.copyOf(grown);
        }
        return created;
    }

    /** Retires the segments that have only records before this offset. */
    synchronized void trim(long start) {
        List<Segment> kept = new ArrayList<>(segments);
        int first = 0;
        for (int i = 0; i < kept.size(); i++) {
            long base = kept.get(i).baseOffset();
            if (base >= 0 && base <= start) {
                first = i;
            }
        }
        List<Segment> gone = kept.subList(0, first);
        retire(gone);
        gone.clear();
        segments = List.copyOf(kept);
    }

    /** See {@link PartitionLog#replace}. */
    synchronized boolean replace(SegmentRewrite rewrite) throws IOException {
        Segment fresh = rewrite.result();
        List<Segment> changed = new ArrayList<>(segments);
        int first = changed.indexOf(rewrite.sources().get(0));
        List<Segment> replaced = first < 0
                ? List.of()
                : changed.subList(
                        first,
                        Math.min(changed.size(), first + rewrite.sources().size()));
        if (!replaced.equals(rewrite.sources())) {
            return false;
        }
        if (fresh.baseOffset() >= 0) { // records that were removed during the rewrite
            fresh.remove(OffsetRanges.within(rewrite.removedSince(), fresh.baseOffset(), fresh.nextOffset()));
        }
        retire(replaced);
        replaced.clear();
        changed.add(first, fresh);
        segments = List.copyOf(changed);
        return true;
    }

    /** Called with the lock of this object held, before the segments leave {@link #segments}. */
    private void retire(List<Segment> gone) {
        List<Segment> all = new ArrayList<>(retired);
        all.addAll(gone);
        retired = List.copyOf(all);
    }

    /**
     * Removes retired segments. The caller deletes their files.
     *
     * @param kept the segments of the checkpoint that is on disk
     */
    synchronized void release(List<Segment> released, List<Segment> kept) {
        payloadsFrom = Math.max(payloadsFrom, payloadsFrom(kept));
        retired =
                retired.stream().filter(segment -> !released.contains(segment)).toList();
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
        for (Segment segment : retired) {
            segment.close();
        }
    }

    @Override
    public String toString() {
        return "partition " + identity + " in " + directory;
    }
}
