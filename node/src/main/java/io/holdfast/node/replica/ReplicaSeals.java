package io.holdfast.node.replica;

import io.holdfast.consensus.metadata.Engines;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's part in the hand-over of a partition to another engine (docs/design/engine-move.md). A sealed replica is hibernated, and has
 * promised to stay closed until the metadata have decided the hand-over. The seal is in the replica's row, so it survives a crash. The row
 * and the checkpoint then have the whole state of the replica, and no engine's files are needed.
 *
 * <p>Any thread. Sealing and releasing block, and hold the replica's monitor.
 */
public final class ReplicaSeals {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSeals.class);
    private static final String FAILED = "it cannot change its engine: ";

    private final LocalReplicas replicas;
    private final GroupHosts hosts;
    private final PartitionHost partitions;
    private final NodeIdentity identity;
    private final ClusterState state;

    public ReplicaSeals(
            LocalReplicas replicas,
            GroupHosts hosts,
            PartitionHost partitions,
            NodeIdentity identity,
            ClusterState state) {
        this.replicas = replicas;
        this.hosts = hosts;
        this.partitions = partitions;
        this.identity = identity;
        this.state = state;
    }

    public boolean isSealed(GroupId group) {
        return replicas.seals().containsKey(group);
    }

    /** Whether this node should lead the hand-over of a replica now. The new engine opens it at once, and Ratis has a limit. */
    public boolean hasRoomFor(PartitionReplica replica) {
        return !replica.hasSharedLog() || replicas.hasRoomOnRatis(false);
    }

    /** Opens a hibernated replica for its hand-over, with the higher limit for peers. Otherwise it could not leave a node that is full. */
    public void openToLeave(PartitionReplica replica) throws IOException {
        replicas.open(replica, true);
    }

    /**
     * Seals a replica, if it is a member and has applied its whole log, which ends with this entry.
     *
     * @return whether the replica is sealed for this hand-over, at this entry
     * @throws IOException also if the other engine cannot take the replica. The partition must then stay where it is
     */
    public boolean seal(PartitionReplica replica, long handOver, EntryId end) throws IOException {
        ReplicatedGroup handle = replica.group();
        GroupId group = handle.group();
        synchronized (replica) {
            Long sealedFor = replicas.seals().get(group);
            if (sealedFor != null) {
                return sealedFor == handOver && handle.logEnd().equals(end);
            }
            if (state.replica(group) != replica
                    || isDecided(state.image(), group, handOver)
                    || !replica.isOpen()
                    || replica.damage() != null
                    || !handle.isMember()
                    || handle.appliedIndex() != end.index()
                    || !handle.logEnd().equals(end)) {
                return false;
            }
            prepareOtherEngine(replica);
            replicas.hibernate(replica, handOver);
            return isSealed(group) && handle.logEnd().equals(end);
        }
    }

    /** This node's metadata may not show the target yet. */
    private void prepareOtherEngine(PartitionReplica replica) throws IOException {
        if (!replica.hasSharedLog()) {
            hosts.prepareFor(PartitionEngine.PARTITION_ENGINE_SHARED);
        } else if (!replicas.hasRoomOnRatis(true)) {
            throw new IOException("node " + state.nodeId() + " has reached partitions.open-max");
        }
    }

    private static boolean isDecided(MetadataImage image, GroupId group, long handOver) {
        PartitionAssignment partition = image.partition(group);
        return image.version() >= handOver && (partition == null || partition.getHandOver() != handOver);
    }

    /** The sealed replicas that {@link #release} would open. */
    public List<PartitionReplica> decided() {
        List<PartitionReplica> decided = new ArrayList<>();
        replicas.seals().forEach((group, handOver) -> {
            PartitionReplica replica = state.replica(group);
            if (replica != null && mayRelease(state.image(), group, handOver)) {
                decided.add(replica);
            }
        });
        return decided;
    }

    /** After a start, the image can be older than one on which a release has begun to act. The replica of a deleted topic stays sealed. */
    private boolean mayRelease(MetadataImage image, GroupId group, long handOver) {
        return !state.isLoading() && isDecided(image, group, handOver) && image.partition(group) != null;
    }

    /**
     * Opens a sealed replica on the engine that the metadata name, if they have decided its hand-over. The last step removes the seal from
     * the row. So after a failure or a crash, the next call repeats all steps.
     */
    public void release(PartitionReplica replica) throws IOException {
        GroupId group = replica.group().group();
        synchronized (replica) {
            Long handOver = replicas.seals().get(group);
            if (handOver == null || state.replica(group) != replica || state.isLoading()) {
                return;
            }
            MetadataImage image = state.image();
            PartitionAssignment partition = image.partition(group);
            if (partition == null || !isDecided(image, group, handOver)) {
                return;
            }
            try {
                unseal(replica, Engines.of(partition, state.formedWith()), partition.getEngineSince() > handOver);
            } catch (IOException | RuntimeException e) { // if this lasts, the cluster replaces the replica
                state.damaged().add(group, FAILED + e.getMessage());
                throw e;
            }
            if (state.damaged().here().getOrDefault(group, "").startsWith(FAILED)) {
                state.damaged().remove(group);
            }
            replicas.seals().remove(group);
            replicas.reopen(replica);
        }
    }

    private void unseal(PartitionReplica replica, PartitionEngine engine, boolean hasMoved) throws IOException {
        GroupId group = replica.group().group();
        ReplicaRow row = row(group);
        if (hasMoved) {
            partitions.move(replica, hosts.use(group, engine));
            hosts.deleteOutside(group, engine);
            row = hosts.withEngine(row, engine).toBuilder()
                    .clearPeers()
                    .addAllPeers(row.getHibernation().getMembersList())
                    .build();
            LOG.info(
                    "{} continues on the engine {} after entry {}",
                    group,
                    Engines.name(engine),
                    replica.group().logEnd());
        }
        // Not hibernated: leases, transactions and members of consumer groups need a leader, also after a crash.
        identity.storeReplica(
                group, row.toBuilder().clearSealedFor().clearHibernation().build());
        hosts.moved(group, engine);
    }

    private ReplicaRow row(GroupId group) throws IOException {
        ReplicaRow row = identity.replica(group);
        if (row == null) {
            throw new IOException("the row of the replica of " + group + " is missing");
        }
        return row;
    }
}
