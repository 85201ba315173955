package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.client.ClusterDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.NodeState;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes come and go under load, while others are killed, paused and emptied: nothing acknowledged is lost, doubled or
 * out of order, and in the end everything is where the metadata say, evenly.
 */
@Tag("loss")
class NodeChangesIT {
    private static final String TOPIC = "moves";
    private static final int PARTITIONS = 4;
    private static final int REPLICAS = 3;
    private static final int ROUNDS = Integer.getInteger("holdfast.rounds", 2);
    private static final long SEED = Seeds.first();
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final int NODES_MAX = 7;

    private enum Change {
        DRAIN,
        DRAIN_AND_KILL,
        DRAIN_AND_FREEZE,
        REPLACE,
        WIPE,
        DIE
    }

    private final Random random = new Random(SEED);
    private final Set<Integer> nodes = new TreeSet<>(Set.of(1, 2, 3));

    @Test
    void shouldLoseNothingWhileNodesComeAndGo() throws Exception {
        List<String> yaml = new ArrayList<>(List.of("cluster.node-dead-after: 6s"));
        yaml.addAll(TestCluster.SMALL_LOGS);
        try (TestCluster cluster = TestCluster.start(3, yaml);
                HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, PARTITIONS, REPLICAS);
            try (KeyedLoad load = new KeyedLoad(client, TOPIC, 12, 25, 200)) {
                load.awaitProgress(50, PATIENCE);
                add(cluster);
                add(cluster);
                awaitBalance(cluster, client);
                assertThat(client.cluster().describe().nodes())
                        .as("five nodes, five votes")
                        .allMatch(NodeDescription::votesOnMetadata);
                List<Change> plan = new ArrayList<>(List.of(Change.values()));
                while (plan.size() < ROUNDS) {
                    plan.add(Change.values()[random.nextInt(Change.values().length)]);
                }
                Collections.shuffle(plan, random);
                for (Change change : plan.subList(0, ROUNDS)) {
                    System.out.println(change + " among " + nodes);
                    carryOut(change, cluster, client);
                    load.awaitProgress(50, PATIENCE);
                }
                awaitBalance(cluster, client);
                load.finish();
                assertThat(load.failures()).isEmpty();
                assertThat(LogChecker.check(cluster, client, load, TOPIC, PARTITIONS))
                        .isEmpty();
                assertThat(client.cluster().events(0, Duration.ZERO))
                        .as("the cluster says what it did")
                        .anyMatch(event -> event.text().contains("node 4 joined"));
                System.out.println(load.acknowledgedCount() + " records acknowledged, longest silence "
                        + Math.round(load.takeLongestGapMs()) + " ms, nothing lost or doubled");
            }
            cluster.passed();
        }
    }

    private void add(TestCluster cluster) throws IOException {
        nodes.add(cluster.add().id());
    }

    private int anyNode() {
        return List.copyOf(nodes).get(random.nextInt(nodes.size()));
    }

    private int another(int than) {
        int node = anyNode();
        while (node == than) {
            node = anyNode();
        }
        return node;
    }

    private void carryOut(Change change, TestCluster cluster, HoldfastClient client) throws Exception {
        int node = anyNode();
        switch (change) {
            case DRAIN -> drain(client, node, () -> {});
            case DRAIN_AND_KILL -> {
                int victim = anyNode();
                drain(client, node, () -> {
                    cluster.node(victim).kill();
                    Thread.sleep(random.nextInt(1_000));
                    cluster.restart(victim);
                });
            }
            case DRAIN_AND_FREEZE -> {
                int victim = random.nextBoolean() ? cluster.metadataLeader(client) : another(node);
                drain(client, node, () -> {
                    cluster.freeze(victim);
                    Thread.sleep(2_500);
                    cluster.goOn(victim);
                });
            }
            case REPLACE -> {
                if (nodes.size() + 1 > NODES_MAX) {
                    return;
                }
                client.cluster().setNodeState(node, NodeState.REMOVING);
                add(cluster);
                awaitGone(client, node);
                nodes.remove(node);
                TestCluster.await(
                        "the removed process to stop",
                        PATIENCE,
                        () -> !cluster.node(node).isRunning());
            }
            case WIPE -> {
                cluster.wipe(node);
                cluster.restart(node);
            }
            case DIE -> {
                cluster.node(node).kill();
                TestCluster.await(
                        "others to have what node " + node + " had",
                        PATIENCE,
                        () -> status(client, node).replicas() == 0);
                cluster.restart(node);
            }
        }
    }

    private interface Disturbance {
        void happen() throws Exception;
    }

    private void drain(HoldfastClient client, int node, Disturbance meanwhile) throws Exception {
        client.cluster().setNodeState(node, NodeState.DRAINING);
        client.cluster().setNodeState(node, NodeState.DRAINING);
        Thread.sleep(random.nextInt(700));
        meanwhile.happen();
        TestCluster.await("node " + node + " to have nothing", PATIENCE, () -> {
            NodeDescription status = status(client, node);
            return status.replicas() + status.leaving() == 0;
        });
        client.cluster().setNodeState(node, NodeState.ACTIVE);
    }

    private static NodeDescription status(HoldfastClient client, int node) {
        return client.cluster().describe().nodes().stream()
                .filter(status -> status.id() == node)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no node " + node));
    }

    private static void awaitGone(HoldfastClient client, int node) {
        TestCluster.await(
                "node " + node + " to be out of the cluster",
                PATIENCE,
                () -> client.cluster().describe().nodes().stream().noneMatch(status -> status.id() == node));
    }

    /** Replicas are where the metadata say. The numbers of replicas and leaders per node differ by at most one. */
    private void awaitBalance(TestCluster cluster, HoldfastClient client) {
        TestCluster.await("balance", PATIENCE, () -> {
            ClusterDescription described = client.cluster().describe();
            int most = 0;
            int least = Integer.MAX_VALUE;
            int mostLed = 0;
            int leastLed = Integer.MAX_VALUE;
            for (NodeDescription status : described.nodes()) {
                if (!status.reachable() || status.arriving() + status.leaving() > 0) {
                    return false;
                }
                most = Math.max(most, status.replicas());
                least = Math.min(least, status.replicas());
                mostLed = Math.max(mostLed, status.preferredLeaders());
                leastLed = Math.min(leastLed, status.preferredLeaders());
                if (!isAsTheMetadataSay(client, cluster.node(status.id()).address(), status)) {
                    return false;
                }
            }
            return described.nodes().size() == nodes.size() && most - least <= 1 && mostLed - leastLed <= 1;
        });
    }

    private static boolean isAsTheMetadataSay(HoldfastClient client, String address, NodeDescription status) {
        try {
            List<ReplicaDescription> replicas =
                    client.cluster().describe(address).replicas();
            return replicas.size() == status.replicas()
                    && replicas.stream()
                            .noneMatch(replica ->
                                    replica.role() == ReplicaRole.JOINING || replica.role() == ReplicaRole.DAMAGED);
        } catch (HoldfastException e) {
            return false;
        }
    }
}
