package io.holdfast.node.replica;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.SurvivingReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.ListedSurvivor;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A survivor's part in the recovery of a partition (docs/design/recovery.md). A sealed replica stays closed, also after a crash, until it is
 * chosen or deleted. Any thread. Methods block, and hold the replica's monitor.
 */
public final class ReplicaRecoveries {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecoveries.class);
    private static final long CHECKPOINT_SECONDS = 10;

    private final LocalReplicas replicas;
    private final GroupHosts hosts;
    private final PartitionHost partitions;
    private final NodeIdentity identity;
    private final ClusterState state;

    public ReplicaRecoveries(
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

    /** Empty if the partition cannot continue from this replica: it has stopped, or waits for its first copy. Changes nothing. */
    public Optional<ListedSurvivor> describe(PartitionReplica replica) throws IOException {
        ReplicatedGroup handle = replica.group();
        GroupId group = handle.group();
        synchronized (replica) {
            if (state.replica(group) != replica || replica.damage() != null || replicas.isLeftBehind(replica)) {
                return Optional.empty();
            }
            SurvivingReplica.End end = end(replica);
            if (end == null || (end.entry().index() == 0 && !replicas.votes(handle))) {
                return Optional.empty();
            }
            ListedSurvivor.Builder listed = ListedSurvivor.newBuilder()
                    .setPartition(PartitionName.newBuilder()
                            .setTopicId(group.topicId())
                            .setPartition(group.partition()))
                    .setLastAppendMs(end.appendMs())
                    .setKnowsLeader(handle.leaderNode() != 0)
                    .setIsSealed(replicas.recoverySeals().containsKey(group))
                    .setSurvivor(Survivor.newBuilder()
                            .setNodeId(state.nodeId())
                            .setIncarnation(identity.self().getIncarnation())
                            .setLastTerm(end.entry().term())
                            .setLastIndex(end.entry().index())
                            .setEndOffset(end.offset())
                            .setIsDamaged(state.damaged().here().containsKey(group)));
            handle.voterSets().forEach(names -> listed.addVoterSetsBuilder().addAllNames(names));
            return Optional.of(listed.build());
        }
    }

    /** Null if the Raft log is damaged. */
    private SurvivingReplica.@Nullable End end(PartitionReplica replica) throws IOException {
        try {
            return new SurvivingReplica(partitions, replica).end();
        } catch (IOException | IllegalStateException e) {
            if (replica.isOpen()) { // the log of a working group changes while it is read
                return new SurvivingReplica.End(replica.group().logEnd(), replica.highWatermark(), 0);
            }
            if (e instanceof DamagedLogException || e instanceof IllegalStateException) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Closes a replica for a recovery, unless that is over.
     *
     * @return whether the replica is sealed. A change of the engine must end first
     */
    public boolean seal(PartitionReplica replica, long recovery) throws IOException {
        GroupId group = replica.group().group();
        synchronized (replica) {
            PartitionAssignment partition = state.image().partition(group);
            ReplicaRow row = row(replica);
            if (state.replica(group) != replica
                    || partition == null
                    || !Recoveries.isUnderWay(partition)
                    || row.getRecoveredBy() == recovery
                    || replicas.seals().containsKey(group)
                    || replicas.isLeftBehind(replica)) {
                return false;
            }
            identity.storeReplica(
                    group, row.toBuilder().setSealedForRecovery(recovery).build());
            replicas.recoverySeals().put(group, recovery);
            if (replica.isOpen()) {
                // Only for readers, who get the last checkpoint of a closed replica.
                replica.group()
                        .checkpoint()
                        .orTimeout(CHECKPOINT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(failure -> null)
                        .join();
                partitions.close(replica);
                state.closed(replica);
            }
            return true;
        }
    }

    private ReplicaRow row(PartitionReplica replica) throws IOException {
        ReplicaRow row = identity.replica(replica.group().group());
        return row != null
                ? row
                : hosts.withEngine(
                        NodeIdentity.unopenedReplica(replica.group().members()), LocalReplicas.engineOf(replica));
    }

    /** As {@link #describe}, after a check of all files of a sealed replica. */
    public Optional<Survivor> verify(PartitionReplica replica) throws IOException {
        GroupId group = replica.group().group();
        try {
            synchronized (replica) {
                if (state.replica(group) != replica) {
                    return Optional.empty();
                }
                new SurvivingReplica(partitions, replica).checkOpens();
            }
            replica.log().verify(true); // it can take hours, for which a plan must not wait
        } catch (DamagedLogException | IllegalStateException e) {
            LOG.error("the surviving replica of {} is damaged: {}", group, e.getMessage());
            state.damaged().add(group, String.valueOf(e.getMessage()));
        }
        return describe(replica).map(ListedSurvivor::getSurvivor);
    }

    /**
     * Opens the chosen replica as the only member of its group. The last write removes the seal, so the next call after a failure or a crash
     * repeats all steps. Later calls have no effect.
     */
    public void continueAlone(PartitionReplica replica, PartitionAssignment partition) throws IOException {
        GroupId group = replica.group().group();
        PartitionRecovery recovery = partition.getRecovery();
        synchronized (replica) {
            if (!seal(replica, recovery.getId())) {
                return;
            }
            Peer self = MetadataImage.peer(identity.self());
            new SurvivingReplica(partitions, replica)
                    .continueAlone(partition, hosts.use(group, LocalReplicas.engineOf(replica)), self);
            identity.storeReplica(
                    group,
                    row(replica).toBuilder()
                            .clearPeers()
                            .addPeers(MetadataImage.row(self))
                            .setOpened(true)
                            .clearHibernation()
                            .clearSealedForRecovery()
                            .setRecoveredBy(recovery.getId())
                            .build());
            replicas.recoverySeals().remove(group);
            if (recovery.hasEmptyOn()) {
                state.damaged().remove(group);
            }
            LOG.warn("{} has lost its majority, and continues on this node at offset {}", group, recovery.getOffset());
        }
        replica.activate();
    }
}
