package io.holdfast.protocols.nats.jetstream;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.RecordHeader;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a client wants from one consumer, and where the messages go. Times are those of {@link System#nanoTime}. On the event loop. */
interface Demand {
    int MESSAGES_MAX = 2_000;
    long BYTES_MAX = 1 << 20;
    long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Of one take. */
    record Limits(int messages, long bytes, long waitNanos) {}

    /** Begins a take; null if the client wants nothing now. */
    @Nullable
    Limits begin(ConsumerDeclaration consumer, long nowNanos);

    /** Returns whether the client has got the message. */
    boolean offer(LiveMessage message, long nowNanos);

    /** @param isDrained whether the consumer has no further message now */
    default void end(boolean isDrained, long nowNanos) {}

    /**
     * Sends the heartbeats that are due, and forgets what the client no longer waits for.
     *
     * @param heartbeat its headers; null to send none, so that the client notices that the consumer does not work
     * @return the time until the next heartbeat
     */
    long tick(ConsumerDeclaration consumer, RecordHeader @Nullable [] heartbeat, long nowNanos);

    boolean isOver();

    /** @param status for the client; null for none */
    default void close(@Nullable String status) {}
}
