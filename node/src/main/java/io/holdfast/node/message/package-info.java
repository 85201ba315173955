/** The messages of exchanges and declared queues, and what both kinds of queue offer. */
@NullMarked
package io.holdfast.node.message;

import org.jspecify.annotations.NullMarked;
