/**
 * Translates MQTT 3.1, 3.1.1 and 5 into the calls of a session.
 *
 * <p>The gateway cuts whole packets before it decodes them, and so refuses a length before its bytes arrive. It checks what Netty's decoder
 * lets through: the place of a property, reserved options, and flags of the will. Answers keep the order of their packets.
 */
@NullMarked
package io.holdfast.protocols.mqtt.wire;

import org.jspecify.annotations.NullMarked;
