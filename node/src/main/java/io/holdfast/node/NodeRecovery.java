package io.holdfast.node;

import com.google.common.collect.Maps;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.RecoveredMetadata;
import io.holdfast.consensus.metadata.StoredMetadata;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.record.WallClock;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Recovers the metadata in the data directory of a stopped node (docs/design/recovery.md). It holds the lock of the directory. Each change
 * is one write to the state tables, so a crash leaves the directory either unchanged or recovered. One thread.
 */
public final class NodeRecovery implements Closeable {
    private final Steps steps;
    private final Path data;
    private final StateTables tables;
    private final NodeIdentity identity;
    private final Formation formation;

    /**
     * What a recovery from this node keeps.
     *
     * @param term of the last metadata entry
     * @param index of that entry
     * @param replicas partitions that the metadata assign to this node
     * @param unknownReplicas replicas on this node for which the metadata have no place
     */
    public record Plan(
            long term,
            long index,
            Instant lastChange,
            List<Integer> nodes,
            int topics,
            int partitions,
            int replicas,
            int unknownReplicas) {}

    private NodeRecovery(Path data, Steps steps) throws IOException {
        this.data = data;
        this.steps = steps;
        checkDirectory(data);
        try {
            steps.started("directory lock", DirectoryLock.take(data));
        } catch (ConfigException e) {
            throw new IOException("stop the node first: another process uses the data directory " + data, e);
        }
        DataFormat.check(data);
        try (NativeFolder libraries = NativeFolder.of(data)) {
            tables = steps.started("state tables", StateTables.open(data.resolve("state"), libraries.path()));
        }
        NodeIdentity stored = NodeIdentity.read(tables);
        Formation cluster = stored == null ? null : stored.formation();
        if (stored == null || cluster == null) {
            throw new IOException("choose another node: the one in " + data + " has never joined a cluster");
        }
        identity = stored;
        formation = cluster;
    }

    /** @throws IOException also if the node runs, or the directory belongs to no cluster */
    public static NodeRecovery open(Path data) throws IOException {
        Steps steps = new Steps();
        try {
            return new NodeRecovery(data.toAbsolutePath(), steps);
        } catch (IOException | RuntimeException e) {
            steps.stopAll();
            throw e;
        }
    }

    private static void checkDirectory(Path data) throws IOException {
        Path state = data.resolve("state");
        if (Files.notExists(state)) {
            throw new IOException("name the node.data-dir of a survivor: " + data + " has no folder 'state'");
        }
        String owner = Files.getOwner(state).getName();
        if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
            throw new IOException(
                    "run it as the user " + owner + ": the node could not change files that root creates in " + data);
        }
    }

    public int nodeId() {
        return identity.self().getNodeId();
    }

    public String clusterId() {
        return identity.clusterId();
    }

    /** Whether an earlier run has recovered the metadata from this node, and the node has not completed a start since. */
    public boolean isRecovered() throws IOException {
        return identity.isRecovering() && formation.getMembersCount() > 0;
    }

    /** @throws IOException if the metadata cannot be recovered from this node */
    public Plan plan() throws IOException {
        StoredMetadata stored = metadata();
        MetadataImage image = stored.image();
        List<PartitionAssignment> partitions = image.topics().values().stream()
                .flatMap(topic -> topic.getAssignmentsList().stream())
                .toList();
        long replicas = partitions.stream()
                .filter(partition -> partition.getReplicaNodesList().contains(nodeId()))
                .count();
        long unknown = engines().keySet().stream()
                .filter(group -> !image.needs(group, nodeId()))
                .count();
        return new Plan(
                stored.last().term(),
                stored.last().index(),
                Instant.ofEpochMilli(stored.nowMs()),
                List.copyOf(image.nodes().keySet()),
                image.topics().size(),
                partitions.size(),
                (int) replicas,
                (int) unknown);
    }

    private StoredMetadata metadata() throws IOException {
        boolean hasLog = identity.replica(GroupId.METADATA) != null;
        StoredMetadata stored = StoredMetadata.read(tables, hasLog ? NodeGroups.metadataLog(data) : null);
        if (stored.image().nodes().isEmpty()) {
            throw new IOException("choose another node: node " + nodeId() + " has no metadata");
        }
        if (stored.image().clusterNodes().isRemoved(identity.self())) {
            throw new IOException("choose another node: node " + nodeId() + " was removed from the cluster");
        }
        return stored;
    }

    private Map<GroupId, PartitionEngine> engines() throws IOException {
        return Maps.transformValues(
                Maps.filterKeys(identity.replicas(), GroupId::isPartition),
                row -> row.hasEngine() ? row.getEngine() : formation.getPartitionEngine());
    }

    /** Makes this node the only voter of the metadata group, in a cluster with a new id. */
    public void recover() throws IOException {
        identity.storeRecovery(
                formation.toBuilder()
                        .setClusterId(ClusterIds.afterRecovery(clusterId()))
                        .clearMembers()
                        .addMembers(identity.self())
                        .build(),
                RecoveredMetadata.of(metadata(), nodeId(), engines(), WallClock.millis()));
    }

    /** @throws IOException unless a recovery of this node's cluster can have made the id */
    public void checkAdoptable(String id) throws IOException {
        if (!ClusterIds.original(id).equals(ClusterIds.original(clusterId()))
                || ClusterIds.recoveries(id) < Math.max(1, ClusterIds.recoveries(clusterId()))) {
            throw new IOException("name the new cluster id that the recovery has printed: '" + id
                    + "' does not continue cluster " + clusterId());
        }
    }

    /** Discards the metadata of this node, so that it joins the recovered cluster with its replicas. No effect if it has the id. */
    public void adopt(String id) throws IOException {
        checkAdoptable(id);
        if (!id.equals(clusterId())) {
            identity.storeRecovery(
                    formation.toBuilder().setClusterId(id).clearMembers().build(), null);
        }
    }

    @Override
    public void close() {
        steps.stopAll();
    }
}
