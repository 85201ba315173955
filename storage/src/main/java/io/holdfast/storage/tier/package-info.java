/** The objects that hold the older records of partitions, and the stores that hold the objects. */
@NullMarked
package io.holdfast.storage.tier;

import org.jspecify.annotations.NullMarked;
