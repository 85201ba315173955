package io.holdfast.client;

import io.holdfast.v1.GetRoutesResponse;
import io.holdfast.v1.Route;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Knows which node leads which partition. {@link RouteWatch} reports this, and hints in errors correct it. Thread-safe.
 */
final class RoutingCache implements AutoCloseable {
    /** A leader that could not be reached for this time, and never before, does not listen at the address that it names. */
    static final long CONTACT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** How long producers and readers wait until a topic is known. */
    private static final long FIRST_ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Connections connections;
    private final RouteWatch watch;
    private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Map<PartitionKey, Integer> leaders = new HashMap<>();
    private Map<Integer, String> addresses = new HashMap<>();
    /** Immutable: a change replaces the map. */
    private volatile Map<String, TopicRoutes> topics = Map.of();

    private volatile SizeLimits limits = SizeLimits.NONE;

    private boolean known;
    /** Id of the cluster that the routes are from. */
    private String cluster = "";

    private long version;
    private boolean closed;

    /** Highest topic id seen so far. Ids always rise, even if another cluster replaces the first. */
    private long newestTopicId;

    /** @param topicId 0 if the nodes do not report it */
    record PartitionKey(String topic, long topicId, int partition) {
        static PartitionKey of(TopicPartition partition) {
            return new PartitionKey(partition.getTopic(), partition.getTopicId(), partition.getPartition());
        }

        TopicPartition toApi() {
            return TopicPartition.newBuilder()
                    .setTopic(topic)
                    .setTopicId(topicId)
                    .setPartition(partition)
                    .build();
        }
    }

    RoutingCache(Connections connections, ScheduledExecutorService timer) {
        this.connections = connections;
        watch = new RouteWatch(connections, timer, this::take, this::lookAgain);
        watch.start();
    }

    /** Adds a listener that runs after each change, on a gRPC thread. It must not block. */
    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    void forget(Runnable listener) {
        listeners.remove(listener);
    }

    private void take(GetRoutesResponse routes) {
        synchronized (this) {
            if (!isOlder(routes)) {
                replace(routes);
            }
            limits = SizeLimits.of(routes);
            for (Route route : routes.getRoutesList()) {
                if (route.getLeaderNode() != 0) {
                    leaders.put(PartitionKey.of(route.getPartition()), route.getLeaderNode());
                }
            }
            known = true;
            notifyAll();
        }
        listeners.forEach(Runnable::run);
    }

    /** Whether routes are older than the known ones. A node that has just started may know fewer topics and nodes. */
    private boolean isOlder(GetRoutesResponse routes) {
        return routes.getMetadataVersion() < version
                && routes.getHeader().getClusterId().equals(cluster);
    }

    private void replace(GetRoutesResponse routes) {
        cluster = routes.getHeader().getClusterId();
        version = routes.getMetadataVersion();
        Map<Integer, String> newAddresses = new HashMap<>();
        routes.getNodesList().forEach(node -> newAddresses.put(node.getNodeId(), node.getAddress()));
        addresses = newAddresses;
        connections.learn(newAddresses.values());
        Map<String, TopicRoutes> newTopics = new HashMap<>();
        for (Route route : routes.getRoutesList()) {
            long topicId = route.getPartition().getTopicId();
            newTopics
                    .computeIfAbsent(route.getPartition().getTopic(), topic -> new TopicRoutes(topicId))
                    .add(route);
            newestTopicId = Math.max(newestTopicId, topicId);
        }
        topics = newTopics;
        leaders.keySet().removeIf(key -> topicId(key.topic()) != key.topicId());
    }

    /**
     * Number of partitions of a topic. Waits until the topic is known, because it may have been created a moment ago.
     *
     * @param denial called at most once, to ask whether the topic exists. Completes with the exception to throw if it does not
     */
    synchronized int partitions(
            String topic, Duration timeout, Function<String, CompletableFuture<Optional<HoldfastException>>> denial) {
        long begun = System.nanoTime();
        long deadline = begun + timeout.toNanos();
        CompletableFuture<Optional<HoldfastException>> asked = null;
        while (true) {
            if (closed) {
                throw OpenParts.closed();
            }
            int partitions = partitionsIfKnown(topic);
            if (partitions > 0) {
                return partitions;
            }
            if (known && asked == null) {
                asked = denial.apply(topic);
                asked.thenRun(this::lookAgain);
            }
            if (asked != null && asked.getNow(Optional.empty()).isPresent()) {
                throw asked.getNow(Optional.empty()).orElseThrow();
            }
            if (!known && watch.isRefused(begun)) {
                throw watch.noneAnswers();
            }
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw known
                        ? HoldfastException.notApplied(
                                ErrorReason.UNAVAILABLE,
                                "allow more time: the client does not know yet whether topic '" + topic + "' exists")
                        : watch.noneAnswers();
            }
            try {
                wait(left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
            }
        }
    }

    /** The failure to report to a caller that has waited for records since this time. Null if a node has answered or may answer soon. */
    synchronized @Nullable HoldfastException noneAnswers(long sinceNanos) {
        boolean mayAnswer = System.nanoTime() - sinceNanos < FIRST_ANSWER_NANOS_MAX && !watch.isRefused(sinceNanos);
        return known || mayAnswer ? null : watch.noneAnswers();
    }

    private synchronized void lookAgain() {
        notifyAll();
    }

    /** Number of partitions if the topic is known, else 0. Takes no lock, because it is called for each record. */
    int partitionsIfKnown(String topic) {
        TopicRoutes known = topics.get(topic);
        return known == null ? 0 : known.size();
    }

