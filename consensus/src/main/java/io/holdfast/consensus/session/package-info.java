/** The MQTT sessions in a shard: who has each, what it keeps, and the outbox that publishes messages and wills exactly once. */
@NullMarked
package io.holdfast.consensus.session;

import org.jspecify.annotations.NullMarked;
