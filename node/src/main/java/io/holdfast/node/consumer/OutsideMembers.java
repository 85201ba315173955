package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.Headers;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerGroup;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Groups whose members a gateway keeps in memory, because they assign partitions among themselves. Nobody else can join such a group, or change
 * its offsets, until these members have left. Asked on the node that coordinates the group. Any thread.
 */
final class OutsideMembers {
    private volatile @Nullable GatewayMembers gateway;
    private volatile Supplier<CompletableFuture<?>> storeSubscriptions = () -> CompletableFuture.completedFuture(null);

    void areKnownTo(GatewayMembers members, Supplier<CompletableFuture<?>> storeSubscriptions) {
        gateway = members;
        this.storeSubscriptions = storeSubscriptions;
    }

    /** Topics can be created, or begin to keep records for groups, after a member has joined. */
    CompletableFuture<?> storeSubscriptions() {
        return storeSubscriptions.get();
    }

    boolean read(String group, String topic) {
        return members(group).keySet().stream()
                .anyMatch(member -> member.getTopicsList().contains(topic));
    }

    boolean areIn(String group) {
        GatewayMembers known = gateway;
        return known != null && known.hasMembers(group);
    }

    /** @throws Refusal if the group has such members */
    void check(String group) {
        if (areIn(group)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY,
                    "stop the members of consumer group '" + group
                            + "' first: they use Kafka's classic protocol, which excludes others");
        }
    }

    private Map<ConsumerGroupMember, List<TopicPartition>> members(String group) {
        GatewayMembers known = gateway;
        return known == null ? Map.of() : known.members(group);
    }

    /** The groups of a shard with these members. A group is stored only from its first commit on. */
    Collection<ConsumerGroup> list(ConsumerGroupViews stored, Predicate<String> isInShard) {
        Map<String, ConsumerGroup> all = new LinkedHashMap<>();
        stored.list().forEach(group -> all.put(group.getName(), group));
        GatewayMembers known = gateway;
        if (known != null) {
            known.groups().stream()
                    .filter(isInShard)
                    .forEach(name -> all.put(
                            name,
                            with(
                                    all.getOrDefault(name, unstored(name)),
                                    members(name).keySet())));
        }
        return all.values();
    }

    /** The topics that these members read, by group. */
    Map<String, Set<Long>> topicIds(Predicate<String> isInShard, MetadataImage image) {
        GatewayMembers known = gateway;
        return known == null
                ? Map.of()
                : known.groups().stream()
                        .filter(isInShard)
                        .collect(Collectors.toMap(
                                group -> group,
                                group -> topicIdsOf(members(group).keySet(), image)));
    }

    private static Set<Long> topicIdsOf(Set<ConsumerGroupMember> members, MetadataImage image) {
        return members.stream()
                .flatMap(member -> member.getTopicsList().stream())
                .map(image.topics()::get)
                .filter(Objects::nonNull)
                .map(TopicRow::getTopicId)
                .collect(Collectors.toSet());
    }

    /** A group with these members, and with all partitions that count for its lag. */
    DescribeInShardResponse describe(ConsumerGroupViews stored, String name, MetadataImage image) {
        Map<ConsumerGroupMember, List<TopicPartition>> members = members(name);
        DescribeInShardResponse known = members.isEmpty() || stored.exists(name)
                ? stored.describe(name)
                : DescribeInShardResponse.newBuilder()
                        .setDescription(
                                DescribeConsumerGroupResponse.newBuilder().setGroup(unstored(name)))
                        .build();
        DescribedPartitions partitions = new DescribedPartitions(known, image);
        partitions.readAt(stored.positions(name, topicIdsOf(members.keySet(), image)));
        members.forEach((member, owned) -> partitions.setOwner(member.getMemberId(), owned));
        DescribeInShardResponse.Builder described = DescribeInShardResponse.newBuilder();
        DescribeConsumerGroupResponse.Builder group = known.getDescription().toBuilder()
                .setGroup(with(known.getDescription().getGroup(), members.keySet()))
                .addAllMembers(members.keySet())
                .clearPartitions();
        partitions.forEach((partition, start) -> {
            group.addPartitions(partition);
            described.addStarts(start);
        });
        return described.setDescription(group).build();
    }

    private static ConsumerGroup unstored(String name) {
        return ConsumerGroup.newBuilder()
                .setName(name)
                .setConfig(ConsumerGroupRequests.complete(ConsumerGroupConfig.getDefaultInstance()))
                .setCreated(Headers.timestamp(WallClock.millis()))
                .build();
    }

    private static ConsumerGroup with(ConsumerGroup group, Set<ConsumerGroupMember> members) {
        Set<String> topics = new TreeSet<>(group.getTopicsList());
        members.forEach(member -> topics.addAll(member.getTopicsList()));
        return group.toBuilder()
                .clearTopics()
                .addAllTopics(topics)
                .setMembers(group.getMembers() + members.size())
                .build();
    }
}
