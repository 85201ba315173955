/** AMQP and STOMP queues whose messages are in the memory of one node, and their use from other nodes. */
@NullMarked
package io.holdfast.protocols.rabbitmq.temporary;

import org.jspecify.annotations.NullMarked;
