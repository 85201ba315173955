/** The memory budget of a node, on which requests, responses and caches draw. */
@NullMarked
package io.holdfast.consensus.memory;

import org.jspecify.annotations.NullMarked;
