package io.holdfast.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open producers and publishers of a client. If the JVM ends before the client is closed, they get a moment to send their records. They
 * stay open, because other shutdown hooks may use them. Thread-safe.
 */
final class OpenSenders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenSenders.class);
    private static final Duration EXIT_PATIENCE = Duration.ofSeconds(5);
    private static final int MANY = 100;

    private final Map<Object, Consumer<Duration>> flushes = new ConcurrentHashMap<>();
    private final Thread hook = new Thread(this::flush, "holdfast-exit");
    private int warnAbove = MANY;

    OpenSenders() {
        unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook));
    }

    synchronized void add(Object sender, Consumer<Duration> flush) {
        flushes.put(sender, flush);
        if (flushes.size() > warnAbove) {
            LOG.warn("close producers after use, or share one: this client has {} open ones", warnAbove);
            warnAbove *= 2;
        }
    }

    void remove(Object sender) {
        flushes.remove(sender);
    }

    private void flush() {
        long deadline = Timeouts.deadline(EXIT_PATIENCE);
        for (Consumer<Duration> flush : flushes.values()) {
            try {
                flush.accept(Timeouts.left(deadline));
            } catch (HoldfastException e) {
                LOG.warn("close the client before the JVM ends: records may be lost: {}", e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook));
    }

    private static void unlessExiting(Runnable change) {
        try {
            change.run();
        } catch (IllegalStateException exiting) {
            // A shutdown hook uses the client.
        }
    }
}
