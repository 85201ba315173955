/** STOMP 1.0 to 1.2, with the destinations and headers of RabbitMQ. See docs/protocols/stomp.md. */
@NullMarked
package io.holdfast.protocols.rabbitmq.stomp;

import org.jspecify.annotations.NullMarked;
