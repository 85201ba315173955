/**
 * The sessions and channels through which AMQP, STOMP, JMS, NSQ and Pulsar publish and consume.
 *
 * <p>The publisher's node routes, from its own metadata, while it has a lease on them ({@code RecentMetadata}). It announces the lease to a
 * majority of the voters, and then reads the current metadata. The lease lasts 2.7 s, and messages renew it in the background. A change
 * waits until each node has it, or a majority knows of no lease of that node, or 3 s have passed ({@code MetadataSpread}). So a dead node
 * delays changes only at first. This assumes that the rates of monotonic clocks differ by less than a tenth. Rejected: a read of the
 * metadata for each message, which adds a round.
 *
 * <p>Each exchange has an index that takes the changes of its bindings one by one. A search that overlaps a change starts again, so a
 * message never sees half of one.
 *
 * <p>Logged queues are written like homes of subjects: all channels of a node share batches and one producer, so a retry stores nothing
 * twice. A batch that does not fit its queue is halved until the queue is full.
 *
 * <p>A delayed message is routed when it is published. It is then a scheduled record of each queue. Rejected: routing at the due time,
 * which needs a second store and a second write.
 *
 * <p>{@code amq.topic} meets subjects on the node where a message begins. Its publisher waits for the queues ({@code SubjectQueues}), so
 * the bindings need no interest between nodes. Queues are written with {@code skip_live}, so nothing circles. A home by name that is a
 * queue gets nothing from {@code amq.topic}: a routing key often equals the name of a queue that is not bound for it. A direct reply is a
 * live message to an inbox.
 *
 * <p>A commit borrows a transactional id of its node, {@code __holdfast-broker-N@NODE-PROCESS}, because channels are too short-lived for ids of
 * their own. A commit with a single record needs none. Delayed copies are staged in the transaction.
 * Temporary queues and live subscribers follow the decision.
 */
@NullMarked
package io.holdfast.protocols.queues.channel;

import org.jspecify.annotations.NullMarked;
