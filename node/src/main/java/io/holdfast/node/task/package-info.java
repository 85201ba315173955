/** Runs tasks in order. */
@NullMarked
package io.holdfast.node.task;

import org.jspecify.annotations.NullMarked;
