/** Runs tasks in order, and without a change of threads where they cannot block. */
@NullMarked
package io.holdfast.node.task;

import org.jspecify.annotations.NullMarked;
