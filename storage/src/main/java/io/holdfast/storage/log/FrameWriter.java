package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a log that Raft uses. It writes a frame for each entry before the entry is committed. One thread at a time writes.
 * Any thread can flush or {@link #seal}.
 */
final class FrameWriter {
    private static final Logger LOG = LoggerFactory.getLogger(FrameWriter.class);

    private final SegmentList segments;
    private final PendingFrames pending;
    private final FlushQueue flushes;
    private final LogSettings settings;
    /** Held while a frame is written, so that a segment can be closed to further frames. */
    private final Object writing = new Object();
    /** Segments up to this number accept no more frames. Changed with {@code writing} held. */
    private volatile long sealedTo;

    private volatile long bytesWritten;

    /** @param sealedTo number of the last segment that accepts no more frames, or -1 */
    FrameWriter(SegmentList segments, PendingFrames pending, FlushQueue flushes, LogSettings settings, long sealedTo) {
        this.segments = segments;
        this.pending = pending;
        this.flushes = flushes;
        this.settings = settings;
        this.sealedTo = sealedTo;
    }

    /** See {@link PartitionLog#ensureWritten}. */
    void ensureWritten(FrameId id, ByteBuffer payload) throws IOException {
        if (!pending.wasWritten(id)) {
            writeOnce(id, payload);
            flushes.writeBackIfDue();
        }
    }

    /**
     * Writes a frame unless another thread has done so, and leaves it to the next flush. The payload is not kept in memory, because nothing
     * limits how many frames wait to be applied.
     */
    void writeOnce(FrameId id, ByteBuffer payload) throws IOException {
        flushes.checkUsable();
        synchronized (writing) {
            if (pending.wasWritten(id)) {
                return;
            }
            Segment segment = segmentFor(id);
            long position = segment.write(FrameHeader.of(id, payload), payload, settings.buffers());
            pending.add(new PendingFrame(id, segment, position, payload.remaining()));
            long bytes = FrameHeader.BYTES + payload.remaining();
            bytesWritten += bytes;
            flushes.leaveBehind(segment, bytes);
        }
    }

    /** Whether the frame goes into a segment that exists. */
    boolean hasSegmentFor(FrameId id) {
        List<Segment> current = segments.current();
        return !current.isEmpty() && takes(current.get(current.size() - 1), id);
    }

    /** After a truncation, an index can be lower than the first one of the segment. That also ends the segment. */
    private boolean takes(Segment last, FrameId id) {
        return last.size() < settings.segmentBytesMax() && !isSealed(last) && last.firstIndex() <= id.index();
    }

    private Segment segmentFor(FrameId id) throws IOException {
        List<Segment> current = segments.current();
        if (current.isEmpty()) {
            return segments.create(0, id.index());
        }
        Segment last = current.get(current.size() - 1);
        if (takes(last, id)) {
            return last;
        }
        // A rewritten segment has the number of its first source. Files of the other sources may still exist.
        return segments.create(Math.max(last.id(), sealedTo) + 1, id.index());
    }

    /** When this returns, no frame is being written to this segment or an earlier one, and none will be. */
    void seal(Segment segment) {
        synchronized (writing) {
            sealedTo = Math.max(sealedTo, segment.id());
        }
    }

    boolean isSealed(Segment segment) {
        return segment.id() <= sealedTo;
    }

    /** Returns when everything that was written so far is on disk. */
    void flush() throws IOException {
        List<Segment> all = segments.current();
        if (all.isEmpty()) {
            return;
        }
        // An interrupt during a flush would close the file, so interrupts are delayed.
        boolean interrupted = Thread.interrupted();
        try {
            flushes.flush(List.of(all.get(all.size() - 1)));
        } catch (IOException e) {
            throw new IOException("the log cannot be flushed", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Writes frames that were lost in a crash again, from the copies in the Raft log. They are on disk when this returns. */
    void writeAgain(Set<FrameId> lost, ExpectedFrames.Keeper keeper) throws IOException {
        LOG.info("{}: writing {} frames again that were not flushed", segments, lost.size());
        Set<FrameId> written = new HashSet<>();
        keeper.read(lost, (id, payload) -> {
            writeOnce(id, payload);
            written.add(id);
        });
        if (!written.equals(lost)) {
            throw new DamagedLogException(segments + " lacks the bytes of " + lost.size()
                    + " entries, and the Raft log has " + written.size());
        }
        flush();
    }

    /** Bytes of frames since the log was opened. */
    long bytesWritten() {
        return bytesWritten;
    }
}
