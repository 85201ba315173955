package io.holdfast.node.thinclient;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.ConnectionMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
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

    /** Of one partition: the offsets after the last record that the client has got, and after the last one that it has acknowledged. */
    static final class Progress {
        long delivered;
        long processed;
    }

    /** The records of one response. The stream had {@code before} records before them. */
    private static final class Sent {
        final long before;
        final long[] offsets;
        final int bytes;
        final Progress progress;
        /** How many of the records the client has not returned. */
        int count;

        Sent(long before, long[] offsets, int bytes, Progress progress) {
            this.before = before;
            this.offsets = offsets;
            this.bytes = bytes;
            this.progress = progress;
            this.count = offsets.length;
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
        if (openBytes >= BYTES_MAX) {
            return 0;
        }
        if (chosenSize > 0) {
            return (int) (chosenSize - (sent - processed));
        }
        advancePeriod();
        Work recent = inThisPeriod.plus(inLastPeriod);
        long growth = Longs.constrainToRange(PERIOD_NANOS / (recent.nanos + 1), 1, GROWTH_MAX);
        long size = Math.min(RECORDS_MAX, 1 + growth * recent.records);
        long free = size - (sent - processed);
        // Otherwise each small acknowledgement would cause a small read.
        return free < (size + 3) / 4 ? 0 : (int) free;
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
     * @param progress of their partition. The window advances it
     * @throws Refusal if the connection has no memory for them
     */
    void add(long[] offsets, int bytes, Progress progress) {
        Sent response = new Sent(sent, offsets, bytes, progress);
        memory.take(response.heapBytes());
        if (open.isEmpty()) {
            progressNanos = clock.getAsLong();
        }
        open.add(response);
        sent += offsets.length;
        openBytes += bytes;
        progress.delivered = offsets[offsets.length - 1] + 1;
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
            int done = (int) Math.min(first.count, count - first.before);
            processed = first.before + done;
            first.progress.processed = first.offsets[done - 1] + 1;
            if (done == first.count) {
                release(open.remove());
            }
        }
    }

    /** Takes back the records and the deletions after the first so many of the stream. */
    void rewind(long kept, long keptDeletions) {
        if (kept < processed || kept > sent || keptDeletions < processedDeletions || keptDeletions > sentDeletions) {
            throw Refusal.invalid("keep " + processed + " to " + sent + " records, and " + processedDeletions + " to "
                    + sentDeletions + " deletions: a rewind returns only what is sent and not acknowledged");
        }
        open.forEach(response -> response.progress.delivered = response.progress.processed);
        while (!open.isEmpty() && (open.getLast().before >= kept || kept == processed)) {
            release(open.removeLast());
        }
        for (Sent response : open) {
            response.count = (int) Math.min(response.count, kept - response.before);
            response.progress.delivered = response.offsets[response.count - 1] + 1;
        }
        sent = kept;
        sentDeletions = keptDeletions;
    }

    private void release(Sent response) {
        openBytes -= response.bytes;
        memory.release(response.heapBytes());
    }

    boolean isEmpty() {
        return open.isEmpty();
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

    long sentDeletions() {
        return sentDeletions;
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
