/**
 * Checkers of histories. They depend on the format of histories and on the guarantees, and not on Holdfast.
 *
 * <p>To check the checkers, put a fault into the product, and run a scenario with {@code --minutes 0.4 --seed 21}. The scenario power finds
 * an acknowledgement before the flush, and health a settlement whose lease is not checked. The scenario kill finds a checkpoint that lacks
 * an entry or the producers, and a repeated batch that is not recognized. The scenario partition finds a relay that begins at the end of
 * the log. It does not find linearizable reads that ask no majority, because a leader that is cut off steps down too soon;
 * {@code ReadBarrierTest} checks that rule.
 */
@NullMarked
package io.holdfast.chaos.check;

import org.jspecify.annotations.NullMarked;
