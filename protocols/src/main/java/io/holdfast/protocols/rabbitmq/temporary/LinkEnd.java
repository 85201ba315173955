package io.holdfast.protocols.rabbitmq.temporary;

import com.google.protobuf.MessageLite;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What both ends of a link do: send all that has collected in batches, and notice that the other end is silent. Any thread; senders take no
 * lock.
 *
 * @param <S> what this end sends
 */
abstract class LinkEnd<S extends MessageLite> {
    /** Counted in ticks instead of by a clock, so that a pause of this node is not taken for the silence of the other. */
    static final int SILENT_TICKS_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(LinkEnd.class);
    private static final int BATCH_BYTES = 64 << 10;

    private final Executor executor;
    private final Queue<S> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final AtomicInteger silentTicks = new AtomicInteger();
    /** Guards the calls of the stream. */
    private final Object writing = new Object();

    LinkEnd(Executor executor) {
        this.executor = executor;
    }

    /** One call at a time. The batch can be empty. */
    abstract void write(List<S> batch);

    /** Closes the stream. No write follows. */
    abstract void abort();

    /** Runs once, after {@link #abort}. */
    abstract void ended();

    final void send(S item) {
        enqueue(item);
        flushSoon();
    }

    /** Gives the item its place in the order. {@link #flushSoon} must follow. */
    final void enqueue(S item) {
        unsent.add(item);
    }

    final void flushSoon() {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            executor.execute(this::flush);
        }
    }

    private void flush() {
        synchronized (writing) {
            isScheduled.set(false);
            do {
                List<S> batch = new ArrayList<>();
                for (int bytes = 0; bytes < BATCH_BYTES && !unsent.isEmpty(); ) {
                    S item = unsent.remove();
                    batch.add(item);
                    bytes += item.getSerializedSize();
                }
                writeOrEnd(batch);
            } while (!unsent.isEmpty());
        }
    }

    private void writeOrEnd(List<S> batch) {
        try {
            if (!hasEnded()) {
                write(batch);
            }
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    final void failed(Throwable failure) {
        LOG.warn("a link for temporary queues ends after a failure", failure);
        end();
    }

    /** The other end has sent something. */
    final void heard() {
        silentTicks.set(0);
    }

    /** Once per second. */
    final void tick() {
        if (silentTicks.incrementAndGet() > SILENT_TICKS_MAX) {
            end();
        } else {
            flushSoon();
        }
    }

    final boolean hasEnded() {
        return hasEnded.get();
    }

    /** The work is left to another thread, because gRPC can report the end of a stream from within a write. */
    final void end() {
        if (hasEnded.compareAndSet(false, true)) {
            executor.execute(() -> {
                synchronized (writing) {
                    abort();
                }
                ended();
            });
        }
    }
}
