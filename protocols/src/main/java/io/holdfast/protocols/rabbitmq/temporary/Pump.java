package io.holdfast.protocols.rabbitmq.temporary;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a step after each call, on one of the calling threads. Steps neither overlap nor nest, and no caller waits for another. So a step
 * needs no lock for its own state, and can call code that calls back.
 */
final class Pump implements Runnable {
    private final Runnable step;
    private final AtomicInteger calls = new AtomicInteger();

    /** @param step must not throw */
    Pump(Runnable step) {
        this.step = step;
    }

    @Override
    public void run() {
        if (calls.getAndIncrement() > 0) {
            return;
        }
        int seen = 1;
        while (seen > 0) {
            step.run();
            seen = calls.addAndGet(-seen);
        }
    }
}
