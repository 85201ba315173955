/**
 * Queue groups for consumers of AMQP, STOMP and MQTT. On the node of the consumers, a {@code Feed} is their member of the group. At the leader
 * of each partition, a {@code FeedCoordinator} knows the feeds of all nodes.
 */
@NullMarked
package io.holdfast.node.queue.feed;

import org.jspecify.annotations.NullMarked;
