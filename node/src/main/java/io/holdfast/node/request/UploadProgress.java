package io.holdfast.node.request;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Judges the speed of one upload. Its time passes in ticks, and only while the node is ready to read. The caller locks. */
final class UploadProgress {
    private static final int TICKS_PER_SECOND = 4;
    static final Duration TICK = Duration.ofSeconds(1).dividedBy(TICKS_PER_SECOND);
    static final String TOO_SLOW = "a request arrives too slowly, and others need its memory";

    /** After its first second, a prompt upload keeps up 4 MiB/s. */
    private static final int PROMPT_BYTES_PER_TICK = (4 << 20) / TICKS_PER_SECOND;

    private static final int SILENT_SECONDS_MAX = 30;
    /** While memory is short, an upload needs 1 KiB/s. */
    private static final int PERIOD_SECONDS = 10;

    private static final int PERIOD_BYTES_MIN = 10 << 10;

    /** An upload crawls if one such part of it, a step, takes more than a second. */
    private static final int STEPS = 60;
    /** Without any bytes it has longer, because a fast client or the node can pause. */
    private static final int SILENT_STEP_SECONDS = 3;

    private long bytes;
    private long ticks;
    private long arrivalTick;
    private boolean isSlow;
    private long promptBytes;

    // Where the current step and period began.
    private long stepBytes;
    private long stepTick;
    private long periodBytes;
    private long periodTick;

    private int arrivalTicksOfStep;
    private boolean wasCrawling;

    /** @param size of the whole upload */
    void add(long arrived, long size) {
        if (arrived == 0) {
            return;
        }
        bytes += arrived;
        if (arrivalTick < ticks) {
            arrivalTick = ticks;
            arrivalTicksOfStep++;
        }
        if (!isSlow) {
            promptBytes = bytes;
        }
        if (bytes - stepBytes >= size / STEPS) {
            wasCrawling = isStepLate();
            stepBytes = bytes;
            stepTick = ticks;
            arrivalTicksOfStep = 0;
        }
        if (bytes - periodBytes >= PERIOD_BYTES_MIN) {
            periodBytes = bytes;
            periodTick = ticks;
        }
    }

    /**
     * Returns why the upload must end, or null.
     *
     * @param isShort whether other uploads lack memory
     */
    @Nullable
    String tick(boolean isShort) {
        ticks++;
        isSlow |= ticks > TICKS_PER_SECOND + bytes / PROMPT_BYTES_PER_TICK || isCrawling();
        if (isShort && hasPassed(PERIOD_SECONDS, periodTick)) {
            return TOO_SLOW;
        }
        return hasPassed(SILENT_SECONDS_MAX, arrivalTick)
                ? "no byte of an incomplete request has arrived for " + SILENT_SECONDS_MAX + " s"
                : null;
    }

    boolean isSlow() {
        return isSlow;
    }

    /** What had arrived before it was slow. */
    long promptBytes() {
        return promptBytes;
    }

    /** Whether all of it would take more than a minute at its latest speed. */
    boolean isCrawling() {
        return wasCrawling || isStepLate();
    }

    /** Whether it has just become slow, and it is not known yet whether it crawls. That takes one whole step. */
    boolean isUndecided(long size) {
        return isSlow && !isCrawling() && bytes - promptBytes <= 2 * size / STEPS;
    }

    private boolean isStepLate() {
        return hasPassed(arrivalTicksOfStep > 1 ? 1 : SILENT_STEP_SECONDS, stepTick);
    }

    private boolean hasPassed(long seconds, long sinceTick) {
        return ticks - sinceTick > seconds * TICKS_PER_SECOND;
    }
}
