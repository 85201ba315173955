/** What one connection does with exchanges and declared queues, for all protocols. */
@NullMarked
package io.holdfast.node.broker;

import org.jspecify.annotations.NullMarked;
