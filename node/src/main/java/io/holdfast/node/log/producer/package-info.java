/**
 * The node as a producer: it stores the messages of AMQP, STOMP, MQTT and NATS in batches, in order, and each once.
 *
 * <p>Each node stores as one producer, however many connections it has. It has one batch in flight for each partition, with a new epoch, so
 * the partition recognizes a repeated batch and refuses a late one. It halves a refused batch until the bad record is alone. The node
 * encodes the batch, and the leader checks it like the batch of a client. For a record above
 * {@code limits.batch-size}, the node sends plain records instead.
 */
@NullMarked
package io.holdfast.node.log.producer;

import org.jspecify.annotations.NullMarked;
