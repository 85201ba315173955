package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The open producers, readers and consumers of a client, which are closed with it. Thread-safe. */
final class OpenParts {
    private final List<Part> parts = new ArrayList<>();
    private boolean closed;

    private record Part(BooleanSupplier isClosed, Consumer<Duration> close) {}

    /**
     * @param close gets the time that the client has left
     * @throws HoldfastException if the client is closed. It then closes the part, too
     */
    void add(BooleanSupplier isClosed, Consumer<Duration> close) {
        synchronized (this) {
            if (!closed) {
                parts.removeIf(part -> part.isClosed.getAsBoolean());
                parts.add(new Part(isClosed, close));
                return;
            }
        }
        close.accept(Timeouts.FOR_EVER);
        throw closed();
    }

    static HoldfastException closed() {
        return HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "use another client: this one is closed");
    }

    /** Closes all parts at the same time. */
    void close(Duration timeout) {
        List<Part> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(parts);
            parts.clear();
        }
        CompletableFuture.allOf(open.stream()
                        .map(part -> {
                            CompletableFuture<Void> done = new CompletableFuture<>();
                            Thread thread = new Thread(
                                    () -> {
                                        try {
                                            part.close.accept(timeout);
                                        } finally {
                                            done.complete(null);
                                        }
                                    },
                                    "holdfast-close");
                            thread.setDaemon(true);
                            thread.start();
                            return done;
                        })
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
