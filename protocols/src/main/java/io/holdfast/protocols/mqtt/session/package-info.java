/** MQTT sessions, which can outlive their connections. */
@NullMarked
package io.holdfast.protocols.mqtt.session;

import org.jspecify.annotations.NullMarked;
