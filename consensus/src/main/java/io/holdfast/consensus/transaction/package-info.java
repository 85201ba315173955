/** The transactions in which a partition takes part: which of its records are not committed yet, and which transactions have ended. */
@NullMarked
package io.holdfast.consensus.transaction;

import org.jspecify.annotations.NullMarked;
