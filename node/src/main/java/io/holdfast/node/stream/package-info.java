/** The API of streams, and the work of their leaders. {@link io.holdfast.consensus.stream} has their replicated state. */
@NullMarked
package io.holdfast.node.stream;

import org.jspecify.annotations.NullMarked;
