/** Which records of a partition must still reach the queues that are bound to their subjects. */
@NullMarked
package io.holdfast.consensus.relay;

import org.jspecify.annotations.NullMarked;
