package io.holdfast.protocols.mqtt.session.client;

import org.jspecify.annotations.Nullable;

/**
 * The options with which an MQTT client opens its session.
 *
 * @param clientId not empty
 * @param cleanStart ends a session that has this id, instead of resuming it
 * @param expirySeconds how long the session outlives the connection: from 0 to {@link #NEVER}
 * @param receiveMax how many deliveries the client takes before it acknowledges one: from 1 to 65,535
 * @param protocol for people, such as {@code MQTT 5}
 * @param repeatsRefused whether the client cannot learn of a refusal, and sends the message again on its next connection
 */
public record SessionRequest(
        String clientId,
        boolean cleanStart,
        long expirySeconds,
        @Nullable Will will,
        int receiveMax,
        String protocol,
        boolean repeatsRefused) {
    public static final long NEVER = 0xFFFF_FFFFL;
}
