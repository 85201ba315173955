package io.holdfast.storage.log;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The flushes of one log. Each covers everything that was written before it began.
 *
 * <p>A failed flush is final. The data may or may not be on disk, and the kernel reports the failure only once. So every later write fails
 * with the first error until the process is replaced.
 */
final class FlushQueue {
    /** A flush of fewer bytes costs mostly its fixed price, so they are not worth a write-back. */
    static final long WRITE_BACK_BYTES_MIN = 128 << 10;
    /** With more bytes behind, the write-back does not keep up, and the writer must flush. */
    static final long FAR_BEHIND_BYTES = 8 << 20;

    private final Executor writeBack;

    /** Held during a flush. */
    private final Object flushing = new Object();
    /** Guards {@code behind}, {@code behindBytes} and {@code awaitsWriteBack}. */
    private final Object lock = new Object();

    /** Segments with bytes that are not flushed, in the order of their first write. */
    private Set<Segment> behind = new LinkedHashSet<>();

    private long behindBytes;
    private boolean awaitsWriteBack;

    private volatile @Nullable IOException failure;
    private volatile long flushes;

    FlushQueue(Executor writeBack) {
        this.writeBack = writeBack;
    }

    long flushes() {
        return flushes;
    }

    void checkUsable() throws IOException {
        IOException first = failure;
        if (first != null) {
            throw new IOException("the log stopped at an earlier I/O error: " + first.getMessage(), first);
        }
    }

    /** Leaves bytes that were written to the segment to the next flush. */
    void leaveBehind(Segment segment, long bytes) {
        synchronized (lock) {
            behindBytes += bytes;
            behind.add(segment);
        }
    }

    /** Asks for a write-back if enough bytes are left to a later flush. Does not block. */
    void writeBackIfDue() {
        synchronized (lock) {
            if (awaitsWriteBack || behindBytes < WRITE_BACK_BYTES_MIN) {
                return;
            }
            awaitsWriteBack = true;
        }
        writeBack.execute(this::writeBack);
    }

    private void writeBack() {
        synchronized (flushing) {
            Set<Segment> segments;
            synchronized (lock) {
                awaitsWriteBack = false;
                segments = behindBytes >= WRITE_BACK_BYTES_MIN && failure == null ? takeBehind() : Set.of();
            }
            try {
                force(segments);
            } catch (IOException e) {
                // Either the log was closed meanwhile, or its next write or checkpoint reports the failure.
            }
        }
    }

    boolean isFarBehind() {
        synchronized (lock) {
            return behindBytes > FAR_BEHIND_BYTES;
        }
    }

    /** Flushes these segments, and everything that was left to a later flush. Returns when it is on disk. */
    void flush(Collection<Segment> wanted) throws IOException {
        synchronized (flushing) {
            checkUsable();
            Set<Segment> segments;
            synchronized (lock) {
                segments = takeBehind();
            }
            segments.addAll(wanted);
            force(segments);
        }
    }

    /** Called when a segment is not needed any more. When this returns, no flush of the segment is running or will start. */
    void forget(Segment segment) {
        synchronized (flushing) {
            synchronized (lock) {
                behind.remove(segment);
            }
        }
    }

    private Set<Segment> takeBehind() {
        Set<Segment> taken = behind;
        behind = new LinkedHashSet<>();
        behindBytes = 0;
        return taken;
    }

    /** The kernel reports a failed flush only once, so the failure is final for all threads. */
    private void force(Set<Segment> segments) throws IOException {
        try {
            for (Segment segment : segments) {
                segment.force();
                flushes++;
            }
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }
}
