/** Takes messages to the clients of sessions: live, from logs, from the queue groups of shared subscriptions, and retained ones. */
@NullMarked
package io.holdfast.protocols.mqtt.session.delivery;

import org.jspecify.annotations.NullMarked;
