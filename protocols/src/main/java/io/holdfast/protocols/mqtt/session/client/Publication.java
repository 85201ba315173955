package io.holdfast.protocols.mqtt.session.client;

import io.holdfast.node.subject.live.LiveMessage;

/**
 * A message as an MQTT client publishes it.
 *
 * @param message its headers have the properties
 * @param retain it becomes the retained message of its subject; with an empty value, it deletes that message
 */
public record Publication(LiveMessage message, Qos qos, boolean retain) {}
