package io.holdfast.node.gateway;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Sends a client frames that it has not asked for, within the memory for responses. Any thread. */
public final class PushedFrames {
    /** A client that takes no frame for so long loses its connection. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final int WAITING_BYTES_MAX = 1 << 20;

    private final CommandConnection connection;
    private final AtomicLong waitingBytes = new AtomicLong();

    public PushedFrames(CommandConnection connection) {
        this.connection = connection;
    }

    /** Sends when the client has read the earlier deliveries. The caller counts the frame's memory until then, or asks {@link #hasRoom} first. */
    public CompletableFuture<Void> push(ByteString frame) {
        waitingBytes.addAndGet(frame.size());
        Future<?> eviction = connection.schedule(WAIT_MAX, connection.output()::evict);
        CompletableFuture<ByteString> encoded = CompletableFuture.completedFuture(frame);
        return encoded.thenComposeAsync(
                        ok -> connection.deliverResult(
                                context -> encoded, ByteString::size, connection.output()::delivery),
                        connection.loop())
                .whenComplete((ok, failure) -> {
                    eviction.cancel(false);
                    waitingBytes.addAndGet(-frame.size());
                });
    }

    public boolean hasRoom() {
        return waitingBytes.get() < WAITING_BYTES_MAX;
    }
}
