package io.holdfast.protocols.mqtt.session.client;

/** The kinds of acknowledgement that an MQTT client sends for a delivery. */
public enum DeliveryAck {
    /** PUBACK: the client has got or refused a message of QoS 1. */
    ACKNOWLEDGED,
    /** PUBREC: the client has got a message of QoS 2, and waits for {@link SessionListener#release}. */
    RECEIVED,
    /** PUBREC with an error: the client has refused a message of QoS 2. */
    REFUSED,
    /** PUBCOMP: the client has got {@link SessionListener#release}. */
    COMPLETED
}
