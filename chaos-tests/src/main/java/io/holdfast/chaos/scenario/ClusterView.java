package io.holdfast.chaos.scenario;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.client.Engine;
import io.holdfast.client.EngineStatus;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeState;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Position;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.GetRoutesResponse;
import io.holdfast.v1.RouteServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** What the cluster says of itself, waited for: while it is hurt it may not say it at once. */
final class ClusterView {
    private static final Duration LEADER_PATIENCE = Duration.ofMinutes(2);
    private static final Duration ASK_PATIENCE = Duration.ofMinutes(3);
    private static final Duration MOVE_PATIENCE = Duration.ofMinutes(3);
    private static final long LOOK_MS = 50;

    private final Environment environment;
    private final HoldfastClient client;

    ClusterView(Environment environment, HoldfastClient client) {
        this.environment = environment;
        this.client = client;
    }

    /** Waits for something; refusals count as "not yet". */
    static void await(String what, Duration patience, BooleanSupplier condition) {
        long deadline = System.nanoTime() + patience.toNanos();
        String last = "";
        while (true) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (HoldfastException e) {
                last = ": " + e.getMessage();
            }
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "after " + patience.toSeconds() + " s still waiting for " + what + last);
            }
            try {
                Thread.sleep(LOOK_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }
    }

    /** Leads the first partition of a topic, and is one of those asked for. */
    int leader(String topic, IntPredicate isWanted) {
        int[] leader = new int[1];
        await("a leader of " + topic, LEADER_PATIENCE, () -> {
            for (PartitionDescription route : client.topics().partitions(topic)) {
                int candidate = route.leaderNode();
                if (route.partition().partition() == 0 && isWanted.test(candidate)) {
                    leader[0] = candidate;
                }
            }
            return leader[0] != 0;
        });
        return leader[0];
    }

    /** Of the first partition of a topic. */
    List<ReplicaTier> tiers(String topic, List<Integer> nodes) {
        return nodes.stream()
                .flatMap(node -> client.cluster().describe(environment.address(node)).replicas().stream())
                .filter(replica -> replica.partition().matches(TopicPartition.of(topic, 0)))
                .map(ReplicaDescription::tier)
                .filter(Objects::nonNull)
                .toList();
    }

    int metadataLeader(IntPredicate isWanted) {
        int[] leader = new int[1];
        await("a metadata leader", LEADER_PATIENCE, () -> {
            leader[0] = client.cluster().describe().metadataLeader();
            return isWanted.test(leader[0]);
        });
        return leader[0];
    }

    void awaitLeaderOfAny(int node) {
        await(
                "node " + node + " to lead a partition",
                LEADER_PATIENCE,
                () -> client.cluster().describe(environment.address(node)).replicas().stream()
                        .anyMatch(replica -> replica.role() == ReplicaRole.LEADER));
    }

    /** Fails if these nodes name different clusters. */
    void checkOneCluster(List<Integer> nodes) throws IOException {
        Map<Integer, String> clusters = new TreeMap<>();
        for (int node : nodes) {
            ManagedChannel channel = environment.channel(node);
            try {
                clusters.put(node, awaitRoutes(channel).getHeader().getClusterId());
            } finally {
                channel.shutdownNow();
            }
        }
        if (Set.copyOf(clusters.values()).size() > 1) {
            throw new IllegalStateException("the nodes belong to different clusters: " + clusters);
        }
    }

    private static GetRoutesResponse awaitRoutes(ManagedChannel channel) {
        AtomicReference<GetRoutesResponse> routes = new AtomicReference<>();
        await("a node to name its cluster", ASK_PATIENCE, () -> {
            try {
                routes.set(RouteServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(ASK_PATIENCE)
                        .getRoutes(GetRoutesRequest.getDefaultInstance()));
                return true;
            } catch (StatusRuntimeException e) {
                return false;
            }
        });
        return Objects.requireNonNull(routes.get());
    }

    void setState(int node, NodeState state) {
        await("node " + node + " to become " + state, ASK_PATIENCE, () -> {
            client.cluster().setNodeState(node, state);
            return true;
        });
    }

    void awaitGone(int node) {
        await(
                "node " + node + " to be out of the cluster",
                MOVE_PATIENCE,
                () -> client.cluster().describe().nodes().stream().noneMatch(one -> one.id() == node));
    }

    Engine engine() {
        return awaitEngine("the engine", status -> true).engine();
    }

    void setEngine(Engine engine) {
        await("the start of a move to " + engine, ASK_PATIENCE, () -> {
            client.cluster().forceEngine(engine);
            return true;
        });
    }

    void awaitSomeOn(Engine engine) {
        awaitEngine(
                "a replica on " + engine,
                status -> status.nodes().stream().anyMatch(node -> replicasOn(engine, node) > 0));
    }

    /** Asks the nodes for their replicas, so that a move that changes only the metadata does not pass. */
    void awaitAllOn(Engine engine, int nodes) {
        Predicate<EngineStatus.NodeLoad> hasMoved = node -> replicasOn(engine, node) > 0
                && replicasOn(engine, node) == node.ratisReplicas() + node.sharedReplicas();
        awaitEngine(
                "all replicas on " + engine,
                status -> status.engine() == engine
                        && status.left() == 0
                        && status.nodes().stream().filter(hasMoved).count() == nodes);
    }

    private static int replicasOn(Engine engine, EngineStatus.NodeLoad node) {
        return engine == Engine.RATIS ? node.ratisReplicas() : node.sharedReplicas();
    }

    private EngineStatus awaitEngine(String what, Predicate<EngineStatus> isReached) {
        AtomicReference<EngineStatus> last = new AtomicReference<>();
        try {
            await(what, MOVE_PATIENCE, () -> {
                EngineStatus status = client.cluster().engine();
                last.set(status);
                return isReached.test(status);
            });
        } catch (IllegalStateException e) {
            throw new IllegalStateException("the last answer was " + last.get(), e);
        }
        return Objects.requireNonNull(last.get());
    }

    void awaitReplicas(String topic, int replicas) {
        await(
                replicas + " replicas of " + topic,
                MOVE_PATIENCE,
                () -> routes(topic).stream()
                        .allMatch(route -> route.replicaNodes().size() == replicas));
    }

    /** Waits until each replica of a topic has all there is. */
    void awaitCaughtUp(String topic) {
        for (PartitionDescription route : routes(topic)) {
            for (int node : route.replicaNodes()) {
                int partition = route.partition().partition();
                await(
                        "node " + node + " to have all of " + topic + "/" + partition,
                        MOVE_PATIENCE,
                        () -> isCaughtUp(node, topic, partition) || hasMovedAway(node, topic, partition));
            }
        }
    }

    private boolean hasMovedAway(int node, String topic, int partition) {
        return routes(topic).stream()
                .anyMatch(route -> route.partition().partition() == partition
                        && !route.replicaNodes().contains(node));
    }

    private List<PartitionDescription> routes(String topic) {
        List<PartitionDescription> routes = new ArrayList<>();
        await("the routes of " + topic, LEADER_PATIENCE, () -> {
            routes.clear();
            routes.addAll(client.topics().partitions(topic));
            return !routes.isEmpty();
        });
        return routes;
    }

    List<Topic> topics() {
        List<Topic> topics = new ArrayList<>();
        await("the topics", ASK_PATIENCE, () -> topics.addAll(client.topics().list()));
        return topics;
    }

    void scrub(int node) {
        String address = environment.address(node);
        await("node " + node + " to begin a scrub", ASK_PATIENCE, () -> {
            client.cluster().startScrub(address);
            return true;
        });
        await(
                "the scrub of node " + node,
                MOVE_PATIENCE,
                () -> !client.cluster().scrubStatus(address).running());
    }

    /** What a node says of its replicas that it cannot use. */
    List<String> damage(int node) {
        List<String> damage = new ArrayList<>();
        await("node " + node + " to describe its replicas", LEADER_PATIENCE, () -> {
            damage.clear();
            client.cluster().describe(environment.address(node)).replicas().stream()
                    .filter(replica -> !replica.damage().isEmpty())
                    .map(replica -> replica.partition().topic() + "/"
                            + replica.partition().partition() + ": " + replica.damage())
                    .forEach(damage::add);
            return true;
        });
        return damage;
    }

    private boolean isCaughtUp(int node, String topic, int partition) {
        long end = client.topics().offset(TopicPartition.of(topic, partition), Position.latest());
        for (ReplicaDescription replica :
                client.cluster().describe(environment.address(node)).replicas()) {
            if (replica.partition().topic().equals(topic) && replica.partition().partition() == partition) {
                return replica.highWatermark() >= end && replica.damage().isEmpty();
            }
        }
        return false;
    }
}
