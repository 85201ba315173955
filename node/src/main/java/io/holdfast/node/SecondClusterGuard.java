package io.holdfast.node;

import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node that has formed a cluster of its own in the place of a member of another one. That happens if the only initial node starts
 * without its data while all other nodes are down: nothing tells this from a first start until they are back. Only the operator can decide
 * about the records that the node has acknowledged meanwhile, so a file in the data directory keeps the node from starting. Any thread.
 */
final class SecondClusterGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SecondClusterGuard.class);
    static final String FILE = "other-cluster";

    private final Path data;
    private final NodeRow self;
    private final Formation formation;
    private final ClusterState state;
    private final Consumer<String> onFatal;
    private final RateLimiter warnings = RateLimiter.create(1 / 60.0);

    SecondClusterGuard(Path data, NodeRow self, Formation formation, ClusterState state, Consumer<String> onFatal) {
        this.data = data;
        this.self = self;
        this.formation = formation;
        this.state = state;
        this.onFatal = onFatal;
    }

    /** @throws ConfigException if an earlier run of the node was stopped for this reason */
    static void checkNotFound(Path data) {
        if (Files.exists(data.resolve(FILE))) {
            throw new ConfigException(advice(data));
        }
    }

    /** Judges the greeting of a node of another cluster. */
    void greetedBy(HelloRequest other) {
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "node {} at {} calls this node, but belongs to cluster {} and not to {}",
                    other.getNode().getNodeId(),
                    other.getNode().getNodeAddress(),
                    other.getClusterId(),
                    formation.getClusterId());
        }
        boolean isExpectedByLiveCluster = other.getToNodeId() == self.getNodeId()
                && !other.getToIncarnation().isEmpty();
        if (isExpectedByLiveCluster && hasFormedAloneHere()) {
            try {
                Files.writeString(data.resolve(FILE), other.getClusterId() + "\n");
                DurableDirectory.force(data);
            } catch (IOException e) {
                LOG.error("cannot write {}, so the node will serve again when it is started", data.resolve(FILE), e);
            }
            onFatal.accept(advice(data));
        }
    }

    private boolean hasFormedAloneHere() {
        return formation.getMembersCount() == 1
                && ClusterIds.recoveries(formation.getClusterId()) == 0
                && formation.getMembers(0).getNodeAddress().equals(self.getNodeAddress())
                && state.image().nodes().size() == 1;
    }

    private static String advice(Path data) {
        return "this node has formed a cluster of its own, but another running cluster has a node with this id and"
                + " address. To join that cluster, run 'holdfast node repair " + data + " --rejoin'. The command sets"
                + " aside the records that this node acknowledged alone";
    }
}
