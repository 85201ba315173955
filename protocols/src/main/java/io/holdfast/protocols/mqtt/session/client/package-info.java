/** What a session and its client tell each other. */
@NullMarked
package io.holdfast.protocols.mqtt.session.client;

import org.jspecify.annotations.NullMarked;
