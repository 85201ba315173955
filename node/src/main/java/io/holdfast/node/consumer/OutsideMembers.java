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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Groups whose members a gateway keeps in memory, because they assign partitions among themselves. Nobody else can join such a group, or change
 * its offsets, until these members have left. Asked on the node that coordinates the group. Any thread.
 */
final class OutsideMembers {
    /** By the name of the protocol, as a refusal shows it. */
    private final Map<String, GatewayMembers> gateways = new ConcurrentHashMap<>();

    private final List<Supplier<CompletableFuture<?>>> subscriptionStores = new CopyOnWriteArrayList<>();

    void areKnownTo(String protocol, GatewayMembers members, Supplier<CompletableFuture<?>> storeSubscriptions) {
        gateways.put(protocol, members);
        subscriptionStores.add(storeSubscriptions);
    }

    /** Topics can be created, or begin to keep records for groups, after a member has joined. */
    CompletableFuture<?> storeSubscriptions() {
        return CompletableFuture.allOf(
                subscriptionStores.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new));
    }

    boolean read(String group, String topic) {
        return members(group).keySet().stream()
                .anyMatch(member -> member.getTopicsList().contains(topic));
    }

    boolean areIn(String group) {
        return gateways.values().stream().anyMatch(gateway -> gateway.hasMembers(group));
    }

    /** @throws Refusal if the group has such members */
    void check(String group) {
        gateways.forEach((protocol, gateway) -> {
            if (gateway.hasMembers(group)) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY,
                        "stop the members of consumer group '" + group + "' first: they use " + protocol
                                + ", which excludes others");
            }
        });
    }

    /** The ids of the members that exclude those of a protocol: the stored ones, and those of other gateways. */
    Set<String> excluding(String protocol, String group, ConsumerGroupViews stored) {
        Set<String> ids = new HashSet<>(stored.members(group));
        gateways.forEach((other, gateway) -> {
            if (!other.equals(protocol)) {
                gateway.members(group).keySet().forEach(member -> ids.add(member.getMemberId()));
            }
        });
        return ids;
    }

    static Refusal excluded(String group) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY,
                "choose another consumer group: '" + group + "' has members of another protocol");
    }

    private Map<ConsumerGroupMember, List<TopicPartition>> members(String group) {
        Map<ConsumerGroupMember, List<TopicPartition>> all = new LinkedHashMap<>();
        gateways.values().forEach(gateway -> all.putAll(gateway.members(group)));
        return all;
    }

    private Stream<String> groups() {
        return gateways.values().stream()
                .flatMap(gateway -> gateway.groups().stream())
                .distinct();
    }

    /** The groups of a shard with these members. A group is stored only from its first commit on. */
    Collection<ConsumerGroup> list(ConsumerGroupViews stored, Predicate<String> isInShard) {
        Map<String, ConsumerGroup> all = new LinkedHashMap<>();
        stored.list().forEach(group -> all.put(group.getName(), group));
        groups().filter(isInShard)
                .forEach(name -> all.put(
                        name,
                        with(
                                all.getOrDefault(name, unstored(name)),
                                members(name).keySet())));
        return all.values();
    }

    /** The topics that these members read, by group. */
    Map<String, Set<Long>> topicIds(Predicate<String> isInShard, MetadataImage image) {
        return groups().filter(isInShard)
                .collect(Collectors.toMap(
                        group -> group, group -> topicIdsOf(members(group).keySet(), image)));
    }

    private static Set<Long> topicIdsOf(Set<ConsumerGroupMember> members, MetadataImage image) {
        return members.stream()
                .filter(member -> !member.getBroadcast())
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
