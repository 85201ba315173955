/** The names that AMQP 0-9-1 and the management API of RabbitMQ share. */
@NullMarked
package io.holdfast.protocols.rabbitmq;

import org.jspecify.annotations.NullMarked;
