/** The values that an MQTT session and its connection exchange. */
@NullMarked
package io.holdfast.protocols.mqtt.session.client;

import org.jspecify.annotations.NullMarked;
