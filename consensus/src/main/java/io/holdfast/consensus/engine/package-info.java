/**
 * Runs the Raft groups of partitions in one loop, or a few. A loop has one journal, one flush and one message per other node for all its
 * groups.
 *
 * <p>One group must not hold up the others. So a leader steps down if its entries wait long for replicas that are not open, and a failed
 * copy does not delay the next checkpoint. A replica that takes no checkpoint gets no further entries at a limit. Before that, its leader
 * stops delaying the checkpoint for a follower's copy. A failed write stops the process, instead of one replica after the other.
 *
 * <p>A message names only its group, so the receiver can have another number of loops. Each connection carries the leaderships of all
 * loops, except those of a stalled one, whose groups then elect other leaders.
 */
@NullMarked
package io.holdfast.consensus.engine;

import org.jspecify.annotations.NullMarked;
