/** Translates MQTT 3.1, 3.1.1 and 5 into the calls of a session. */
@NullMarked
package io.holdfast.protocols.mqtt.wire;

import org.jspecify.annotations.NullMarked;
