package io.holdfast.client.grpc;

import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.Position;
import io.holdfast.client.SeekResult;
import io.holdfast.client.SeekTarget;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.ConsumerGroupPartition;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.SoughtOffset;
import java.time.Duration;

/** Messages of the service for consumer groups. */
public final class ConsumerGroupMessages {
    private ConsumerGroupMessages() {}

    public static ConsumerGroup fromProto(io.holdfast.v1.ConsumerGroup group) {
        return new ConsumerGroup(
                group.getName(),
                fromProto(group.getConfig()),
                CommonMessages.fromProto(group.getCreated()),
                group.getTopicsList(),
                group.getMembers());
    }

    private static ConsumerGroupConfig fromProto(io.holdfast.v1.ConsumerGroupConfig config) {
        return ConsumerGroupConfig.builder()
                .start(config.hasStart() ? CommonMessages.fromProto(config.getStart()) : null)
                .sessionTimeout(CommonMessages.ifSet(config.hasSessionTimeout(), config.getSessionTimeout()))
                .rebalanceTimeout(CommonMessages.ifSet(config.hasRebalanceTimeout(), config.getRebalanceTimeout()))
                .build();
    }

    public static io.holdfast.v1.ConsumerGroupConfig toProto(ConsumerGroupConfig config) {
        io.holdfast.v1.ConsumerGroupConfig.Builder proto = io.holdfast.v1.ConsumerGroupConfig.newBuilder();
        Position start = config.start();
        if (start != null) {
            proto.setStart(CommonMessages.toProto(start));
        }
        Duration sessionTimeout = config.sessionTimeout();
        if (sessionTimeout != null) {
            proto.setSessionTimeout(CommonMessages.toProto(sessionTimeout));
        }
        Duration rebalanceTimeout = config.rebalanceTimeout();
        if (rebalanceTimeout != null) {
            proto.setRebalanceTimeout(CommonMessages.toProto(rebalanceTimeout));
        }
        return proto.build();
    }

    public static ConsumerGroupDescription description(DescribeConsumerGroupResponse response) {
        return new ConsumerGroupDescription(
                fromProto(response.getGroup()),
                response.getMembersList().stream()
                        .map(ConsumerGroupMessages::fromProto)
                        .toList(),
                response.getPartitionsList().stream()
                        .map(ConsumerGroupMessages::fromProto)
                        .toList());
    }

    private static ConsumerGroupDescription.Member fromProto(ConsumerGroupMember member) {
        return new ConsumerGroupDescription.Member(
                member.getMemberId(),
                member.getInstanceId(),
                member.getRack(),
                member.getTopicsList(),
                member.getOwned(),
                member.getAway(),
                member.getFiltersMap(),
                member.getAddress(),
                member.getBroadcast());
    }

    private static ConsumerGroupDescription.Partition fromProto(ConsumerGroupPartition partition) {
        return new ConsumerGroupDescription.Partition(
                CommonMessages.fromProto(partition.getPartition()),
                partition.getMemberId(),
                partition.getOwnershipEpoch(),
                partition.getNextMemberId(),
                partition.hasCommitted() ? partition.getCommitted() : null,
                partition.getLogStartOffset(),
                partition.getEnd(),
                partition.getLag(),
                CommonMessages.ifSet(partition.hasLagTime(), partition.getLagTime()),
                partition.getConsumedPerSecond(),
                partition.getProducedPerSecond(),
                CommonMessages.ifSet(partition.hasDrain(), partition.getDrain()),
                CommonMessages.ifFailed(partition.hasError(), partition.getError()),
                partition.getMetadata());
    }

    public static io.holdfast.v1.SeekTarget toProto(SeekTarget target) {
        io.holdfast.v1.SeekTarget.Builder proto = io.holdfast.v1.SeekTarget.newBuilder()
                .setTopic(target.topic())
                .setMetadata(target.metadata())
                .setTo(CommonMessages.toProto(target.to()));
        Integer partition = target.partition();
        if (partition != null) {
            proto.setPartition(partition);
        }
        return proto.build();
    }

    public static SeekResult fromProto(SoughtOffset sought) {
        return new SeekResult(
                CommonMessages.fromProto(sought.getPartition()),
                sought.hasFrom() ? sought.getFrom() : null,
                sought.getTo(),
                null);
    }
}
