/**
 * Takes each message to the home of its subject and to its live subscribers, for all protocols.
 *
 * <p>The metadata group decides claims, so two topics cannot get the same subject. A wildcard does not find homes by name, because
 * {@code >} would then follow every topic of the cluster.
 *
 * <p>The publisher's node delivers live, not the home's leader. Delivery from the log would reorder the messages of one publisher across
 * partitions, and a request would wait for a flush. The node therefore appends with {@code skip_live}, and {@code LogFeed} delivers only
 * the other records. A replica reports them while it applies an entry of its own term as leader. So no record is fed twice, and a topic
 * without interest pays one lookup for each entry.
 */
@NullMarked
package io.holdfast.node.subject.router;

import org.jspecify.annotations.NullMarked;
