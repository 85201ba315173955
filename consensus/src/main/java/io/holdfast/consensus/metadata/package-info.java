/**
 * The metadata group: nodes, topics, assignments, producer ids.
 *
 * <p>Topics and queue groups have ids that are never used again, because a topic can be deleted and created under the same name. Leases,
 * schedule ids and ownerships contain the id. A client that stores offsets itself sends {@code topic_id} with them; a request without it
 * means the topic that has the name now. Ids rise, so a node can tell a deleted topic from one that it does not know yet. They begin at the
 * time when the cluster is formed, so they also differ between a test cluster and its replacement.
 */
@NullMarked
package io.holdfast.consensus.metadata;

import org.jspecify.annotations.NullMarked;
