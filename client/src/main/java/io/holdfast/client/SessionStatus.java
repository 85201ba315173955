package io.holdfast.client;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The session of an MQTT client.
 *
 * @param user the only user who can resume or replace the session; empty if the client had no login
 * @param protocol such as {@code MQTT 5}
 * @param node has the connection; 0 if the client is not connected
 * @param clientAddress of the last connection
 * @param disconnectTime null while the client is connected
 * @param expiry how long the session outlives its connection; null if it stays until it is deleted
 * @param subscriptions -1 if only the client's node knows them, and it did not answer
 */
public record SessionStatus(
        String clientId,
        String user,
        String protocol,
        int node,
        String clientAddress,
        Instant connectTime,
        @Nullable Instant disconnectTime,
        @Nullable Duration expiry,
        int subscriptions,
        @Nullable Will will) {

    /** What the cluster publishes if the connection ends without notice, and the client does not return within the delay. */
    public record Will(String subject, Duration delay, int qos, boolean retain) {}

    public boolean isConnected() {
        return node != 0;
    }
}
