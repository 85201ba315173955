package io.holdfast.node.connection;

import io.holdfast.v1.CountAndRate;
import java.util.concurrent.atomic.AtomicLong;

/** A count, and its rate between the last two samples. Any thread may add and read; one thread at a time samples. */
public final class SampledCount {
    private final AtomicLong total = new AtomicLong();
    private volatile long sampled;
    private volatile float perSecond;

    public void add(long more) {
        total.addAndGet(more);
    }

    long total() {
        return total.get();
    }

    boolean hasGrown() {
        return total.get() != sampled;
    }

    /** @return the increase since the sample before */
    long sample(double seconds) {
        long increase = total.get() - sampled;
        sampled += increase;
        perSecond = (float) (increase / seconds);
        return increase;
    }

    CountAndRate status() {
        return CountAndRate.newBuilder()
                .setTotal(total.get())
                .setPerSecond(perSecond)
                .build();
    }
}
