package io.holdfast.node.peer;

import io.holdfast.consensus.WakeUps;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a stream between two nodes. Its executor writes all items that have collected as one batch, so nothing waits for a timer, and
 * batches grow with the load. A subclass encodes the batches, and bounds what it enqueues. Any thread; senders take no lock.
 *
 * @param <T> the items that this end sends
 */
public abstract class PeerStream<T> {
    /** Only a single item makes a larger batch. Each node port accepts twice as much. */
    public static final int BATCH_BYTES_MAX = 512 << 10;

    protected static final int SMALL_BATCH_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(PeerStream.class);

    private final PeerTransport<?> transport;
    private final Executor executor;
    private final int batchBytes;
    private final ToLongFunction<T> bytesOf;
    private final Runnable flush = this::flush;
    private final Runnable wakeUp = this::flushSoon;
    private final Queue<T> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final AtomicInteger silentTicks = new AtomicInteger();
    /** Held to remove items and to write them. */
    private final Object writing = new Object();

    private long writtenItems;

    /** @param batchBytes a batch of this size takes no further item */
    protected PeerStream(PeerTransport<?> transport, Executor executor, int batchBytes, ToLongFunction<T> bytesOf) {
        this.transport = transport;
        this.executor = executor;
        this.batchBytes = batchBytes;
        this.bytesOf = bytesOf;
    }

    /** Runs once for each flush, so the batch can be empty. Calls of this method and of {@link #hasRoom} do not overlap. */
    protected abstract void write(List<T> batch, long bytes);

    /** Flow control: items wait while this is false. Call {@link #flushSoon} when it may have changed. */
    protected boolean hasRoom() {
        return true;
    }

    /** The item is not written, because the stream has ended. */
    protected void discarded(T item) {}

    /** Runs once, after the last write and without a lock. */
    protected void ended() {}

    public void send(T item) {
        enqueue(item);
        flushSoon();
    }

    /** Inside {@link WakeUps#together}, the flush waits for the end of that work. */
    protected final void sendAfterWork(T item) {
        enqueue(item);
        WakeUps.wake(wakeUp);
    }

    /** Gives the item its place in the order. {@link #flushSoon} must follow. */
    protected final void enqueue(T item) {
        unsent.add(item);
    }

    public final void flushSoon() {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            executor.execute(flush);
        }
    }

    private void flush() {
        synchronized (writing) {
            isScheduled.set(false);
            if (hasEnded()) {
                while (!unsent.isEmpty()) {
                    discarded(unsent.remove());
                }
                return;
            }
            try {
                writeBatch();
            } catch (RuntimeException e) {
                failed(e);
            }
            if (!unsent.isEmpty() && hasRoom()) {
                flushSoon(); // instead of a loop, so that an event loop also reads
            }
        }
    }

    private void writeBatch() {
        List<T> batch = new ArrayList<>();
        long bytes = 0;
        for (T item = hasRoom() ? unsent.peek() : null; item != null && bytes < batchBytes; item = unsent.peek()) {
            long withItem = bytes + bytesOf.applyAsLong(item);
            if (withItem > BATCH_BYTES_MAX && !batch.isEmpty()) {
                break;
            }
            batch.add(unsent.remove());
            bytes = withItem;
        }
        writtenItems += batch.size();
        write(batch, bytes);
    }

    /** The number of items that are written or waiting. */
    protected final long itemCount() {
        synchronized (writing) {
            return writtenItems + unsent.size();
        }
    }

    protected final void removeUnsent(Predicate<T> which) {
        synchronized (writing) {
            unsent.removeIf(which);
        }
    }

    /** The other end has sent something. */
    public final void heard() {
        silentTicks.set(0);
    }

    public final int silentTicks() {
        return silentTicks.get();
    }

    /**
     * Sends a heartbeat, or ends the stream if the other end has been silent for more than so many calls. It counts calls instead of time,
     * so that a pause of this node does not look like silence.
     */
    public final void tick(int silentTicksMax) {
        if (silentTicks.incrementAndGet() > silentTicksMax) {
            end();
        } else {
            heartbeat();
        }
    }

    public void heartbeat() {
        flushSoon();
    }

    public final boolean hasEnded() {
        return hasEnded.get();
    }

    protected final void failed(Throwable failure) {
        LOG.warn("a stream between nodes ends after a failure", failure);
        end();
    }

    /** The executor does the work, because gRPC can report the end of a stream from within a write. */
    public final void end() {
        if (hasEnded.compareAndSet(false, true)) {
            executor.execute(() -> {
                flush();
                transport.close();
                ended();
            });
        }
    }
}
