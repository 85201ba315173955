package io.holdfast.protocols.mqtt.session.client;

/** What a client says about a delivery. */
public enum DeliveryAck {
    /** It has got or refused a delivery at least once. */
    ACKNOWLEDGED,
    /** It has got a delivery exactly once, and waits for {@link SessionListener#release}. */
    RECEIVED,
    /** It has refused a delivery exactly once. */
    REFUSED,
    /** It has got {@link SessionListener#release}. */
    COMPLETED
}
