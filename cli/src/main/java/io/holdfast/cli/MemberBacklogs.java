package io.holdfast.cli;

import io.holdfast.client.GroupConsumer;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.TopicPartition;
import java.util.Set;

/** Asks the cluster whether it still owes records to a member of a group. Those that wait for others, a retry or a promotion do not count. */
final class MemberBacklogs {
    private MemberBacklogs() {}

    /** The lag alone can count aborted records, and the position alone can stay before them. */
    static boolean ofConsumerGroup(HoldfastClient client, String group, GroupConsumer consumer) {
        Set<TopicPartition> owned = consumer.assignment();
        return !owned.isEmpty()
                && client.consumerGroups().describe(group).partitions().stream()
                        .filter(one -> owned.contains(one.partition()) && (one.lag() > 0 || one.error() != null))
                        .anyMatch(one -> consumer.position(one.partition())
                                < client.topics().offset(one.partition(), Position.latest()));
    }

    static boolean ofQueueGroup(HoldfastClient client, String topic, String name, QueueSettings member) {
        return owes(client.queueGroups().describe(topic, name), member)
                && client.mirrors().known().stream()
                        .noneMatch(mirror -> mirror.topic().name().equals(topic)
                                && mirror.isReadOnly()
                                && mirror.queueGroups().contains(name));
    }

    private static boolean owes(QueueGroupDescription group, QueueSettings member) {
        return group.partitions().stream()
                .filter(one ->
                        member.partitions().isEmpty() || member.partitions().contains(one.partition()))
                .anyMatch(one -> one.error() != null
                        || one.members().stream()
                                .anyMatch(holder -> holder.name().equals(member.member()))
                        || (member.selector().isEmpty()
                                && canLease(group.group().config(), one)));
    }

    private static boolean canLease(QueueGroupConfig config, QueueGroupDescription.Partition partition) {
        boolean mayBeBlocked = config.order() == QueueOrder.UNORDERED
                ? partition.leased() >= config.inFlightMax()
                : partition.leased() + partition.waiting() + partition.parked() > 0;
        return partition.ready() > 0 && !config.paused() && !mayBeBlocked;
    }
}
