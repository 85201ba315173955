package io.holdfast.protocols.queues.exchange;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.QuorumQueues;
import io.holdfast.node.queue.GroupConfigs;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueueOverflow;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.time.Duration;

/**
 * The topic and the queue group that make a declared queue.
 *
 * @param topic has no number of replicas, which depends on the cluster
 * @param group complete: defaults are filled in
 */
record QueueConfigs(TopicConfig topic, QueueConfig group) {
    private static final TopicConfig TOPIC = TopicConfig.newBuilder()
            .setPartitions(1)
            .setSettled(SettledRetention.SETTLED_RETENTION_WORK_QUEUE)
            .build();

    /** @throws Refusal if a queue group cannot have these settings */
    static QueueConfigs of(String namespace, String queue, QueueSettings settings) {
        return of(namespace, queue, settings, QueuePriority.QUEUE_PRIORITY_UNSPECIFIED);
    }

    /** For a queue with the rules of {@link QuorumQueues}. */
    static QueueConfigs ofQuorum(QueueDeclaration queue) {
        QueueSettings settings = QueueSettings.of(QuorumQueues.effective(queue));
        return of(queue.getNamespace(), queue.getName(), settings, QueuePriority.QUEUE_PRIORITY_QUORUM);
    }

    private static QueueConfigs of(String namespace, String queue, QueueSettings settings, QueuePriority priority) {
        QueueConfig.Builder group = QueueConfig.newBuilder()
                .setPriority(priority)
                .setInFlightMax(GroupConfigs.IN_FLIGHT_MAX_MAX)
                .setExpireEagerly(true)
                .setPriorityMax(settings.priorityMax());
        if (settings.isSingleActiveConsumer()) {
            group.setOrder(QueueOrder.QUEUE_ORDER_EXCLUSIVE);
        }
        Duration ttl = settings.messageTtl();
        if (ttl != null) {
            group.setTtl(Durations.fromMillis(ttl.toMillis()));
        }
        addLengthLimits(settings, group);
        addDeliveryLimit(settings, group);
        String exchange = settings.deadLetterExchange();
        if (exchange != null) {
            DeadLetterExchange.Builder target = group.setDeadLetterDropped(true)
                    .getDeadLetterExchangeBuilder()
                    .setNamespace(namespace)
                    .setExchange(exchange)
                    .setQueue(queue);
            String routingKey = settings.deadLetterRoutingKey();
            if (routingKey != null) {
                target.setRoutingKey(routingKey);
            }
        }
        return new QueueConfigs(TOPIC, GroupConfigs.complete(group.build()));
    }

    /** The publisher's side sends refused messages to the dead-letter exchange, because they never reach the group. */
    private static void addLengthLimits(QueueSettings settings, QueueConfig.Builder group) {
        Long lengthMax = settings.lengthMax();
        if (lengthMax != null) {
            group.setBacklogMax(lengthMax);
        }
        Long bytesMax = settings.bytesMax();
        if (bytesMax != null) {
            group.setBacklogBytesMax(bytesMax);
        }
        if (settings.overflow() != QueueSettings.Overflow.DROP_HEAD) {
            group.setOverflow(QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW);
        }
    }

    private static void addDeliveryLimit(QueueSettings settings, QueueConfig.Builder group) {
        Long limit = settings.deliveryLimit();
        int failuresMax = GroupConfigs.failuresMaxMax(group.getPriority());
        if (limit == null || limit >= Integer.MAX_VALUE) {
            group.setUnlimitedFailures(true);
        } else if (limit < failuresMax) {
            group.setFailuresMax(limit.intValue() + 1);
        } else {
            throw Refusal.invalid("choose an x-delivery-limit below " + failuresMax + ", or -1 for no limit: " + limit
                    + " is too high");
        }
    }
}
