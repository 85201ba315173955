package io.holdfast.node;

import com.google.common.collect.Maps;
import io.holdfast.consensus.metadata.Engines;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.RecoveredMetadata;
import io.holdfast.consensus.metadata.StoredMetadata;
import io.holdfast.consensus.partition.LaterSegments;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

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

    /** @param steps have the lock and the tables */
    NodeRecovery(Path data, StateTables tables, Steps steps) throws IOException {
        this.data = data;
        this.tables = tables;
        this.steps = steps;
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
            Path directory = data.toAbsolutePath();
            if (Files.notExists(directory.resolve(DataFolders.STATE))) {
                throw new IOException("name the node.data-dir of a survivor: " + directory + " has no folder 'state'");
            }
            steps.started("directory lock", DirectoryLock.takeFromStoppedNode(directory));
            DataFormat format = DataFormat.check(directory);
            try (NativeFolder libraries = NativeFolder.of(directory)) {
                return new NodeRecovery(
                        directory, steps.started("state tables", format.openTables(libraries.path())), steps);
            }
        } catch (IOException | RuntimeException e) {
            steps.stopAll();
            throw e;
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
        List<PartitionAssignment> partitions = image.topicsIncludingDeleted().values().stream()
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
                image.topicsIncludingDeleted().size(),
                partitions.size(),
                (int) replicas,
                (int) unknown);
    }

    /** What is damaged in the Raft log, the vote or the members of the metadata; null if nothing is. */
    public @Nullable String damage() throws IOException {
        ReplicaRow row = identity.replica(GroupId.METADATA);
        try {
            if (row != null && row.getOpened()) {
                NodeGroups.verifyMetadata(data, readable().checkpointIndex());
            }
            return null;
        } catch (DamagedLogException e) {
            return e.getMessage();
        }
    }

    /** The other nodes of the cluster, as far as this one knows. A founder counts, because its registration may be unreadable. */
    Set<Integer> otherNodes() throws IOException {
        MetadataImage image = readable().image();
        Set<Integer> nodes = new TreeSet<>();
        formation.getMembersList().forEach(founder -> nodes.add(founder.getNodeId()));
        image.clusterNodes().removed().forEach(removed -> nodes.remove(removed.getNodeId()));
        nodes.addAll(image.nodes().keySet());
        nodes.remove(nodeId());
        return nodes;
    }

    StoredMetadata readable() throws IOException {
        boolean hasLog = identity.replica(GroupId.METADATA) != null;
        return StoredMetadata.read(tables, hasLog ? NodeGroups.metadataLog(data) : null);
    }

    private StoredMetadata metadata() throws IOException {
        StoredMetadata stored = readable();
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
        store(recovered());
    }

    /**
     * As {@link #recover}, for a single node whose checkpoints may have gone back. All partitions skip offsets at the next start. Their
     * replicas are sealed, so that they accept no record before that. It takes several writes, so the tables must be a copy.
     */
    void recoverWithPartitions() throws IOException {
        MetadataImageRow row = RecoveredMetadata.withSkippedOffsets(recovered());
        for (TopicRow topic : row.getTopics().getTopicsList()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                seal(MetadataImage.group(topic, p), topic.getAssignments(p));
            }
        }
        store(row);
    }

    /** Copies the segments that the next start may cut to the same place in another folder. */
    void copyLaterSegments(Path aside) throws IOException {
        for (TopicRow topic : readable().image().topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                LaterSegments.copy(
                        tables,
                        MetadataImage.group(topic, p),
                        data.resolve(DataFolders.PARTITIONS),
                        aside.resolve(DataFolders.PARTITIONS));
            }
        }
    }

    private void seal(GroupId group, PartitionAssignment partition) throws IOException {
        ReplicaRow known = identity.replica(group);
        ReplicaRow.Builder row = known != null
                ? known.toBuilder()
                : NodeIdentity.unopenedReplica(List.of(MetadataImage.peer(identity.self()))).toBuilder()
                        .setEngine(Engines.of(partition, formation.getPartitionEngine()));
        identity.storeReplica(
                group, row.setSealedForRecovery(partition.getRecovery().getId()).build());
    }

    private MetadataImageRow recovered() throws IOException {
        return RecoveredMetadata.of(metadata(), nodeId(), engines(), WallClock.millis());
    }

    private void store(MetadataImageRow recovered) throws IOException {
        identity.storeRecovery(
                formation.toBuilder()
                        .setClusterId(ClusterIds.afterRecovery(clusterId()))
                        .clearMembers()
                        .addMembers(identity.self())
                        .build(),
                recovered);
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
