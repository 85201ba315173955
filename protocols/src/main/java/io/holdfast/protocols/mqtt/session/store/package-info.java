/** This node's side of the shards of sessions: the sessions that its connections own, the shards that it leads, and the API for operators. */
@NullMarked
package io.holdfast.protocols.mqtt.session.store;

import org.jspecify.annotations.NullMarked;
