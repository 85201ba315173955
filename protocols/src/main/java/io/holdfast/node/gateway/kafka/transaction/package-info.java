/** Transactions: the calls of producers, and those of operators. */
@NullMarked
package io.holdfast.node.gateway.kafka.transaction;

import org.jspecify.annotations.NullMarked;
