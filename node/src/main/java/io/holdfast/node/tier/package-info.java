/**
 * Moves the older records of partitions to the cluster's store, and deletes objects that are garbage. {@code io.holdfast.consensus.tier}
 * has the list of the objects, and reads them. Backups reach their buckets through {@link io.holdfast.node.tier.Bucket} too.
 */
@NullMarked
package io.holdfast.node.tier;

import org.jspecify.annotations.NullMarked;
