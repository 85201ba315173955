/** Finds the queues that get a message. */
@NullMarked
package io.holdfast.node.exchange.route;

import org.jspecify.annotations.NullMarked;
