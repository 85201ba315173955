package io.holdfast.client;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to a node.
 *
 * @param receivedBytes from the client
 * @param held messages that its consumers have got and not settled; null if that is unknown
 * @param stalledFor the longest time of its consumers, or for which the client has not read; null if nothing waits for it
 */
public record ConnectionSummary(
        ConnectedClient client,
        Instant connectTime,
        boolean encrypted,
        Count receivedBytes,
        Count sentBytes,
        Count published,
        Count delivered,
        int consumers,
        int subscriptions,
        @Nullable Long held,
        @Nullable Duration stalledFor) {
    /** A count since the start, and its rate in the last 5 seconds. */
    public record Count(long total, double perSecond) {}
}
