/** The replicated state of queue groups: what each has done with a partition's records. */
@NullMarked
package io.holdfast.consensus.queue.state;

import org.jspecify.annotations.NullMarked;
