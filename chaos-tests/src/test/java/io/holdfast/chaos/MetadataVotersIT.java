package io.holdfast.chaos;

import io.holdfast.build.Seeds;
import io.holdfast.client.ClusterDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Four nodes, of which three vote on the metadata. A voter is drained, so that the fourth takes its place, and in the middle
 * of that the metadata leader is killed: soon another one leads, and all nodes know what it decides, also the one that does
 * not vote.
 */
class MetadataVotersIT {
    private static final int ROUNDS = Integer.getInteger("holdfast.rounds", 1);
    private static final long SEED = Seeds.first();
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final int NODES = 4;
    private static final int VOTERS = 3;
    private static final int CHANGE_TAKES_MS = 800;

    private final Random random = new Random(SEED);

    @Test
    void shouldFindALeaderThoughTheLastOneDiedWhileTheVotersChanged() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(VOTERS, List.of());
                HoldfastClient client = cluster.connect()) {
            cluster.add();
            for (int round = 1; round <= ROUNDS; round++) {
                awaitOrder(client);
                int leader = cluster.metadataLeader(client);
                int drained = voter(client);
                int meanwhileMs = random.nextInt(CHANGE_TAKES_MS);
                System.out.println("round " + round + ": drain " + drained + ", after " + meanwhileMs
                        + " ms kill the leader, " + leader);
                client.cluster().setNodeState(drained, NodeState.DRAINING);
                Thread.sleep(meanwhileMs);
                cluster.kill(leader);
                awaitTopic(cluster, client, round, leader);
                client.cluster().setNodeState(drained, NodeState.ACTIVE);
                cluster.start(leader);
            }
            awaitOrder(client);
            TestCluster.await("all nodes to know all topics", PATIENCE, () -> knowAll(cluster, client, ROUNDS, 0));
            cluster.passed();
        }
    }

    /** Returns when a new topic is known to all running nodes. */
    private static void awaitTopic(EmbeddedCluster cluster, HoldfastClient client, int round, int dead) {
        String topic = "round-" + round;
        TestCluster.await("topic " + topic + " on all nodes but " + dead, PATIENCE, () -> {
            try {
                if (client.topics().list().stream()
                        .noneMatch(known -> known.name().equals(topic))) {
                    client.topics().create(topic, 1, 1);
                }
            } catch (HoldfastException e) {
                return false;
            }
            return knowAll(cluster, client, round, dead);
        });
    }

    private static boolean knowAll(EmbeddedCluster cluster, HoldfastClient client, int topics, int dead) {
        try {
            for (int node = 1; node <= NODES; node++) {
                String address = cluster.address(node);
                if (node != dead && client.cluster().describe(address).topics() != topics) {
                    return false;
                }
            }
            return true;
        } catch (HoldfastException e) {
            return false;
        }
    }

    private static void awaitOrder(HoldfastClient client) {
        TestCluster.await("all nodes, three of them voters", PATIENCE, () -> {
            ClusterDescription cluster = client.cluster().describe();
            return cluster.nodes().size() == NODES
                    && cluster.nodes().stream().allMatch(NodeDescription::reachable)
                    && cluster.nodes().stream()
                                    .filter(NodeDescription::votesOnMetadata)
                                    .count()
                            == VOTERS;
        });
    }

    private int voter(HoldfastClient client) {
        List<NodeDescription> voters = client.cluster().describe().nodes().stream()
                .filter(NodeDescription::votesOnMetadata)
                .toList();
        return voters.get(random.nextInt(voters.size())).id();
    }
}
