package io.holdfast.client;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one kind of failure, which can hit each record, at most every 10 s. Thread-safe. */
final class Warning {
    private static final Logger LOG = LoggerFactory.getLogger(Warning.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String what;
    private long dueNanos = System.nanoTime();
    private long leftOut;

    Warning(String what) {
        this.what = what;
    }

    /** Has no effect without a failure. Only a failure of users' code gets its stack trace. */
    void log(@Nullable Throwable failure) {
        if (failure == null) {
            return;
        }
        String others;
        synchronized (this) {
            if (System.nanoTime() - dueNanos < 0) {
                leftOut++;
                return;
            }
            dueNanos = System.nanoTime() + PAUSE_NANOS;
            others = leftOut == 0 ? "" : " (and " + leftOut + " times since the last warning)";
            leftOut = 0;
        }
        if (failure instanceof HoldfastException) {
            LOG.warn("{}{}: {}", what, others, failure.getMessage());
        } else {
            LOG.warn("{}{}", what, others, failure);
        }
    }
}
