package io.holdfast.node.health;

import static io.holdfast.node.metadata.ClusterDisks.SLOW_MS;

import io.holdfast.internal.v1.DiskReport;
import io.holdfast.node.metadata.ClusterDisks;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the disk of this node is sick: slow for some seconds, while much faster replicas could take over. So disks that are all
 * slow cause no election. One thread.
 */
final class DiskVerdict {
    /** A shorter hiccup costs less than elections. */
    static final long SICK_AFTER_MS = 3_000;
    /** Keeps a disk that comes and goes from causing elections all the time. */
    static final long WELL_AFTER_MS = 10_000;

    static final long HUNG_MS = 3_000;

    private long fastAtMs;
    private long comparableAtMs;
    private long sickUntilMs;
    /** The disk that was last slow. */
    private @Nullable Path culprit;

    /**
     * The slowest disk of a node at one moment.
     *
     * @param lastMs how long the last flush took
     * @param waitingMs how long a flush has waited so far; 0 if none waits
     */
    record Delay(Path disk, long lastMs, long waitingMs) {
        long ms() {
            return Math.max(lastMs, waitingMs);
        }
    }

    /**
     * Call it several times per second.
     *
     * @param nowMs from 0 on, without the pauses of this process
     * @param isOutpaced see {@link ClusterDisks#isOutpaced}
     */
    DiskReport next(long nowMs, Delay own, boolean isOutpaced) {
        boolean isSlow = own.ms() >= SLOW_MS;
        if (isSlow) {
            culprit = own.disk;
        } else {
            fastAtMs = nowMs;
        }
        if (!isSlow || !isOutpaced) {
            comparableAtMs = nowMs;
        } else if (nowMs - comparableAtMs >= SICK_AFTER_MS || nowMs < sickUntilMs) {
            sickUntilMs = nowMs + WELL_AFTER_MS;
        }
        boolean isSick = nowMs < sickUntilMs;
        DiskReport.Builder report = DiskReport.newBuilder()
                .setDelayMs(own.ms())
                .setIsSick(isSick)
                .setIsHung(isSick && own.waitingMs >= HUNG_MS);
        if (isSick || nowMs - fastAtMs >= SICK_AFTER_MS) {
            report.setTrouble("the disk of " + culprit + " " + symptom(own));
        }
        return report.build();
    }

    private static String symptom(Delay own) {
        if (own.waitingMs >= HUNG_MS) {
            return "hangs: a flush has not returned for " + own.waitingMs / 1000 + " s";
        }
        return own.ms() >= SLOW_MS
                ? "is slow: a flush takes " + own.ms() + " ms"
                : "was slow, and must now work for " + WELL_AFTER_MS / 1000 + " s";
    }
}
