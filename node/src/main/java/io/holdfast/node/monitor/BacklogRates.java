package io.holdfast.node.monitor;

import io.holdfast.v1.GroupBacklog;

/**
 * Records per second that have entered and left a backlog between two measurements; NaN if that is unknown.
 *
 * @param end of the log at the last measurement, at the time {@code nanos}. Both are 0 in a sum
 */
record BacklogRates(long end, long nanos, int partitions, double produced, double finished, double stalledSeconds) {
    static BacklogRates unknown(long end, long nanos) {
        return new BacklogRates(end, nanos, 1, Double.NaN, Double.NaN, 0);
    }

    /** The backlog has changed from {@code before} to {@code now} records, while {@code arrived} were added to it. */
    BacklogRates next(long newEnd, long nowNanos, long arrived, long before, long now) {
        long left = Math.max(0, before + arrived - now);
        double seconds = Math.max(0.001, (nowNanos - nanos) / 1e9);
        return new BacklogRates(
                newEnd,
                nowNanos,
                1,
                arrived / seconds,
                left / seconds,
                before > 0 && left == 0 ? stalledSeconds + seconds : 0);
    }

    BacklogRates plus(BacklogRates other) {
        return new BacklogRates(
                0,
                0,
                partitions + other.partitions,
                produced + other.produced,
                finished + other.finished,
                Math.max(stalledSeconds, other.stalledSeconds));
    }

    void addTo(GroupBacklog.Builder backlog) {
        backlog.setPartitions(partitions).setStalledSeconds((int) stalledSeconds);
        if (!Double.isNaN(produced)) {
            backlog.setProducedPerSecond(produced).setFinishedPerSecond(finished);
        }
    }
}
