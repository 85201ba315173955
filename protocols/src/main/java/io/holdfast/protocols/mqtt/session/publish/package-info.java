/** What the client of a session publishes: its messages, their form as records, and their way into the log. */
@NullMarked
package io.holdfast.protocols.mqtt.session.publish;

import org.jspecify.annotations.NullMarked;
