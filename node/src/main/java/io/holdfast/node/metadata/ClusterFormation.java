package io.holdfast.node.metadata;

import io.grpc.StatusRuntimeException;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster of a node, or forms a new one (docs/decisions/0003).
 *
 * <p>A cluster is formed only once. The initial node with the lowest id waits until every other initial node reports that it has no
 * cluster. It then stores the list of all initial nodes with their incarnations, and the others copy the list. A node with an empty
 * directory therefore never assumes that the cluster is new. As long as one initial node knows the cluster, the node joins it with a new
 * incarnation, which is not a member of any group.
 */
public final class ClusterFormation {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormation.class);
    private static final long HELLO_TIMEOUT_MS = 1_000;
    private static final long RETRY_MS = 100;
    private static final long REMIND_MS = 10_000;

    private final NodeIdentity identity;
    private final Map<Integer, String> initialNodes;
    private final PartitionEngine engine;
    private final NodeChannels channels;

    /**
     * The cluster that was found or formed.
     *
     * @param formation as stored
     * @param peers members of the metadata group to open it with; they include this node only if it is a founder
     */
    public record Outcome(Formation formation, List<NodeRow> peers, boolean founder) {}

    /** @param engine what replicates the partitions if this node forms the cluster; otherwise it must be what the cluster has */
    public ClusterFormation(
            NodeIdentity identity, Map<Integer, String> initialNodes, PartitionEngine engine, NodeChannels channels) {
        this.identity = identity;
        this.initialNodes = initialNodes;
        this.engine = engine;
        this.channels = channels;
    }

    /**
     * Blocks until the cluster is found or formed.
     *
     * @throws ConfigException if the cluster replicates its partitions differently from what this node is configured for
     */
    public Outcome run() throws IOException, InterruptedException {
        long started = System.currentTimeMillis();
        long reminded = started;
        int others = initialNodes.size() - (initialNodes.containsKey(self().getNodeId()) ? 1 : 0);
        while (true) {
            Formation stored = identity.formation();
            if (stored != null && (isFounder(stored) || identity.replica(GroupId.METADATA) != null)) {
                checkEngine(stored);
                return outcome(stored, stored.getMembersList());
            }
            List<HelloResponse> answers = hello();
            for (HelloResponse answer : answers) {
                if (answer.hasFormation()) {
                    return adopt(answer, stored);
                }
            }
            if (stored == null && answers.size() == others && isLowest()) {
                Formation formation = form(answers);
                identity.storeFormation(formation);
                LOG.info("formed cluster {} of {} nodes", formation.getClusterId(), formation.getMembersCount());
                return outcome(formation, formation.getMembersList());
            }
            if (System.currentTimeMillis() - reminded > REMIND_MS) {
                reminded = System.currentTimeMillis();
                LOG.warn(
                        "waiting for the other nodes in cluster.initial-nodes: {} of {} have answered",
                        answers.size(),
                        others);
            }
            Thread.sleep(RETRY_MS);
        }
    }

    private NodeRow self() {
        return identity.self();
    }

    private boolean isLowest() {
        return initialNodes.keySet().iterator().next() == self().getNodeId();
    }

    private List<HelloResponse> hello() {
        List<HelloResponse> answers = new ArrayList<>();
        initialNodes.forEach((id, address) -> {
            if (id == self().getNodeId()) {
                return;
            }
            try {
                HelloResponse answer = channels.node(address, HELLO_TIMEOUT_MS)
                        .hello(HelloRequest.newBuilder().setNode(self()).build());
                if (answer.getNode().getNodeId() != id) {
                    LOG.warn(
                            "{} is node {}, but cluster.initial-nodes says {}",
                            address,
                            answer.getNode().getNodeId(),
                            id);
                } else {
                    answers.add(answer);
                }
            } catch (StatusRuntimeException e) {
                LOG.debug("node {} at {} does not answer: {}", id, address, e.getStatus());
            }
        });
        return answers;
    }

    private Formation form(List<HelloResponse> answers) {
        Formation.Builder formation = Formation.newBuilder()
                .setClusterId(UUID.randomUUID().toString())
                .setPartitionEngine(engine)
                .addMembers(self());
        answers.forEach(answer -> formation.addMembers(answer.getNode()));
        return formation.build();
    }

    private Outcome adopt(HelloResponse answer, @Nullable Formation stored) throws IOException {
        Formation formation = answer.getFormation();
        if (stored != null && !stored.getClusterId().equals(formation.getClusterId())) {
            throw new IOException("this node belongs to cluster " + stored.getClusterId() + ", but node "
                    + answer.getNode().getNodeId() + " belongs to " + formation.getClusterId()
                    + ": correct cluster.initial-nodes or node.data-dir");
        }
        checkEngine(formation);
        if (stored == null) {
            identity.storeFormation(formation);
        }
        boolean founder = isFounder(formation);
        LOG.info("{} cluster {}", founder ? "found" : "joining", formation.getClusterId());
        return outcome(formation, founder ? formation.getMembersList() : answer.getMetadataPeersList());
    }

    private void checkEngine(Formation formation) {
        if (formation.getPartitionEngine() != engine) {
            throw new ConfigException("set partitions.engine to " + name(formation.getPartitionEngine())
                    + ", as the cluster was formed with it: this node has " + name(engine));
        }
    }

    private static String name(PartitionEngine engine) {
        return switch (engine) {
            case PARTITION_ENGINE_RATIS -> "ratis";
            case PARTITION_ENGINE_SHARED -> "shared";
            case UNRECOGNIZED -> "an engine of a newer version";
        };
    }

    private boolean isFounder(Formation formation) {
        return formation.getMembersList().stream()
                .anyMatch(member -> member.getNodeId() == self().getNodeId()
                        && member.getIncarnation().equals(self().getIncarnation()));
    }

    private Outcome outcome(Formation formation, List<NodeRow> peers) {
        return new Outcome(formation, List.copyOf(peers), isFounder(formation));
    }
}
