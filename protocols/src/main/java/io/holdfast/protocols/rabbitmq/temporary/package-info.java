/** Queues whose messages are in the memory of one node, and the way to them from other nodes. */
@NullMarked
package io.holdfast.protocols.rabbitmq.temporary;

import org.jspecify.annotations.NullMarked;
