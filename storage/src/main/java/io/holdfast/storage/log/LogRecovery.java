package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the files of a log after a stop or a crash. Reads only what the checkpoint does not cover.
 *
 * <p>The Raft log determines which frames must exist. It adds an entry only after the entry's frame is on disk, unless it keeps the payload
 * itself. So each other entry that it has after the checkpoint must have a complete frame. If all these frames exist, recovery cuts off
 * what follows them: it is an incomplete write, or belongs to an entry that was never added. If a frame is missing, the log is damaged, and
 * its files stay unchanged.
 *
 * <p>The last few frames whose payload the Raft log keeps may be lost in a crash. Each flush covers everything that was written before. So
 * if such a frame is missing but a later frame exists, the log is damaged, too.
 *
 * <p>Data that recovery reads may not be on disk. After a failed flush, the kernel marks the pages as written and returns their content
 * until they leave its cache (Rebello et al., Can Applications Recover from fsync Failures?, ATC 2020). So recovery rewrites, in place, all
 * data that is not known to be flushed.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final Path directory;
    private final LogIdentity identity;
    private final LogCheckpoint checkpoint;
    /** The newest segment that the checkpoint names; null if it names none. */
    private final @Nullable SegmentState newest;

    private final Set<FrameId> missing;
    /** Missing frames whose payload the Raft log keeps. */
    private final Set<FrameId> lost;

    /** Whether the Raft log expects any frame. If not, the bytes after the checkpoint are not needed, and can be incomplete. */
    private final boolean needsFrames;

    private final Map<FrameId, PendingFrame> found = new HashMap<>();
    private final TreeMap<Long, Segment> segments = new TreeMap<>();
    private final List<Cut> cuts = new ArrayList<>();
    private final List<Unflushed> unflushed = new ArrayList<>();
    private final List<SegmentName> leftOver = new ArrayList<>();

    private record Cut(Segment segment, long end) {}

    /** Bytes that may be in memory only. */
    private record Unflushed(Segment segment, long from, long to) {}

    LogRecovery(Path directory, LogIdentity identity, LogCheckpoint checkpoint, ExpectedFrames expected) {
        this.directory = directory;
        this.identity = identity;
        this.checkpoint = checkpoint;
        this.newest = checkpoint.segments().stream()
                .max(Comparator.comparing(SegmentState::id))
                .orElse(null);
        this.missing = new HashSet<>(expected.required());
        this.lost = new HashSet<>(expected.kept());
        this.needsFrames = !missing.isEmpty() || !lost.isEmpty();
    }

    void run() throws IOException {
        boolean done = false;
        try {
            openSegments();
            long lastApplied = lastSegmentWithAppliedFrames();
            for (Segment segment : segments.values()) {
                scan(segment, needsFrames && segment.id() >= lastApplied);
            }
            missing.addAll(lostInTheMiddle());
            if (!missing.isEmpty()) {
                throw new DamagedLogException("partition " + identity + " in " + directory + " lacks the bytes of "
                        + missing.size() + " entries of its Raft log, such as "
                        + missing.iterator().next());
            }
            dropSourcesOfTheNewest();
            for (Unflushed bytes : unflushed) {
                bytes.segment.writeOnceMore(bytes.from, bytes.to);
            }
            for (Cut cut : cuts) {
                LOG.debug(
                        "{}: cutting off bytes {} to {}, which belong to no entry",
                        cut.segment,
                        cut.end,
                        cut.segment.size());
                cut.segment.cutTail(cut.end);
                if (needsFrames) {
                    cut.segment.force();
                }
            }
            for (SegmentName name : leftOver) {
                name.deleteFiles(directory);
            }
            done = true;
        } finally {
            if (!done) {
                for (Segment segment : segments.values()) {
                    segment.close();
                }
            }
        }
    }

    List<Segment> segments() {
        return new ArrayList<>(segments.values());
    }

    /** Segments that were cut. The next flush must include them, so that old frames do not return beside new ones. */
    List<Segment> cut() {
        return cuts.stream().map(Cut::segment).toList();
    }

    Collection<PendingFrame> pending() {
        return found.values();
    }

    /** Missing frames whose payload the Raft log keeps. They must be written again. */
    Set<FrameId> lost() {
        return lost;
    }

    private List<FrameId> lostInTheMiddle() {
        long last = found.keySet().stream().mapToLong(FrameId::index).max().orElse(-1);
        return lost.stream().filter(id -> id.index() < last).toList();
    }

    private void openSegments() throws IOException {
        Map<SegmentName, SegmentState> states = new HashMap<>();
        checkpoint.segments().forEach(state -> states.put(new SegmentName(state.id(), state.generation()), state));
        long newestId = newest == null ? -1 : newest.id();
        Set<SegmentName> names = new HashSet<>(states.keySet());
        for (String text : SegmentFiles.namesIn(directory)) {
            // An index can have lost its segment, and would keep that from being written again.
            if (SegmentFiles.isData(text) || text.endsWith(Segment.INDEX_SUFFIX)) {
                SegmentName name = SegmentName.parse(text.substring(0, text.lastIndexOf('.')));
                if (name != null) {
                    names.add(name);
                }
            }
        }
        for (SegmentName name : names) {
            SegmentState state = states.get(name);
            if (state == null && (name.id() <= newestId || name.generation() > 0)) {
                // The checkpoint names all existing segments up to its newest one. So this segment was trimmed or
                // rewritten but not yet deleted, or it is an unfinished rewrite.
                leftOver.add(name);
                continue;
            }
            Segment segment = Segment.open(directory, identity, name, state, Access.WRITE);
            if (segment == null) {
                leftOver.add(name);
            } else {
                segments.put(name.id(), segment);
            }
        }
    }

    /** Removes segments that were merged into the newest one but not yet deleted. */
    private void dropSourcesOfTheNewest() throws IOException {
        if (newest == null || newest.rewrittenTo() < 0) {
            return;
        }
        Set<Segment> needed = new HashSet<>();
        found.values().forEach(frame -> needed.add(frame.segment()));
        for (Segment young : List.copyOf(segments.tailMap(newest.id(), false).values())) {
            if (young.firstIndex() <= newest.rewrittenTo() && !needed.contains(young)) {
                segments.remove(young.id());
                cuts.removeIf(cut -> cut.segment == young);
                unflushed.removeIf(bytes -> bytes.segment == young);
                leftOver.add(young.name());
                young.close();
            }
        }
    }

    /**
     * Earlier segments have no frame that is still needed. They can have one with the same id, if an entry was replaced and has returned with a
     * later leader. Its records would come before applied ones, where no reader finds them.
     */
    private long lastSegmentWithAppliedFrames() {
        return checkpoint.segments().stream()
                .filter(state -> state.appliedBytes() > Segment.HEADER_BYTES)
                .mapToLong(SegmentState::id)
                .max()
                .orElse(-1);
    }

    private void scan(Segment segment, boolean mayHaveNeededFrames) throws IOException {
        long position = segment.appliedBytes();
        if (position == Segment.HEADER_BYTES) {
            unflushed.add(new Unflushed(segment, 0, position));
        }
        long end = position;
        while (mayHaveNeededFrames && position < segment.size()) {
            FrameHeader header = segment.headerAt(position);
            long payloadAt = position + FrameHeader.BYTES;
            if (header == null || Checksums.crc32c(segment.read(payloadAt, header.length())) != header.payloadCrc()) {
                break;
            }
            long next = payloadAt + header.length();
            boolean isKept = lost.remove(header.id());
            if (isKept || missing.remove(header.id())) {
                found.put(header.id(), new PendingFrame(header.id(), segment, payloadAt, header.length()));
                end = next;
            }
            if (isKept) {
                unflushed.add(new Unflushed(segment, position, next));
            }
            position = next;
        }
        if (end < segment.size()) {
            cuts.add(new Cut(segment, end));
        }
    }
}
