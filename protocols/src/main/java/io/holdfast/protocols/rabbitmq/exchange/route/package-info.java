/** Finds the queues that get a message. */
@NullMarked
package io.holdfast.protocols.rabbitmq.exchange.route;

import org.jspecify.annotations.NullMarked;
