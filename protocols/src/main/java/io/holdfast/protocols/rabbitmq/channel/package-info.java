/** The sessions and channels through which AMQP and STOMP publish and consume. */
@NullMarked
package io.holdfast.protocols.rabbitmq.channel;

import org.jspecify.annotations.NullMarked;
