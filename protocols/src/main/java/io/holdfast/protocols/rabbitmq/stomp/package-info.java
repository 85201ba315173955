/** STOMP 1.0 to 1.2, with the destinations and headers of RabbitMQ. See docs/stomp.md. */
@NullMarked
package io.holdfast.protocols.rabbitmq.stomp;

import org.jspecify.annotations.NullMarked;
