package io.holdfast.consensus.queue;

import io.holdfast.consensus.AwakeClock;
import io.holdfast.consensus.queue.state.QueueTable;
import java.util.function.LongSupplier;

/**
 * The clock for leases at a partition's leader; an {@link AwakeClock}. In each term it starts at the value of the replicated clock, even if
 * the replica has not yet been notified of its leadership. It does not continue from an earlier term of this replica, because that value
 * can be ahead of the clock that other leaders used since. Any thread.
 */
final class LeaderClock {
    private final QueuePartition partition;
    private final LongSupplier nanoTime;
    private final AwakeClock clock = new AwakeClock();
    private long startedTerm = -1;
    private long writtenMs;

    /** @param nanoTime like {@link System#nanoTime} */
    LeaderClock(QueuePartition partition, LongSupplier nanoTime) {
        this.partition = partition;
        this.nanoTime = nanoTime;
    }

    long nowMs() {
        start();
        synchronized (this) {
            return clock.now(nanoTime.getAsLong());
        }
    }

    void start() {
        long term = partition.term();
        synchronized (this) {
            if (startedTerm == term || !partition.leads()) {
                return;
            }
        }
        long replicated = partition.ask(QueueTable::clockMs);
        synchronized (this) {
            if (startedTerm != term) {
                startedTerm = term;
                clock.startAt(replicated, nanoTime.getAsLong());
                writtenMs = replicated;
            }
        }
    }

    /** Records that the Raft log contains this time. */
    synchronized void written(long ms) {
        writtenMs = Math.max(writtenMs, ms);
    }

    /** How far the replicated clock is behind this one. */
    long lagMs() {
        long now = nowMs();
        synchronized (this) {
            return now - writtenMs;
        }
    }
}
