package io.holdfast.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of a subscription with a handler, one at a time, on a thread of its own. Thread-safe. */
public final class Responder implements AutoCloseable {
    /** The live group of responders that do not name another. */
    public static final String DEFAULT_GROUP = "responders";

    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);
    static final Duration CLOSE_PATIENCE = Duration.ofSeconds(30);

    private final Subscription requests;
    private final Handler handler;
    private final BiFunction<ReceivedMessage, byte[], CompletableFuture<?>> replies;
    private final Closing closing;
    private final Thread thread;
    private volatile @Nullable HoldfastException failure;

    /** Computes replies. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns the value of the reply, or null to send none. An exception is logged, and the request gets no reply. The result for a
         * message without {@link ReceivedMessage#replyTo} is ignored.
         */
        byte @Nullable [] handle(ReceivedMessage request) throws Exception;
    }

    Responder(
            Subscription requests,
            Handler handler,
            BiFunction<ReceivedMessage, byte[], CompletableFuture<?>> replies,
            Callbacks callbacks) {
        this.requests = requests;
        this.handler = handler;
        this.replies = replies;
        closing = new Closing(callbacks);
        thread = callbacks.thread("holdfast-responder", this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            requests.forEach(this::answer);
        } catch (HoldfastException e) {
            failure = e;
            LOG.error("a responder has stopped: {}", e.getMessage());
        } finally {
            requests.close(); // else this member of the group would still get its share of the requests
        }
    }

    private void answer(ReceivedMessage request) {
        try {
            byte[] reply = handler.handle(request);
            Thread.interrupted(); // a handler may leave the flag set, which would end the subscription
            if (reply != null && request.replyTo() != null) {
                replies.apply(request, reply).exceptionally(refusal -> {
                    LOG.warn("the reply to a request to {} failed: {}", request.subject(), refusal.getMessage());
                    return null;
                });
            }
        } catch (Exception | AssertionError e) {
            Thread.interrupted();
            LOG.warn("a request to {} gets no reply", request.subject(), e);
        }
    }

    /** Why the responder has stopped by itself, for example because a permission was revoked. Null if it has not. */
    public @Nullable HoldfastException failure() {
        return failure;
    }

    boolean isClosed() {
        return closing.isDone();
    }

    /** Takes no more requests. A handler that is running has 30 s to return. If a handler calls this method, it returns at once. */
    @Override
    public void close() {
        close(CLOSE_PATIENCE);
    }

    /** The same as {@link #close()}, but a handler has this time. */
    public void close(Duration timeout) {
        requests.close();
        closing.close(() -> {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, Timeouts.limited(timeout).toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
