package io.holdfast.node.gateway;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.consumer.ForwardedGroups;
import io.holdfast.node.consumer.GatewayMembers;
import io.holdfast.node.consumer.GatewaySubscription;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members that have a connection to this node, of groups whose members connect to all nodes. In memory only. Any thread. */
public final class PullMembers implements GatewayMembers {
    static final int MEMBERS_MAX = 10_000;

    private final ForwardedGroups groups;

    /** Guarded by this object, like the maps of each group. */
    private final Map<String, Group> byName = new HashMap<>();

    /** @param readers who has pulled each partition last */
    private record Group(Map<ClientSocket, Member> members, Map<TopicPartition, ClientSocket> readers) {}

    private record Member(ConsumerGroupMember description, GatewaySubscription subscription, Runnable onChange) {}

    PullMembers(ForwardedGroups groups) {
        this.groups = groups;
    }

    /**
     * Adds or updates the member of a connection. The gateway counts its memory, and calls {@link #leave} in the end.
     *
     * @param topics those of the description that belong to no group
     * @param onChange tells the member to divide the partitions again. Must not block
     * @throws Refusal if it may not join
     */
    public void join(
            CommandConnection connection,
            String group,
            ConsumerGroupMember description,
            Set<String> topics,
            Runnable onChange) {
        RequestContext context = connection.context();
        groups.admitMember(context, group, description.getMemberId(), topics, () -> subscriptions(group));
        Member before = find(group, connection.socket());
        if (before == null || !before.description.equals(description)) {
            put(
                    group,
                    connection.socket(),
                    new Member(
                            description,
                            groups.subscribe(context, group, topics, !description.getBroadcast()),
                            onChange));
            if (!description.getBroadcast()) {
                announce(group, id -> true);
            } else {
                onChange.run();
            }
        }
        context.client().consumers().heartbeat(group, description.getMemberId(), () -> {});
    }

    private synchronized @Nullable Member find(String name, ClientSocket socket) {
        Group group = byName.get(name);
        return group == null ? null : group.members.get(socket);
    }

    private synchronized void put(String name, ClientSocket socket, Member member) {
        Group group = byName.computeIfAbsent(name, absent -> new Group(new LinkedHashMap<>(), new HashMap<>()));
        if (group.members.size() >= MEMBERS_MAX && !group.members.containsKey(socket)) {
            throw Refusal.invalid("start at most " + MEMBERS_MAX + " members of a consumer group");
        }
        group.members.put(socket, member);
    }

    /** Stores the offsets that wait, and then tells the other members. */
    public CompletableFuture<?> leave(ClientSocket socket, String group) {
        Member left = remove(group, socket);
        if (left == null) {
            return CompletableFuture.completedFuture(null);
        }
        socket.client().consumers().left(group, left.description.getMemberId());
        return groups.flush(group)
                .whenComplete((ok, failure) -> announce(group, id -> !left.description.getBroadcast()));
    }

    private synchronized @Nullable Member remove(String name, ClientSocket socket) {
        Group group = byName.get(name);
        if (group == null) {
            return null;
        }
        Member left = group.members.remove(socket);
        group.readers.values().removeIf(socket::equals);
        if (group.members.isEmpty()) {
            byName.remove(name);
        }
        return left;
    }

    void announce(String group, Predicate<String> toId) {
        all(group).stream()
                .filter(member -> toId.test(member.description.getMemberId()))
                .forEach(member -> member.onChange.run());
    }

    /** Shows a member as the owner of a partition. */
    public synchronized void reads(ClientSocket socket, String name, PulledPartition partition) {
        Group group = byName.get(name);
        if (group != null && partition.exists() && group.members.containsKey(socket)) {
            group.readers.put(partition.name(), socket);
        }
    }

    /** The ids of all members; none unless the connection is one of them. */
    public List<String> ids(CommandConnection connection, String group) {
        groups.admit(connection.context(), "DescribeConsumerGroup", group);
        return find(group, connection.socket()) == null
                ? List.of()
                : all(group).stream()
                        .map(member -> member.description.getMemberId())
                        .toList();
    }

    List<GatewaySubscription> subscriptions(String group) {
        return all(group).stream().map(Member::subscription).toList();
    }

    private synchronized List<Member> all(String name) {
        Group group = byName.get(name);
        return group == null ? List.of() : List.copyOf(group.members.values());
    }

    @Override
    public synchronized Set<String> groups() {
        return Set.copyOf(byName.keySet());
    }

    @Override
    public synchronized boolean hasMembers(String group) {
        return byName.containsKey(group);
    }

    @Override
    public synchronized Map<ConsumerGroupMember, List<TopicPartition>> members(String name) {
        Map<ConsumerGroupMember, List<TopicPartition>> described = new LinkedHashMap<>();
        Group group = byName.get(name);
        if (group != null) {
            ListMultimap<ClientSocket, TopicPartition> owned = ArrayListMultimap.create();
            group.readers.forEach((partition, socket) -> owned.put(socket, partition));
            group.members.forEach((socket, member) -> described.put(
                    member.description.toBuilder()
                            .setOwned(owned.get(socket).size())
                            .build(),
                    owned.get(socket)));
        }
        return described;
    }
}
