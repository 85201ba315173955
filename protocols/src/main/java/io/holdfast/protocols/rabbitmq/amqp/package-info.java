/**
 * AMQP 0-9-1, as RabbitMQ speaks it. Methods become calls of the broker, and held messages become frames. Every rule of routing, queues and
 * permissions is the broker's.
 */
@NullMarked
package io.holdfast.protocols.rabbitmq.amqp;

import org.jspecify.annotations.NullMarked;
