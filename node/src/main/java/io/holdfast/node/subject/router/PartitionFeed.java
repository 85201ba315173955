package io.holdfast.node.subject.router;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the new records of one replica in their order, as soon as they are stable. It keeps only their offsets, and has no task while
 * there are none. Live messages are at most once: if it cannot keep up or cannot read, it skips records and counts them. Any thread.
 */
final class PartitionFeed {
    /** Records that have been readable for this time are skipped. */
    static final Duration BEHIND_MAX = Duration.ofSeconds(10);

    /** Beyond it, the oldest records are skipped. */
    static final int RANGES_MAX = 10_000;

    private final Source source;
    private final Counter skipped;
    private final Executor executor;
    private final LongSupplier nanos;
    /** Guarded by this object, like all that follows. */
    private final Deque<Range> ranges = new ArrayDeque<>();

    private boolean hasTask;
    /** The records below this offset were readable at {@link #goalNanos}. */
    private long goal;

    private long goalNanos;
    /** The ranges have no records below this offset that the task still has to deliver. */
    private long done;

    /** The log of the replica. */
    interface Source {
        long stableOffset();

        /** Runs {@code wake} when the offset is stable, or the replica is deleted. */
        void whenReadable(long offset, Runnable wake);

        /**
         * Delivers the first records of a range, and returns the offset after them.
         *
         * @throws Refusal if they cannot be read
         */
        long deliver(long from, long until);
    }

    private record Range(long from, long until) {}

    PartitionFeed(Source source, Counter skipped, Executor executor, LongSupplier nanos) {
        this.source = source;
        this.skipped = skipped;
        this.executor = executor;
        this.nanos = nanos;
    }

    /** Called in the order of the offsets. */
    void add(long from, long until) {
        synchronized (this) {
            Range last = ranges.peekLast();
            ranges.add(new Range(last != null && last.until == from ? ranges.removeLast().from : from, until));
            if (ranges.size() > RANGES_MAX) {
                skipTo(ranges.element().until);
            }
            if (hasTask) {
                return;
            }
            hasTask = true;
        }
        executor.execute(this::run);
    }

    /** One read, so that other requests get the thread in between. */
    private void run() {
        long stable = source.stableOffset();
        Range next = next(stable);
        if (next == null) {
            return;
        }
        if (next.from >= stable) {
            source.whenReadable(next.from, () -> executor.execute(this::run));
            return;
        }
        long until = Math.min(next.until, stable);
        long reached = next.from;
        try {
            reached = source.deliver(next.from, until);
        } catch (Refusal unreadable) {
            // Trimmed, damaged or deleted. The records are counted below.
        } finally {
            passed(next.from, reached, until);
            executor.execute(this::run);
        }
    }

    /** Null if nothing is left; the task has then ended. */
    private synchronized @Nullable Range next(long stable) {
        long now = nanos.getAsLong();
        Range first = first();
        if (first != null && first.from < goal && now - goalNanos >= BEHIND_MAX.toNanos()) {
            skipTo(goal);
            first = first();
        }
        if (first == null) {
            hasTask = false;
            goal = 0;
        } else if (first.from >= goal) {
            goal = stable;
            goalNanos = now;
        }
        return first;
    }

    private synchronized void passed(long from, long reached, long until) {
        if (reached > from) {
            done = Math.max(done, reached);
        } else {
            skipTo(until);
        }
    }

    /** The rest of the first range that has one. */
    private @Nullable Range first() {
        while (!ranges.isEmpty() && ranges.element().until <= done) {
            ranges.remove();
        }
        Range first = ranges.peek();
        return first == null ? null : new Range(Math.max(done, first.from), first.until);
    }

    private void skipTo(long offset) {
        for (Range first = first(); first != null && first.from < offset; first = first()) {
            done = Math.min(first.until, offset);
            skipped.inc(done - first.from);
        }
    }
}
