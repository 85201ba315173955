package io.holdfast.protocols.rabbitmq;

/** The version of RabbitMQ that a node reports. Clients choose their features by it. */
public final class RabbitMqVersion {
    public static final String REPORTED = "3.13.0";

    private RabbitMqVersion() {}
}
