/** Runs the Raft groups of partitions in one loop, or a few. A loop has one journal, one flush and one message per other node for all its groups. */
@NullMarked
package io.holdfast.consensus.engine;

import org.jspecify.annotations.NullMarked;
