package io.holdfast.node.request;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Judges the speed of one upload. Its time passes in ticks, and only while the node is ready to read. The caller locks. */
final class UploadProgress {
    private static final int TICKS_PER_SECOND = 4;
    static final Duration TICK = Duration.ofSeconds(1).dividedBy(TICKS_PER_SECOND);

    /** After its first second, a prompt upload keeps up 4 MiB/s. */
    private static final int PROMPT_BYTES_PER_TICK = (4 << 20) / TICKS_PER_SECOND;

    private static final int SILENT_SECONDS_MAX = 30;
    /** While memory is short. */
    private static final int BYTES_PER_SECOND_MIN = 1 << 10;
    /** An upload for which prompt ones wait must be fast enough to finish in this time. */
    private static final int AWAITED_SECONDS_MAX = 60;

    private final Period shortPeriod = new Period(2);
    private final Period longPeriod = new Period(10);
    private long bytes;
    private long ticks;
    private long lastArrivalTick;
    private boolean isSlow;

    /** Measures the speed in consecutive periods of one length. */
    private final class Period {
        private final int seconds;
        private long bytesAtStart;
        private long previousBytes = Long.MAX_VALUE;

        Period(int seconds) {
            this.seconds = seconds;
        }

        void tick() {
            if (ticks % ((long) seconds * TICKS_PER_SECOND) == 0) {
                previousBytes = bytes - bytesAtStart;
                bytesAtStart = bytes;
            }
        }

        boolean isSlowerThan(long bytesPerSecond) {
            return isSilentFor(seconds) || Math.max(previousBytes, bytes - bytesAtStart) < bytesPerSecond * seconds;
        }
    }

    void add(long arrived) {
        if (arrived > 0) {
            bytes += arrived;
            lastArrivalTick = ticks;
        }
    }

    boolean isSlow() {
        return isSlow;
    }

    /**
     * Returns why the upload must end, or null.
     *
     * @param isShort whether other uploads lack memory
     * @param awaitedBytes its size if prompt uploads wait for its turn; otherwise 0
     */
    @Nullable
    String tick(boolean isShort, long awaitedBytes) {
        ticks++;
        shortPeriod.tick();
        longPeriod.tick();
        boolean holdsUpOthers =
                isSlow && awaitedBytes > 0 && shortPeriod.isSlowerThan(awaitedBytes / AWAITED_SECONDS_MAX);
        isSlow |= ticks > TICKS_PER_SECOND + bytes / PROMPT_BYTES_PER_TICK;
        if (holdsUpOthers || (isShort && longPeriod.isSlowerThan(BYTES_PER_SECOND_MIN))) {
            return "a request arrives too slowly, and others need its memory";
        }
        return isSilentFor(SILENT_SECONDS_MAX)
                ? "no byte of an incomplete request has arrived for " + SILENT_SECONDS_MAX + " s"
                : null;
    }

    private boolean isSilentFor(long seconds) {
        return ticks - lastArrivalTick > seconds * TICKS_PER_SECOND;
    }
}
