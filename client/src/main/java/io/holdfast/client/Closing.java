package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Closes an object once. Other callers wait until it is closed. Thread-safe. */
final class Closing {
    private final BooleanSupplier waitsForCaller;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** For an object that closes without waiting for users' code. */
    Closing() {
        this(() -> false);
    }

    /** @param waitsForCaller whether closing may have to wait for the current thread. Another thread then closes the object */
    Closing(BooleanSupplier waitsForCaller) {
        this.waitsForCaller = waitsForCaller;
    }

    void close(Runnable work) {
        boolean first = begun.compareAndSet(false, true);
        if (waitsForCaller.getAsBoolean()) {
            if (first) {
                Thread thread = new Thread(() -> run(work), "holdfast-close");
                thread.setDaemon(true);
                thread.start();
            }
        } else if (first) {
            run(work);
        } else {
            done.join();
        }
    }

    private void run(Runnable work) {
        try {
            despiteInterrupt(work);
        } finally {
            done.complete(null);
        }
    }

    /** A thread often closes its objects because it was interrupted. That interrupt must not drop their records. */
    static void despiteInterrupt(Runnable work) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void whenDone(Runnable action) {
        done.thenRun(action);
    }

    boolean isDone() {
        return done.isDone();
    }
}
