/**
 * Namespaces, exchanges, bindings and the declarations of queues: how they are found, changed and ended.
 *
 * <p>Namespaces, exchanges, bindings and the declarations of all queues are rows in the metadata group, so each node routes from memory.
 *
 * <p>A logged queue is one command: its topic, its group {@code declared}, and its row. A crash leaves all or none. A command that deletes
 * the topic or the group also removes the row and its bindings.
 *
 * <p>Rules run on the node, and {@code apply} only keeps the rows consistent. A later version can therefore change a rule or a limit. A
 * command that no longer fits is refused, and the node decides again from the current metadata ({@code TopologyChanges}). The node also
 * reads them before it answers "exists already" or "does not exist".
 *
 * <p>A change is answered when no node can route without it. A client can bind on one node and publish on another.
 *
 * <p>The group of a quorum queue records its rules, by the priority QUORUM ({@code QuorumQueues}). Backups have the group, so an older
 * queue keeps its behaviour. The leader indexes only high priorities, and delivers by offset while it finds none ({@code QuorumOrder}).
 *
 * <p>A queue has the permissions of its topic. With a kind of permission for queues, a user could declare the name of a foreign topic and
 * read it. {@code DeclaredNames} maps names so that prefixes stay prefixes.
 *
 * <p>The owner of a queue is part of each decision about its topic ({@code QueueOwners}), so Kafka and the API obey it too. It is an
 * argument of the declaration, which all versions, backups and exports keep. Rejected: the user's name in the queue's name, because a
 * durable subscription must have the name that RabbitMQ gives it.
 *
 * <p>A temporary queue names its node, process and connection. Its row goes when one of them has ended ({@code QueueLifetimes}). A node
 * that is only silent keeps its queues for 30 s.
 *
 * <p>A queue that ends on a condition is sealed first: by {@code if-unused}, {@code if-empty}, {@code x-expires} or auto-delete. Its leader
 * checks the condition and writes the seal to the partition ({@code FeedCoordinator}). A sealed queue confirms no message, consumer or
 * declaration, and any leader completes its deletion. For further partitions, {@code if-empty} holds back the
 * results of appends in memory instead ({@code ClosingPartitions}). A temporary queue ends under its lock.
 *
 * <p>The time of a queue's last use is in the memory of its leader. So a leader counts only the time in which no other node can have
 * served the queue ({@code Tenure}). A queue can expire late, but never early.
 *
 * <p>Rejected: temporary queues that only their node knows. Each name would still need one owner in the cluster, and each node all
 * bindings.
 */
@NullMarked
package io.holdfast.protocols.queues.exchange;

import org.jspecify.annotations.NullMarked;
