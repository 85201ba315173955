/** Finds the queues that get a message. */
@NullMarked
package io.holdfast.protocols.queues.exchange.route;

import org.jspecify.annotations.NullMarked;
