package io.holdfast.consensus.consumer;

import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Rates;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.SubscribedTopic;
import io.holdfast.v1.ConsumerGroup;
import io.holdfast.v1.ConsumerGroupCut;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.ConsumerGroupPartition;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports to operators on the state of a shard's consumer groups. Any thread. */
public final class ConsumerGroupViews {
    private final GroupShard shard;
    private final Rates<GroupPartition> rates;

    ConsumerGroupViews(GroupShard shard, Rates<GroupPartition> rates) {
        this.shard = shard;
        this.rates = rates;
    }

    /** The error for a group that does not exist. */
    public static Refusal notFound(String group) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
                "create consumer group '" + group + "' first, or join it: it does not exist");
    }

    /** The ids of the topics that may keep records for a group; none if it does not exist. */
    public Set<Long> readTopicIds(String group) {
        return shard.ask(table -> {
            ConsumerGroupState state = table.state(group);
            return state == null ? Set.of() : Positions.topicIds(state);
        });
    }

    /** Number of members of all groups. */
    public int members() {
        return shard.ask(table -> table.states().stream()
                .mapToInt(state -> state.members().size())
                .sum());
    }

    /** The ids of a group's members; none if it does not exist. */
    public Set<String> members(String group) {
        return shard.ask(table -> {
            ConsumerGroupState state = table.state(group);
            return state == null
                    ? Set.of()
                    : state.members().stream().map(GroupMember::id).collect(Collectors.toSet());
        });
    }

    /**
     * The subscriptions of the members that have one of these ids.
     *
     * @param instanceId empty for none
     */
    public List<List<String>> subscriptions(String group, String memberId, String instanceId) {
        return shard.ask(table -> {
            ConsumerGroupState state = table.state(group);
            return state == null
                    ? List.of()
                    : state.members().stream()
                            .filter(member -> member.id().equals(memberId)
                                    || (!instanceId.isEmpty()
                                            && member.instance().equals(instanceId)))
                            .map(member -> List.copyOf(member.topics()))
                            .toList();
        });
    }

    /** The ids of the topics in which a group has offsets, committed or staged. */
    public Set<Long> offsetTopicIds(String group) {
        return shard.ask(table -> {
            ConsumerGroupState state = table.state(group);
            return state == null
                    ? Set.of()
                    : state.partitions().stream()
                            .filter(partition -> partition.committed() != null || partition.hasStaged())
                            .map(partition -> partition.name().topicId())
                            .collect(Collectors.toSet());
        });
    }

    /** Whether a member owns a partition under this ownership epoch. */
    public boolean owns(String group, String member, OwnedPartition owned) {
        return shard.ask(table -> {
            ConsumerGroupState state = table.state(group);
            Ownership partition =
                    state == null ? null : state.partition(new PartitionName(owned.getTopicId(), owned.getPartition()));
            return partition != null && partition.isOwnedBy(member) && partition.epoch() == owned.getOwnershipEpoch();
        });
    }

    /** The generations that have members, by group. */
    public Map<String, GenerationRow> generations() {
        return shard.ask(table -> {
            Map<String, GenerationRow> all = new HashMap<>();
            for (ConsumerGroupState state : table.states()) {
                GenerationRow generation = state.generation();
                if (generation != null) {
                    all.put(state.name(), generation);
                }
            }
            return all;
        });
    }

    public boolean exists(String group) {
        return shard.ask(table -> table.state(group) != null);
    }

    /** All groups, sorted by name. */
    public List<ConsumerGroup> list() {
        return shard.askEvenIfHibernated(
                table -> table.states().stream().map(ConsumerGroupViews::api).toList());
    }

    /** The positions of all groups. The map has the ids of the topics that the members of a gateway read, by group. */
    public List<ConsumerGroupPositions> positions(Map<String, Set<Long>> alsoRead) {
        return shard.askEvenIfHibernated(table -> Stream.concat(
                        table.states().stream().map(ConsumerGroupState::name), alsoRead.keySet().stream())
                .distinct()
                .flatMap(group -> Positions.ofGroup(table, group, alsoRead.getOrDefault(group, Set.of())).stream())
                .toList());
    }

    /** The same for one group. */
    public List<ConsumerGroupPositions> positions(String group, Set<Long> alsoRead) {
        return shard.askEvenIfHibernated(table -> Positions.ofGroup(table, group, alsoRead));
    }

    /** @throws Refusal if the group does not exist */
    public DescribeInShardResponse describe(String group) {
        return shard.askEvenIfHibernated(table -> {
            ConsumerGroupState state = table.state(group);
            if (state == null) {
                throw notFound(group);
            }
            DescribeInShardResponse.Builder known = DescribeInShardResponse.newBuilder()
                    .setHasLocks(!state.locks().all().isEmpty());
            known.getDescriptionBuilder().setGroup(api(state));
            state.members().forEach(member -> known.getDescriptionBuilder().addMembers(api(state, member)));
            for (Ownership partition : state.partitions()) {
                if (partition.hasStaged()) {
                    known.addStagedBuilder()
                            .setTopicId(partition.name().topicId())
                            .setPartition(partition.name().partition());
                }
                SubscribedTopic topic = state.topics().get(partition.name().topicId());
                if (topic != null) {
                    known.getDescriptionBuilder().addPartitions(api(state, topic, partition));
                    known.addStarts(Heartbeat.start(state, topic, partition));
                    known.addMetadata(partition.metadata()).addLeaderEpochs(partition.leaderEpoch());
                    continue;
                }
                Long committed = partition.committed();
                if (committed != null) {
                    known.addOtherOwnersBuilder()
                            .setConsumedPerSecond(
                                    rates.perSecond(new GroupPartition(group, partition.name()), System.nanoTime()));
                    OffsetRow.Builder other = known.addOthersBuilder()
                            .setTopicId(partition.name().topicId())
                            .setPartition(partition.name().partition())
                            .setOffset(committed)
                            .setMetadata(partition.metadata());
                    if (partition.leaderEpoch() != Ownership.NO_LEADER_EPOCH) {
                        other.setLeaderEpoch(partition.leaderEpoch());
                    }
                }
            }
            return known.build();
        });
    }

    /** All groups of a shard, for a backup. */
    public static List<ConsumerGroupCut> cut(ConsumerGroupTable table) {
        return table.states().stream().map(ConsumerGroupViews::cut).toList();
    }

    private static ConsumerGroupCut cut(ConsumerGroupState state) {
        ConsumerGroupCut.Builder cut = ConsumerGroupCut.newBuilder().setGroup(api(state));
        // A restored group has no subscriptions, so those that keep records without an offset become its interest.
        Set<Long> interest = new TreeSet<>(
                state.config().getStart().hasLatest()
                        ? Set.of()
                        : state.topics().keySet());
        for (Ownership partition : state.partitions()) {
            Long committed = partition.committed();
            if (committed != null) {
                interest.remove(partition.name().topicId());
                cut.addOffsetsBuilder()
                        .setTopicId(partition.name().topicId())
                        .setPartition(partition.name().partition())
                        .setOffset(committed)
                        .setMetadata(partition.metadata());
            }
        }
        interest.addAll(state.interest());
        return cut.addAllInterestTopicIds(interest)
                .setIsCopy(cut.getOffsetsCount() > 0
                        && cut.getGroup().getMembers() == 0
                        && state.partitions().stream().noneMatch(Ownership::hasOwnOffset))
                .build();
    }

    private static ConsumerGroup api(ConsumerGroupState state) {
        TreeSet<String> topics = new TreeSet<>();
        state.topics().values().forEach(topic -> topics.add(topic.getName()));
        return ConsumerGroup.newBuilder()
                .setName(state.name())
                .setConfig(state.config())
                .setCreated(Timestamps.fromMillis(state.createdMs()))
                .addAllTopics(topics)
                .setMembers(state.members().size())
                .build();
    }

    private static ConsumerGroupMember api(ConsumerGroupState state, GroupMember member) {
        return ConsumerGroupMember.newBuilder()
                .setMemberId(member.id())
                .setInstanceId(member.instance())
                .setRack(member.rack())
                .addAllTopics(member.topics())
                .setOwned((int) state.partitions().stream()
                        .filter(partition -> partition.isOwnedBy(member.id()))
                        .count())
                .setAway(member.isAway())
                .build();
    }

    private ConsumerGroupPartition api(ConsumerGroupState state, SubscribedTopic topic, Ownership partition) {
        ConsumerGroupPartition.Builder one = ConsumerGroupPartition.newBuilder()
                .setPartition(TopicPartition.newBuilder()
                        .setTopic(topic.getName())
                        .setTopicId(topic.getTopicId())
                        .setPartition(partition.name().partition()))
                .setMemberId(Objects.requireNonNullElse(partition.owner(), ""))
                .setOwnershipEpoch(partition.epoch())
                .setConsumedPerSecond(
                        rates.perSecond(new GroupPartition(state.name(), partition.name()), System.nanoTime()));
        String target = partition.target();
        if (target != null && !target.equals(partition.owner())) {
            one.setNextMemberId(target);
        }
        Long committed = partition.committed();
        if (committed != null) {
            one.setCommitted(committed).setMetadata(partition.metadata());
        }
        return one.build();
    }
}
