/** Deletes records by age and size, or when queue groups and consumer groups have finished them. */
@NullMarked
package io.holdfast.node.retention;

import org.jspecify.annotations.NullMarked;
