package io.holdfast.protocols.mqtt.session.client;

/**
 * The message that the cluster publishes for an MQTT client whose connection has failed. The time of the record is that of the publication.
 *
 * @param delaySeconds the will is dropped if the client resumes its session in this time. It is published earlier if the session ends
 */
public record Will(Publication publication, long delaySeconds) {}