    private TopicRoutes topic(String name) {
        TopicRoutes known = topics.get(name);
        return known == null ? new TopicRoutes(0) : known;
    }

    /** Id of the topic that has the name now; 0 if it is not known. */
    synchronized long topicId(String topic) {
        return topic(topic).id();
    }

    /** Whether the topic with this id was deleted, as far as is known. Another topic may have its name. */
    synchronized boolean isDeleted(String topic, long topicId) {
        return topicId != 0 && topicId <= newestTopicId && topicId(topic) != topicId;
    }

    /** Size limits of the nodes. There are none before the first routes. */
    SizeLimits limits() {
        return limits;
    }

    /** Key ranges of a topic; empty if the topic is not known. */
    synchronized KeyRanges ranges(String topic) {
        return topic(topic).ranges();
    }

    /**
     * Address to send to. This is the leader, if it is known, else one of the replicas, and another one for each attempt. Null if the
     * replicas are not known either.
     */
    synchronized @Nullable String target(String topic, int partition, int attempt) {
        String address = leader(topic, partition);
        if (address != null) {
            return address;
        }
        List<Integer> replicas = topic(topic).replicaNodes(partition);
        if (replicas.isEmpty()) {
            return null;
        }
        return addresses.get(replicas.get(Math.floorMod(attempt, replicas.size())));
    }

    /**
     * Address of the node that leads more than half of a topic's partitions; null if there is none or it is not known.
     *
     * @param partitions partitions to count; empty for all
     */
    synchronized @Nullable String leaderOfMost(String topic, Collection<Integer> partitions) {
        Collection<Integer> counted = counted(topic, partitions);
        Map<String, Integer> led = new HashMap<>();
        for (int partition : counted) {
            String leader = leader(topic, partition);
            if (leader != null && 2 * led.merge(leader, 1, Integer::sum) > counted.size()) {
                return leader;
            }
        }
        return null;
    }

    /** Whether the leaders of these partitions are known; of all partitions of the topic if there are none. */
    synchronized boolean knowsLeaders(String topic, Collection<Integer> partitions) {
        Collection<Integer> counted = counted(topic, partitions);
        return !counted.isEmpty() && counted.stream().allMatch(partition -> leader(topic, partition) != null);
    }

    private Collection<Integer> counted(String topic, Collection<Integer> partitions) {
        return partitions.isEmpty() ? topic(topic).partitions() : partitions;
    }

    private PartitionKey key(String topic, int partition) {
        return new PartitionKey(topic, topicId(topic), partition);
    }

    /** Address of the leader, if known. */
    synchronized @Nullable String leader(String topic, int partition) {
        Integer leader = leaders.get(key(topic, partition));
        return leader == null ? null : addresses.get(leader);
    }

    /** Partitions of a topic that this node leads, as far as is known. */
    synchronized List<Integer> ledBy(String topic, String address) {
        return topic(topic).partitions().stream()
                .filter(partition -> address.equals(leader(topic, partition)))
                .toList();
    }

    /**
     * Why nothing can be written to a partition: the leader that the nodes report was never reached at the address that it names. Null if
     * that is not so.
     */
    synchronized @Nullable HoldfastException unreachableLeader(String topic, int partition) {
        return unreachable(topic(topic).leaderNode(partition));
    }

    /** The same for reads, if no replica was ever reached. If no node leads, the replicas may only be down for a while. */
    synchronized @Nullable HoldfastException unreachableReplicas(String topic, int partition) {
        if (unreachableLeader(topic, partition) == null) {
            return null;
        }
        HoldfastException any = null;
        for (int node : topic(topic).replicaNodes(partition)) {
            any = unreachable(node);
            if (any == null) {
                return null;
            }
        }
        return any;
    }

    private @Nullable HoldfastException unreachable(int node) {
        String address = addresses.get(node);
        return address == null || connections.inVainNanos(address) < CONTACT_NANOS_MAX
                ? null
                : HoldfastException.notApplied(
                        ErrorReason.UNAVAILABLE,
                        "set node.host of node " + node
                                + " to a name or address that clients can reach: the node names " + address
                                + ", where this client cannot reach it");
    }

    /** Replica addresses of a partition, in the order of its assignment. */
    synchronized List<String> replicas(String topic, int partition) {
        return topic(topic).replicaNodes(partition).stream()
                .map(id -> addresses.getOrDefault(id, ""))
                .filter(a -> !a.isEmpty())
                .toList();
    }

    /** Whether a node answered that a partition does not exist, although it does. The node has old metadata. */
    synchronized boolean knowBetter(String topic, int partition, HoldfastException answer) {
        boolean denied =
                answer.reason() == ErrorReason.TOPIC_NOT_FOUND || answer.reason() == ErrorReason.PARTITION_NOT_FOUND;
        return denied && topic(topic).partitions().contains(partition);
    }

    /** Removes the leader at this address, which did not answer or does not lead, unless the routes have changed since. */
    synchronized void doubt(String topic, int partition, String address) {
        PartitionKey key = key(topic, partition);
        Integer leader = leaders.get(key);
        if (leader != null && address.equals(addresses.get(leader))) {
            leaders.remove(key);
        }
    }

    /** Uses the leader that a node names in an error. */
    synchronized void hint(String topic, int partition, HoldfastException error) {
        String leader = error.details().get("leader_node");
        String address = error.details().get("leader_address");
        if (leader != null && address != null && !address.isEmpty()) {
            int id = Integer.parseInt(leader);
            addresses.putIfAbsent(id, address);
            leaders.put(key(topic, partition), id);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        watch.close();
    }
}
