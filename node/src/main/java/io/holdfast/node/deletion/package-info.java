/**
 * Answers "who still needs this record?" for everything that deletes records from a log. A deleter names its {@link
 * io.holdfast.node.deletion.Cause} and knows no holder. {@link io.holdfast.node.deletion.Holder} decides each pair.
 */
@NullMarked
package io.holdfast.node.deletion;

import org.jspecify.annotations.NullMarked;
