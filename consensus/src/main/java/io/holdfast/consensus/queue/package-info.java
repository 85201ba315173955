/** Queue groups: how the leader of a partition hands out its records. The replicated state is in {@code state}. */
@NullMarked
package io.holdfast.consensus.queue;

import org.jspecify.annotations.NullMarked;
