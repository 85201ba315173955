/**
 * AMQP and STOMP queues whose messages are in the memory of one node, and their use from other nodes.
 *
 * <p>One node decides everything about a queue, under one lock ({@code MemoryQueue}). Other nodes call it over one ordered stream for each
 * pair of nodes. Nothing is repeated on it: when it ends, its consumers end and their messages go back.
 *
 * <p>Credit stays with the connection. A consumer tells the queue how much room it has, and takes credit when a message arrives
 * ({@code TemporaryConsumer}). So a delivery takes one hop, and an idle consumer blocks no credit that it shares. The queue takes back
 * messages without credit; that counts as no delivery.
 *
 * <p>A full queue refuses. Blocking all publishers of the node, as RabbitMQ does, would let one forgotten queue stop the durable ones. A
 * publisher without confirms loses its connection instead: clients reconnect, but few open a channel again.
 */
@NullMarked
package io.holdfast.protocols.queues.temporary;

import org.jspecify.annotations.NullMarked;
