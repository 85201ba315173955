/** Publishes the messages of MQTT clients: converts them to records, and stores them in order. */
@NullMarked
package io.holdfast.protocols.mqtt.session.publish;

import org.jspecify.annotations.NullMarked;
