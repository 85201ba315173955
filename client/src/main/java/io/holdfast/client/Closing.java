package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Closes an object once. Other callers wait until it is closed. Users' code on a thread of the client, such as a callback or a handler,
 * does not wait, because closing may have to wait for that code. Thread-safe.
 */
final class Closing {
    private final Callbacks callbacks;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    Closing(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    void close(Runnable work) {
        boolean first = begun.compareAndSet(false, true);
        if (callbacks.isUserCode()) {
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

    /** A thread often closes its objects because it was interrupted. That interrupt must not drop their records. */
    private void run(Runnable work) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            done.complete(null);
        }
    }

    void whenDone(Runnable action) {
        done.thenRun(action);
    }

    boolean isDone() {
        return done.isDone();
    }
}
