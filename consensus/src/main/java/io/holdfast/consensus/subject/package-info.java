/** Finds the records of a partition by their subjects: with this node's index where that is cheaper, and otherwise by a scan. */
@NullMarked
package io.holdfast.consensus.subject;

import org.jspecify.annotations.NullMarked;
