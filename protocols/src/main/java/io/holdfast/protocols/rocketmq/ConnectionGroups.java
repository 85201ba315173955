package io.holdfast.protocols.rocketmq;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.PullMembers;
import io.holdfast.v1.ConsumerGroupMember;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** The consumer groups in the last heartbeat of one connection. On its event loop. */
final class ConnectionGroups {
    static final int GROUPS_MAX = 1_000;
    static final int TOPICS_MAX = 1_000;

    private static final int MEMBERS_CHANGED = 40;
    private static final int MEMBER_BYTES = 2_000;
    private static final int TOPIC_BYTES = 1_000;

    private final RocketMqSession session;
    private final ClientSocket socket;
    private final PullMembers members;
    private final GatewayMetrics metrics;
    private final AwaitedTopics awaited;

    /** By the client's names, like the subscriptions. */
    private final Map<String, Joined> joined = new HashMap<>();

    private long heardNanos;

    /** @param version rises when the client changes the subscription, or its queues */
    record Subscription(MessageFilter filter, long version) {}

    private record Joined(Map<String, Subscription> subscriptions, long heapBytes) {}

    ConnectionGroups(RocketMqSession session, PullMembers members, Catalog catalog, GatewayMetrics metrics) {
        this.session = session;
        this.socket = session.connection().socket();
        this.members = members;
        this.metrics = metrics;
        this.awaited = new AwaitedTopics(session, catalog, this::rebalance);
    }

    /** A group that is refused does not keep the client out of its others. */
    void heard(String clientId, JsonNode consumers) {
        if (consumers.size() > GROUPS_MAX) {
            throw Refusal.invalid("use at most " + GROUPS_MAX + " consumer groups on a connection");
        }
        heardNanos = System.nanoTime();
        Set<String> gone = new HashSet<>(joined.keySet());
        RuntimeException refused = null;
        for (JsonNode consumer : consumers) {
            String group = consumer.path("groupName").asString("");
            try {
                join(group, clientId, consumer);
                gone.remove(group);
            } catch (Refusal | RocketMqError e) {
                gone.add(group);
                refused = e;
            }
        }
        gone.forEach(this::leave);
        if (refused != null) {
            throw refused;
        }
    }

    private void join(String group, String clientId, JsonNode consumer) {
        String storedGroup = RocketMqNames.group(group);
        JsonNode listed = consumer.path("subscriptionDataSet");
        if (listed.size() > TOPICS_MAX) {
            throw Refusal.invalid("subscribe to at most " + TOPICS_MAX + " topics in a group");
        }
        Map<String, Subscription> subscriptions = new TreeMap<>();
        listed.forEach(one -> subscriptions.put(
                one.path("topic").asString(""),
                new Subscription(
                        MessageFilter.parse(one), one.path("subVersion").asLong(0))));
        ConsumerGroupMember.Builder member = ConsumerGroupMember.newBuilder()
                .setMemberId(clientId)
                .setAddress(socket.address()
                        + (socket.channel().remoteAddress() instanceof InetSocketAddress from
                                ? ":" + from.getPort()
                                : ""))
                .setBroadcast(consumer.path("messageModel").asString("").equalsIgnoreCase("BROADCASTING"));
        Set<String> ordinary = new HashSet<>();
        subscriptions.forEach((topic, subscription) -> {
            if (!topic.equals(RocketMqNames.RETRY + group)) {
                String stored = RocketMqNames.topic(topic);
                member.addTopics(stored).putFilters(stored, subscription.filter.text());
                if (!RocketMqNames.isOfGroup(topic)) {
                    ordinary.add(stored);
                }
            }
        });
        long bytes = MEMBER_BYTES
                + subscriptions.values().stream()
                        .mapToLong(one -> TOPIC_BYTES + one.filter.heapBytes())
                        .sum();
        Joined before = joined.get(group);
        long growth = bytes - (before == null ? 0 : before.heapBytes);
        if (growth > 0) {
            socket.takeMemory(growth);
        } else {
            socket.releaseMemory(-growth);
        }
        if (joined.put(group, new Joined(subscriptions, bytes)) == null) {
            metrics.consumers().inc();
        }
        members.join(session.connection(), storedGroup, member.build(), ordinary, () -> rebalance(group));
        awaited.subscribed(group, ordinary);
    }

    /** Any thread. */
    private void rebalance(String group) {
        session.tell(MEMBERS_CHANGED, Map.of("consumerGroup", group));
    }

    CompletableFuture<?> leave(String group) {
        Joined left = joined.remove(group);
        if (left == null) {
            return CompletableFuture.completedFuture(null);
        }
        awaited.subscribed(group, Set.of());
        socket.releaseMemory(left.heapBytes);
        metrics.consumers().dec();
        return members.leave(socket, RocketMqNames.group(group));
    }

    void leaveAll() {
        List.copyOf(joined.keySet()).forEach(this::leave);
    }

    void leaveIfSilent() {
        if (System.nanoTime() - heardNanos > RocketMqSession.IDLE_MAX.toNanos()) {
            leaveAll();
        }
    }

    /** By topic. The map never changes, so any thread may read it. */
    Map<String, Subscription> subscriptions(String group) {
        Joined member = joined.get(group);
        return member == null ? Map.of() : member.subscriptions;
    }
}
