/** What a connection does with a session that can outlive it, for all protocols. */
@NullMarked
package io.holdfast.protocols.mqtt.session;

import org.jspecify.annotations.NullMarked;
