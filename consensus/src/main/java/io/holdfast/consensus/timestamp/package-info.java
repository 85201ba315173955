/** The index of the timestamps that producers gave to the records of a partition. */
@NullMarked
package io.holdfast.consensus.timestamp;

import org.jspecify.annotations.NullMarked;
