/** The Raft logs of partitions on Ratis, in one journal with one flush for all. */
@NullMarked
package io.holdfast.consensus.ratis.journal;

import org.jspecify.annotations.NullMarked;
