package io.holdfast.node;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The thread on which a running node stops its parts and starts them again. Any thread. */
final class Restart implements AutoCloseable {
    private static final Duration INTERRUPT_EVERY = Duration.ofMillis(100);

    private final Consumer<String> onFatal;
    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    /** The stop and the start. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    Restart(Consumer<String> onFatal) {
        this.onFatal = onFatal;
    }

    /** Does nothing after {@link #close}. The work of an earlier call must be done. */
    synchronized void begin(Work work) {
        if (!closed) {
            thread = Thread.ofPlatform().name("restart").daemon().start(() -> run(work));
        }
    }

    private void run(Work work) {
        try {
            work.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (!closed) {
                onFatal.accept("the node cannot start again: " + e);
            }
        }
    }

    /** Returns when no restart runs. A start can wait for other nodes without a limit, so this call interrupts it. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        Thread running = thread;
        while (running != null && running.isAlive()) {
            running.interrupt(); // repeated, because a part that stops can clear it
            Uninterruptibles.joinUninterruptibly(running, INTERRUPT_EVERY);
        }
    }
}
