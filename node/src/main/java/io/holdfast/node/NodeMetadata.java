package io.holdfast.node;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.metadata.ClusterFormation;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.MetadataFolder;
import io.holdfast.node.metadata.MetadataFollower;
import io.holdfast.node.metadata.MetadataOpening;
import io.holdfast.node.metadata.MetadataRepair;
import io.holdfast.node.metadata.NodeRegistration;
import io.holdfast.node.peer.RemoteCheckpoints;
import io.holdfast.node.upgrade.LevelMigration;
import io.holdfast.node.upgrade.UnmigratedNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.IntFunction;

/** A node's replica of the metadata, and the parts that follow, repair and change it. Immutable after the constructor. */
final class NodeMetadata {
    /** Within this time, the running nodes of a cluster call a node that has started. */
    private static final Duration CALL_PATIENCE = Duration.ofSeconds(10);

    final MetadataReplica replica;
    final MetadataClient client;
    final RemoteCheckpoints checkpoints;

    private final NodeFoundation base;
    private final ClusterState state;
    private final MetadataFollower follower;
    /** Whether the node is a founder, and the start has found its replica intact. */
    private final boolean wasMember;

    /** Opens the replica. */
    NodeMetadata(
            NodeFoundation base,
            ClusterFormation.Outcome formation,
            ClusterState state,
            GroupHost raft,
            GroupEvents events,
            Steps steps)
            throws IOException, InterruptedException {
        this.base = base;
        this.state = state;
        NodeThreads threads = base.threads;
        IntFunction<String> addresses = this::nodeAddress;
        checkpoints = new RemoteCheckpoints(base.channels, addresses);
        MetadataOpening opening = new MetadataOpening(
                raft, new MetadataFolder(NodeGroups.metadataFolder(base.data)), base.identity, formation);
        replica = opening.open(
                base.tables,
                checkpoints,
                events,
                threads.blocking,
                threads.cluster,
                image -> threads.timer.execute(() -> state.publish(image)));
        state.publish(replica.image()); // at once, because it says which nodes Raft must not reach
        wasMember = formation.founder() && !replica.isDamaged();
        base.nodeOperations.joined(formation.formation(), replica, state);
        follower = new MetadataFollower(
                replica,
                base.config.initialNodes().keySet(),
                base.greetings,
                addresses,
                base.channels,
                threads.cluster,
                threads.timer);
        MetadataRepair repair =
                new MetadataRepair(replica, opening, follower, state.damaged(), base.data, threads.reconciler);
        steps.started("metadata repair", repair)
                .start(Objects.requireNonNullElse(base.config.formAfter(), CALL_PATIENCE));
        client = new MetadataClient(replica, follower, state, base.channels, threads.timer);
    }

    /** Call it once, when Raft accepts connections. */
    void follow(Steps steps) {
        follower.start();
        steps.started("metadata follower", follower);
    }

    /** See {@link NodeRegistration#run}. */
    void register(NodeRow self) throws IOException, InterruptedException {
        new NodeRegistration(self, base.config.initialNodes(), base.greetings, base.channels, replica, state)
                .run(wasMember);
    }

    /** Blocks until the cluster and the data directory have a feature level at which a node serves. */
    void migrate() throws IOException, InterruptedException {
        new LevelMigration(base.config.initialNodes(), base.greetings, base.channels, replica, client, state).run();
        if (!base.format.supports(FeatureLevel.SERVED) && UnmigratedNodes.existIn(state.image())) {
            replica.storeImage(); // the next start opens partitions at once
        }
        base.format.raiseTo(state.image().clusterNodes().featureLevel());
    }

    /** The address from the metadata. Before the node has metadata, the one from which that node has called, or the configured one. */
    private String nodeAddress(int node) {
        String known = state.nodeAddress(node);
        if (known.isEmpty()) {
            known = base.greetings.addressOf(node);
        }
        return known.isEmpty() ? base.config.initialNodes().getOrDefault(node, "") : known;
    }
}
