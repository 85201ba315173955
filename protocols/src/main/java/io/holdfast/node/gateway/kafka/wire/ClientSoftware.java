package io.holdfast.node.gateway.kafka.wire;

/**
 * The software that a Kafka client reports. Clients differ in the answers from which they recover.
 *
 * @param name from ApiVersions 3 or later; empty if the client has not sent it
 */
public record ClientSoftware(String name, String clientId) {
    public boolean isNamed() {
        return !name.isEmpty();
    }

    public boolean isJava() {
        return name.equals("apache-kafka-java");
    }

    /** Kafka Streams names its clients after its threads. */
    public boolean isStreams() {
        return isJava() && clientId.contains("-StreamThread-");
    }
}
