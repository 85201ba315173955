package io.holdfast.storage.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Group commit of one log. A thread that waits for a write flushes it, together with everything that was written before the flush began.
 * Later writes share the next flush. So no other thread has to be woken.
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
    /** Guards {@code waiting}, {@code behind}, {@code behindBytes} and {@code awaitsWriteBack}. */
    private final Object lock = new Object();

    private List<Written> waiting = new ArrayList<>();
    /** Segments with bytes that no thread waits for, in the order of their first write. */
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

    /**
     * Completes when everything that was written to the segment so far is on disk. The thread that calls {@code get} or {@code join}, on
     * this future or a later one, makes the flush. If no thread does, the future does not complete.
     */
    CompletableFuture<Void> flushed(Segment segment) {
        Written written = new Written(segment);
        synchronized (lock) {
            waiting.add(written);
        }
        return written;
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

    private final class Written extends CompletableFuture<Void> {
        private final Segment segment;

        Written(Segment segment) {
            this.segment = segment;
        }

        @Override
        public Void get() throws InterruptedException, ExecutionException {
            flushUntilDone();
            return super.get();
        }

        @Override
        public Void get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            flushUntilDone();
            return super.get(timeout, unit);
        }

        @Override
        public Void join() {
            flushUntilDone();
            return super.join();
        }

        private void flushUntilDone() {
            if (isDone()) {
                return;
            }
            // An interrupt during a flush would close the file, so interrupts are delayed.
            boolean interrupted = Thread.interrupted();
            try {
                synchronized (flushing) {
                    if (!isDone()) {
                        flushWaiting();
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private void flushWaiting() {
        List<Written> batch;
        Set<Segment> segments;
        synchronized (lock) {
            batch = waiting;
            waiting = new ArrayList<>();
            segments = takeBehind();
        }
        try {
            checkUsable();
            batch.forEach(written -> segments.add(written.segment));
            force(segments);
        } catch (IOException e) {
            batch.forEach(written -> written.completeExceptionally(e));
            return;
        }
        batch.forEach(written -> written.complete(null));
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
