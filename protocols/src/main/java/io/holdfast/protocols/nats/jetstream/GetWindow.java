package io.holdfast.protocols.nats.jetstream;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs the gets of one connection one at a time, unless the last message was small. So the node reads the next large message only when
 * the socket has taken the one before. On the event loop.
 */
final class GetWindow {
    private static final int SMALL_BYTES = 32 << 10;
    private static final int SMALL_GETS_MAX = 16;

    private final Executor loop;
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int running;
    private volatile int runningMax = 1;

    GetWindow(Executor loop) {
        this.loop = loop;
    }

    CompletableFuture<?> run(Supplier<CompletableFuture<?>> get) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waiting.add(turn);
        startWaiting();
        return turn.thenCompose(ok -> get.get())
                .whenCompleteAsync(
                        (ok, failure) -> {
                            running--;
                            startWaiting();
                        },
                        loop);
    }

    /** Any thread. */
    void found(long bytes) {
        runningMax = bytes <= SMALL_BYTES ? SMALL_GETS_MAX : 1;
    }

    /** Drops the gets that have not begun. */
    void close() {
        running += waiting.size();
        waiting.forEach(turn -> turn.cancel(false));
        waiting.clear();
    }

    private void startWaiting() {
        while (running < runningMax && !waiting.isEmpty()) {
            running++;
            waiting.remove().complete(null);
        }
    }
}
