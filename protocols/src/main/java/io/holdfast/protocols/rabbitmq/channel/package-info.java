/** What one connection does with exchanges and declared queues, for all protocols. */
@NullMarked
package io.holdfast.protocols.rabbitmq.channel;

import org.jspecify.annotations.NullMarked;
