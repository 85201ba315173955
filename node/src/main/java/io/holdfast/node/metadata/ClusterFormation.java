package io.holdfast.node.metadata;

import com.google.common.base.Stopwatch;
import io.grpc.StatusRuntimeException;
import io.holdfast.consensus.metadata.Engines;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster of a node, or forms a new one (docs/design/cluster.md).
 *
 * <p>Empty directories do not prove that no cluster exists, so a cluster is formed only on request. The initial node with the lowest id
 * also waits until every other initial node reports that it has no cluster. It then stores the list of all initial nodes with their
 * incarnations, and the others copy the list. As long as an initial node or a caller knows the cluster, a node with an empty directory
 * joins it with a new incarnation, which is not a member of any group.
 */
public final class ClusterFormation {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormation.class);
    private static final long HELLO_TIMEOUT_MS = 1_000;
    private static final long ANNOUNCE_TIMEOUT_MS = 5_000;
    private static final long RETRY_MS = 100;
    private static final long REMIND_MS = 10_000;
    /** Prefers a member of the latest recovery, and then one that knows a leader. */
    private static final Comparator<HelloResponse> BY_PREFERENCE = Comparator.comparingInt((HelloResponse answer) ->
                    ClusterIds.recoveries(answer.getFormation().getClusterId()))
            .thenComparing(answer -> answer.getMetadataLeaderNode() != 0);

    private final NodeIdentity identity;
    private final Map<Integer, String> initialNodes;
    private final PartitionEngine engine;
    private final @Nullable Duration formAfter;
    private final Greetings greetings;
    private final NodeChannels channels;
    private volatile boolean isFound;

    /**
     * The cluster that was found or formed.
     *
     * @param formation as stored
     * @param peers members of the metadata group to open it with; they include this node only if it is a founder
     */
    public record Outcome(Formation formation, List<NodeRow> peers, boolean founder) {}

    /**
     * @param engine what replicates the partitions if this node forms the cluster; otherwise it must be what the cluster has, unless
     *     the cluster has ever changed its engine
     * @param formAfter how long to wait for calls of an existing cluster; null to wait for {@code holdfast cluster init}
     */
    public ClusterFormation(
            NodeIdentity identity,
            Map<Integer, String> initialNodes,
            PartitionEngine engine,
            @Nullable Duration formAfter,
            Greetings greetings,
            NodeChannels channels) {
        this.identity = identity;
        this.initialNodes = initialNodes;
        this.engine = engine;
        this.formAfter = formAfter;
        this.greetings = greetings;
        this.channels = channels;
    }

    /**
     * Tells the initial nodes that this node has a cluster, if it has one, so that none of them forms another. To be repeated while the node
     * starts, which can take longer than they wait. Does not block.
     *
     * @param onSuperseded see {@link #checkNotSuperseded}
     */
    public void announce(Consumer<String> onSuperseded) {
        if (identity.clusterId().isEmpty()) {
            return;
        }
        initialNodes.forEach((id, address) -> {
            if (id != self().getNodeId()) {
                channels.to(address).resetConnectBackoff();
                channels.ask(address, ANNOUNCE_TIMEOUT_MS, stub -> stub.hello(greetings.to(id)))
                        .thenAccept(answer -> {
                            if (isFound) {
                                checkNotSuperseded(identity.clusterId(), answer, onSuperseded);
                            }
                        });
            }
        });
    }

    /**
     * Checks the answer of a node that this one has called. A caller proves nothing, because it may run on a copy of a data directory.
     *
     * @param onSuperseded gets the reason to stop if the cluster was recovered without this node
     */
    public static void checkNotSuperseded(String clusterId, HelloResponse answer, Consumer<String> onSuperseded) {
        String other = answer.getFormation().getClusterId();
        if (ClusterIds.isSuperseded(clusterId, other)) {
            onSuperseded.accept("node " + answer.getNode().getNodeId()
                    + " reports that the cluster was recovered without this node."
                    + " If this node was given up as lost, run: holdfast node repair DATA_DIR --rejoin."
                    + " If it is a survivor, run: holdfast node recover DATA_DIR --adopt " + other);
        }
    }

    /**
     * Blocks until the cluster is found or formed.
     *
     * @throws ConfigException if the cluster replicates its partitions differently from what this node is configured for
     */
    public Outcome run() throws IOException, InterruptedException {
        Stopwatch waited = Stopwatch.createStarted();
        long remindAtMs = REMIND_MS;
        int others = initialNodes.size() - (initialNodes.containsKey(self().getNodeId()) ? 1 : 0);
        if (identity.clusterId().isEmpty() && formAfter == null) {
            LOG.info("the data directory is empty: this node looks for its cluster."
                    + " To form a new one, run 'holdfast cluster init'");
        }
        while (true) {
            Formation stored = identity.formation();
            if (stored != null && (isFounder(stored) || identity.replica(GroupId.METADATA) != null)) {
                checkEngine(stored);
                return outcome(stored, stored.getMembersList());
            }
            boolean mayForm = greetings.takeRequestToForm()
                    || (formAfter != null && waited.elapsed().compareTo(formAfter) >= 0);
            Map<Integer, HelloRequest> callers = greetings.callers();
            List<HelloResponse> answers = askInitialNodes();
            HelloResponse member = answers.stream()
                    .filter(HelloResponse::hasFormation)
                    .max(BY_PREFERENCE)
                    .orElseGet(() -> askCallers(callers.values()));
            Outcome joined = member == null ? null : adopt(member, stored);
            if (joined != null) {
                return joined;
            }
            long empty = answers.stream()
                    .filter(answer -> isLooking(answer.getNode(), callers))
                    .count();
            HelloRequest claim = callerWithCluster();
            if (mayForm && identity.clusterId().isEmpty() && claim == null && empty == others && isLowest()) {
                Formation formation = form(answers);
                identity.storeFormation(formation);
                LOG.info("formed cluster {} of {} nodes", formation.getClusterId(), formation.getMembersCount());
                return outcome(formation, formation.getMembersList());
            }
            if (waited.elapsed().toMillis() > remindAtMs) {
                remindAtMs += REMIND_MS;
                remind(claim, empty, others);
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

    private List<HelloResponse> askInitialNodes() {
        List<HelloResponse> answers = new ArrayList<>();
        initialNodes.forEach((id, address) -> {
            HelloResponse answer = id == self().getNodeId() ? null : ask(id, address);
            if (answer != null) {
                answers.add(answer);
            }
        });
        return answers;
    }

    /** The answer of a caller whose cluster expects this node; null if there is none. */
    private @Nullable HelloResponse askCallers(Collection<HelloRequest> callers) {
        for (HelloRequest caller : callers) {
            boolean isOlder = caller.getToNodeId() == 0; // its greeting names neither its cluster nor its addressee
            if (isOlder || !caller.getClusterId().isEmpty()) {
                HelloResponse answer =
                        ask(caller.getNode().getNodeId(), caller.getNode().getNodeAddress());
                if (answer != null && answer.hasFormation() && (!isOlder || namesThisNode(answer))) {
                    return answer;
                }
            }
        }
        return null;
    }

    private boolean namesThisNode(HelloResponse answer) {
        return Stream.concat(answer.getFormation().getMembersList().stream(), answer.getMetadataPeersList().stream())
                .anyMatch(node -> node.getNodeId() == self().getNodeId()
                        && node.getRaftAddress().equals(self().getRaftAddress()));
    }

    /** Null if that node does not answer at this address. */
    private @Nullable HelloResponse ask(int id, String address) {
        try {
            HelloResponse answer = channels.node(address, HELLO_TIMEOUT_MS).hello(greetings.to(id));
            if (answer.getNode().getNodeId() == id) {
                return answer;
            }
            LOG.warn(
                    "{} is node {}, not node {}: check cluster.initial-nodes and node.host",
                    address,
                    answer.getNode().getNodeId(),
                    id);
        } catch (StatusRuntimeException e) {
            LOG.debug("node {} at {} does not answer: {}", id, address, e.getStatus());
        }
        return null;
    }

    /**
     * Whether a node that has answered without a cluster really has none. Older versions also answer so while they load their data, but
     * they greet other nodes in that time only if they look for a cluster.
     *
     * @param callers as they were before the node was asked
     */
    private static boolean isLooking(NodeRow node, Map<Integer, HelloRequest> callers) {
        HelloRequest greeting = callers.get(node.getNodeId());
        return greeting != null && greeting.getNode().getIncarnation().equals(node.getIncarnation());
    }

    private @Nullable HelloRequest callerWithCluster() {
        return greetings.callers().values().stream()
                .filter(caller -> !caller.getClusterId().isEmpty())
                .findFirst()
                .orElse(null);
    }

    private void remind(@Nullable HelloRequest claim, long answered, int others) {
        if (!identity.clusterId().isEmpty()) {
            LOG.warn(
                    "waiting to join cluster {}, which needs a majority of the nodes that vote on its metadata."
                            + " If that majority is lost for good, run 'holdfast node recover' on a survivor (docs/operate/recovery.md)",
                    identity.clusterId());
        } else if (claim != null) {
            LOG.warn(
                    "waiting to join cluster {}: its node {} has called, but does not answer at {}",
                    claim.getClusterId(),
                    claim.getNode().getNodeId(),
                    claim.getNode().getNodeAddress());
        } else if (answered < others) {
            LOG.warn("waiting for the other nodes in cluster.initial-nodes: {} of {} have answered", answered, others);
        } else {
            LOG.warn("no node of cluster.initial-nodes has data. If they had a cluster, check node.data-dir and the"
                    + " volumes, or start its other nodes. To form a new cluster, run 'holdfast cluster init'");
        }
    }

    private Formation form(List<HelloResponse> answers) {
        Formation.Builder formation = Formation.newBuilder()
                .setClusterId(UUID.randomUUID().toString())
                .setPartitionEngine(engine)
                .addMembers(self());
        answers.forEach(answer -> formation.addMembers(answer.getNode()));
        return formation.build();
    }

    /** Null if the node must wait. It joins only a cluster with a leader, so until then it is free to join the result of a recovery. */
    private @Nullable Outcome adopt(HelloResponse answer, @Nullable Formation stored) throws IOException {
        Formation formation = answer.getFormation();
        if (ClusterIds.isSuperseded(formation.getClusterId(), identity.clusterId())) {
            return null;
        }
        boolean isNew = stored == null || ClusterIds.isSuperseded(stored.getClusterId(), formation.getClusterId());
        if (!isNew && !identity.clusterId().equals(formation.getClusterId())) {
            throw new IOException("this node belongs to cluster " + identity.clusterId() + ", but node "
                    + answer.getNode().getNodeId() + " belongs to " + formation.getClusterId()
                    + ": correct cluster.initial-nodes or node.data-dir");
        }
        checkEngine(formation);
        if (isNew) {
            identity.storeFormation(formation);
        }
        boolean founder = isFounder(formation);
        if (!founder && answer.getMetadataLeaderNode() == 0) {
            return null;
        }
        LOG.info("{} cluster {}", founder ? "found" : "joining", formation.getClusterId());
        return outcome(formation, founder ? formation.getMembersList() : answer.getMetadataPeersList());
    }

    private void checkEngine(Formation formation) {
        // This node may have been down since before the change.
        if (formation.getPartitionEngine() != engine
                && !formation.getHasChangedEngine()
                && askInitialNodes().stream()
                        .noneMatch(answer -> answer.getFormation().getHasChangedEngine())) {
            throw new ConfigException("set partitions.engine to " + Engines.name(formation.getPartitionEngine())
                    + ", as the cluster was formed with it: this node has " + Engines.name(engine));
        }
    }

    private boolean isFounder(Formation formation) {
        return formation.getMembersList().stream()
                .anyMatch(member -> member.getNodeId() == self().getNodeId()
                        && member.getIncarnation().equals(self().getIncarnation()));
    }

    private Outcome outcome(Formation formation, List<NodeRow> peers) {
        isFound = true;
        return new Outcome(formation, List.copyOf(peers), isFounder(formation));
    }
}
