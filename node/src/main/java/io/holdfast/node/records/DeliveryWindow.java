package io.holdfast.node.records;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.ConnectionMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The records that a member has got but not acknowledged, and how many more it may get. Unless the client has chosen a size, the window is
 * what it has acknowledged in the last one or two seconds. It is a multiple of that if the client has needed only a part of a second. One thread
 * at a time.
 */
final class DeliveryWindow {
    static final int RECORDS_MAX = 10_000;

    private static final long BYTES_MAX = 8 << 20;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int GROWTH_MAX = 8;
    private static final int RESPONSE_HEAP_BYTES = 80;

    private final int chosenSize;
    private final ConnectionMemory.Account memory;
    private final LongSupplier clock;
    private final Deque<Sent> open = new ArrayDeque<>();
    private long sent;
    private long processed;
    private long sentDeletions;
    private long processedDeletions;
    private long openBytes;
    private long progressNanos;
    private long period;
    private Work inThisPeriod = Work.NONE;
    private Work inLastPeriod = Work.NONE;

    /** Acknowledged records, and the time that the client has needed for them. */
    private record Work(long records, long nanos) {
        static final Work NONE = new Work(0, 0);

        Work plus(Work other) {
            return new Work(records + other.records, nanos + other.nanos);
        }
    }

    /** The records of one response. The stream had {@code before} records before them. */
    private static final class Sent {
        final long before;
        final long[] offsets;
        final int bytes;
        final LongConsumer onProcessed;

        Sent(long before, long[] offsets, int bytes, LongConsumer onProcessed) {
            this.before = before;
            this.offsets = offsets;
            this.bytes = bytes;
            this.onProcessed = onProcessed;
        }

        int heapBytes() {
            return RESPONSE_HEAP_BYTES + Long.BYTES * offsets.length;
        }
    }

    /**
     * @param chosenSize 0 for none
     * @param clock as {@link System#nanoTime}
     */
    DeliveryWindow(int chosenSize, ConnectionMemory.Account memory, LongSupplier clock) {
        if (chosenSize > RECORDS_MAX) {
            throw Refusal.invalid("choose window_records of at most " + RECORDS_MAX);
        }
        this.chosenSize = chosenSize;
        this.memory = memory;
        this.clock = clock;
    }

    /** How many records may be sent now. */
    int room() {
        if (chosenSize > 0) {
            return (int) (chosenSize - (sent - processed));
        }
        advancePeriod();
        Work recent = inThisPeriod.plus(inLastPeriod);
        long growth = Longs.constrainToRange(PERIOD_NANOS / (recent.nanos + 1), 1, GROWTH_MAX);
        long size = Math.min(RECORDS_MAX, 1 + growth * recent.records);
        long free = size - (sent - processed);
        // Otherwise each small acknowledgement would cause a small read.
        return free < (size + 3) / 4 || openBytes >= BYTES_MAX ? 0 : (int) free;
    }

    private void advancePeriod() {
        long now = Math.floorDiv(clock.getAsLong(), PERIOD_NANOS);
        if (now != period) {
            inLastPeriod = now == period + 1 ? inThisPeriod : Work.NONE;
            inThisPeriod = Work.NONE;
            period = now;
        }
    }

    /**
     * Counts the records of a response.
     *
     * @param onProcessed gets the offset after the last acknowledged one of them
     * @throws Refusal if the connection has no memory for them
     */
    void add(long[] offsets, int bytes, LongConsumer onProcessed) {
        Sent response = new Sent(sent, offsets, bytes, onProcessed);
        memory.take(response.heapBytes());
        if (open.isEmpty()) {
            progressNanos = clock.getAsLong();
        }
        open.add(response);
        sent += offsets.length;
        openBytes += bytes;
    }

    /** Acknowledges the first so many records of the stream. */
    void acknowledge(long count) {
        if (count > sent) {
            throw Refusal.invalid("acknowledge at most " + sent + " records: the count begins at 0 in each stream");
        }
        if (count <= processed) {
            return;
        }
        advancePeriod();
        inThisPeriod = inThisPeriod.plus(new Work(count - processed, stalled().toNanos()));
        progressNanos = clock.getAsLong();
        while (processed < count) {
            Sent first = open.element();
            int done = (int) Math.min(first.offsets.length, count - first.before);
            processed = first.before + done;
            first.onProcessed.accept(first.offsets[done - 1] + 1);
            if (done == first.offsets.length) {
                openBytes -= first.bytes;
                memory.release(open.remove().heapBytes());
            }
        }
    }

    long processed() {
        return processed;
    }

    /** Counts a report of deleted records, and returns its number in the stream, from 1 on. It takes no room. */
    long addDeletion() {
        return ++sentDeletions;
    }

    void acknowledgeDeletions(long count) {
        if (count > sentDeletions) {
            throw Refusal.invalid(
                    "acknowledge at most " + sentDeletions + " deletions: the count begins at 0 in each stream");
        }
        processedDeletions = Math.max(processedDeletions, count);
    }

    long processedDeletions() {
        return processedDeletions;
    }

    /** For how long the client has had records, and has acknowledged none. */
    Duration stalled() {
        return open.isEmpty() ? Duration.ZERO : Duration.ofNanos(clock.getAsLong() - progressNanos);
    }

    void close() {
        memory.release(open.stream().mapToLong(Sent::heapBytes).sum());
    }
}
