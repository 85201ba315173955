package io.holdfast.node.upgrade;

import com.google.common.base.Stopwatch;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.metadata.ClusterNodes;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Greetings;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.peer.NodeChannels;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a cluster that older versions have left at a lower level to {@link FeatureLevel#SERVED} (docs/design/cluster.md). Each starting node
 * runs it. The next step follows from the metadata alone, so any node can continue after a kill. One thread.
 */
public final class LevelMigration {
    private static final Logger LOG = LoggerFactory.getLogger(LevelMigration.class);

    private static final Duration WAIT_FOR_NODES = Duration.ofSeconds(10);
    private static final Duration REMIND_AFTER = Duration.ofSeconds(10);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);
    private static final long RETRY_MS = 100;

    /** Begins the incarnation that replaces a lost one, which cannot register. */
    private static final String LOST = "lost";

    private final Map<Integer, String> initialNodes;
    private final Greetings greetings;
    private final NodeChannels channels;
    private final MetadataReplica replica;
    private final MetadataClient metadata;
    private final ClusterState state;

    public LevelMigration(
            Map<Integer, String> initialNodes,
            Greetings greetings,
            NodeChannels channels,
            MetadataReplica replica,
            MetadataClient metadata,
            ClusterState state) {
        this.initialNodes = initialNodes;
        this.greetings = greetings;
        this.channels = channels;
        this.replica = replica;
        this.metadata = metadata;
        this.state = state;
    }

    /** Blocks until this node knows that the cluster has the level. Fails as {@link OlderNodes#check} does. */
    public void run() throws InterruptedException {
        Stopwatch waited = Stopwatch.createStarted();
        Duration remindAt = Duration.ZERO;
        while (!state.image().supports(FeatureLevel.SERVED)) {
            Set<Integer> answered = OlderNodes.check(channels, otherNodes(), greetings::to);
            List<NodeRow> older = state.image().nodes().values().stream()
                    .filter(node -> node.getFeatureLevel() < FeatureLevel.SERVED)
                    .toList();
            List<Integer> ids = older.stream().map(NodeRow::getNodeId).toList();
            if (waited.elapsed().compareTo(remindAt) >= 0) {
                remindAt = remindAt.plus(REMIND_AFTER);
                remind(ids);
            }
            try {
                if (older.isEmpty()) {
                    raise();
                } else if (waited.elapsed().compareTo(WAIT_FOR_NODES) >= 0
                        && Collections.disjoint(ids, answered)
                        && leadsWithout(ids)) {
                    older.forEach(this::skip);
                }
            } catch (CompletionException e) {
                LOG.debug("cannot raise the feature level yet", FutureFailures.of(e));
            }
            Thread.sleep(RETRY_MS);
        }
    }

    private Map<Integer, String> otherNodes() {
        Map<Integer, String> addresses = new HashMap<>(initialNodes);
        state.image().nodes().forEach((id, node) -> addresses.putIfAbsent(id, node.getNodeAddress()));
        addresses.remove(state.nodeId());
        return addresses;
    }

    private void remind(List<Integer> older) {
        LOG.info(
                "raising the feature level from {} to {} before the node serves. That needs a majority of the nodes"
                        + " on this version{}",
                state.image().clusterNodes().featureLevel(),
                FeatureLevel.SERVED,
                older.isEmpty() ? "" : ", and waits up to " + WAIT_FOR_NODES.toSeconds() + " s for nodes " + older);
    }

    /** The voters among the older nodes may be running where this node cannot call them, so they must be a minority. */
    private boolean leadsWithout(List<Integer> older) {
        List<Peer> voters = replica.voters();
        long olderVoters =
                voters.stream().filter(voter -> older.contains(voter.nodeId())).count();
        return replica.group().isReadyLeader() && 2 * olderVoters < voters.size();
    }

    private void skip(NodeRow node) {
        NodeRow.Builder row = UnmigratedNodes.rowOf(node).toBuilder();
        if (state.image().clusterNodes().isRemoved(node)) {
            row.setIncarnation(LOST + node.getIncarnation());
        }
        submit(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder().setNode(row)));
        LOG.warn(
                "the cluster goes on without node {}, which does not answer. Start it with this version, or run"
                        + " 'holdfast node remove {}'",
                node.getNodeId(),
                node.getNodeId());
    }

    private void raise() {
        ClusterNodes nodes = state.image().clusterNodes();
        List<NodeRow> lost = nodes.rows().values().stream()
                .filter(node -> node.getIncarnation().startsWith(LOST) && !nodes.isRemoved(node))
                .toList();
        if (!lost.isEmpty()) {
            submit(MetadataCommand.newBuilder()
                    .setBeginRecovery(BeginRecoveryCommand.newBuilder().addAllLost(lost)));
        }
        submit(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.SERVED)));
    }

    private void submit(MetadataCommand.Builder command) {
        metadata.submit(command.build(), COMMAND_TIMEOUT)
                .thenCompose(reply -> metadata.applied(reply.getIndex(), COMMAND_TIMEOUT))
                .join();
    }
}
