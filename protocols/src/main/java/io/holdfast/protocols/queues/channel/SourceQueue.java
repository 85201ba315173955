package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A queue that an AMQP or STOMP channel takes messages from.
 *
 * @param timeout how long a message may be held; null for no limit
 * @param hidesUserId whether the property user-id could be false: the node checks it only in the topics of declared queues
 */
record SourceQueue(DeclaredQueue queue, @Nullable Duration timeout, boolean hidesUserId) {
    /** A queue group that is not declared as a queue has its own limit. */
    static SourceQueue of(MetadataImage image, DeclaredQueue queue, boolean isSecured) {
        GroupRow group = image.groups().get(queue.getLogged().getGroupId());
        return new SourceQueue(
                queue,
                group != null && image.namespaces().queueOf(group) == null
                        ? Duration.ofMillis(QueuePolicy.leaseTotalMaxMs(group.getConfig()))
                        : QueueSettings.of(queue.getDeclaration()).consumerTimeout(),
                isSecured
                        && queue.hasLogged()
                        && !image.namespaces().isQueue(queue.getLogged().getTopic()));
    }

    ConsumerStatus.Builder consumer(String name) {
        return ConsumerStatus.newBuilder()
                .setKind(ConsumerKind.CONSUMER_KIND_QUEUE)
                .setName(name)
                .setTopic(queue.getLogged().getTopic())
                .setGroup(queue.getLogged().getGroup())
                .setQueue(queue.getDeclaration().getName());
    }

    long timeoutNanos() {
        return timeout == null ? HeldMessages.FOREVER : timeout.toNanos();
    }

    Refusal timedOut() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_LEASE_TOTAL_REACHED,
                "settle messages sooner: the consumer has held a message of queue '"
                        + queue.getDeclaration().getName() + "' for more than "
                        + TimeUnit.NANOSECONDS.toMillis(timeoutNanos()) + " ms");
    }
}
