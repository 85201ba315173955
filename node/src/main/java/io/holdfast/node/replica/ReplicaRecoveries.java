package io.holdfast.node.replica;

import com.google.common.collect.MapMaker;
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
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.v1.DroppedRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private static final int RANGES_LISTED = 1_000;

    private final LocalReplicas replicas;
    private final GroupHosts hosts;
    private final PartitionHost partitions;
    private final NodeIdentity identity;
    private final ClusterState state;
    private final Map<PartitionReplica, Verified> verified =
            new MapMaker().weakKeys().makeMap();

    private final Map<PartitionReplica, List<OffsetRange>> dropped =
            new MapMaker().weakKeys().makeMap();

    /** The files of a sealed replica, apart from the entries after damage of its Raft log. */
    private enum Verified {
        INTACT,
        DAMAGED,
        UNUSABLE
    }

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

    /** Empty if the replica waits for its first copy, or is no part of its group any more. Changes nothing. */
    public Optional<ListedSurvivor> describe(PartitionReplica replica) throws IOException {
        ReplicatedGroup handle = replica.group();
        GroupId group = handle.group();
        synchronized (replica) {
            if (state.replica(group) != replica || replicas.isLeftBehind(replica)) {
                return Optional.empty();
            }
            SurvivingReplica.End end = end(replica);
            if (end.entry().index() == 0 && !replicas.votes(handle)) {
                return Optional.empty();
            }
            ListedSurvivor.Builder listed = ListedSurvivor.newBuilder()
                    .setPartition(PartitionName.newBuilder()
                            .setTopicId(group.topicId())
                            .setPartition(group.partition()))
                    .setAppliedOffset(end.appliedOffset())
                    .setLastAppendMs(end.appendMs())
                    .setKnowsLeader(handle.leaderNode() != 0)
                    .setIsSealed(replicas.recoverySeals().containsKey(group))
                    .setIsUnusable(verified.get(replica) == Verified.UNUSABLE);
            handle.voterSets().forEach(names -> listed.addVoterSetsBuilder().addAllNames(names));
            addDamage(replica, replica.damage() != null ? replica.damage() : end.damage(), listed);
            return Optional.of(listed.setSurvivor(Survivor.newBuilder()
                            .setNodeId(state.nodeId())
                            .setIncarnation(identity.self().getIncarnation())
                            .setLastTerm(end.entry().term())
                            .setLastIndex(end.entry().index())
                            .setEndOffset(end.offset())
                            .setIsDamaged(hasDamagedRecords(
                                    replica, !listed.getStoppedBy().isEmpty())))
                    .build());
        }
    }

    /** Until its files are verified, a stopped replica is taken to have only a damaged Raft log. */
    private boolean hasDamagedRecords(PartitionReplica replica, boolean isStopped) {
        Verified known = verified.get(replica);
        return known == null ? !isStopped && isReported(replica) : known != Verified.INTACT;
    }

    private boolean isReported(PartitionReplica replica) {
        return state.damaged().here().containsKey(replica.group().group());
    }

    private SurvivingReplica.End end(PartitionReplica replica) throws IOException {
        boolean isWorking = replica.isOpen() && replica.damage() == null;
        try {
            SurvivingReplica.End end = new SurvivingReplica(partitions, replica).end();
            if (!isWorking || end.damage() == null) {
                return end;
            }
        } catch (IOException | IllegalStateException e) {
            if (!isWorking && !(e instanceof DamagedLogException) && !(e instanceof IllegalStateException)) {
                throw e;
            }
        }
        // The log of a working group changes while it is read.
        return new SurvivingReplica.End(
                replica.group().logEnd(),
                replica.highWatermark(),
                replica.highWatermark(),
                0,
                isWorking ? null : "its files cannot be read");
    }

    /** @param damage that is known to stop the replica; null if there is none */
    private void addDamage(PartitionReplica replica, @Nullable String damage, ListedSurvivor.Builder to)
            throws IOException {
        try {
            if (!replica.isOpen()) {
                replicas.witnesses().check(replica);
            }
            if (damage != null) {
                to.setStoredEnd(LocalReplicas.lastEntry(new SurvivingReplica(partitions, replica).storedEnd()))
                        .setStoppedBy(damage);
            }
        } catch (DamagedLogException endIsUnknown) {
            to.setStoppedBy(damage != null ? damage : String.valueOf(endIsUnknown.getMessage()));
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
                verified.put(replica, Verified.UNUSABLE);
                new SurvivingReplica(partitions, replica).checkOpens();
                verified.put(replica, Verified.DAMAGED);
            }
            replica.log().verify(true); // it can take hours, for which a plan must not wait
            verified.put(replica, Verified.INTACT);
        } catch (DamagedLogException | IllegalStateException e) {
            // A recovery can drop the damaged records. To give up all of them, the operator must accept an empty
            // partition.
            if (e instanceof DamagedLogException && partitions.lastWrittenMs(group) != 0) {
                verified.put(replica, Verified.DAMAGED);
            }
            LOG.error("the surviving replica of {} is damaged: {}", group, e.getMessage());
            state.damaged().add(group, String.valueOf(e.getMessage()));
        }
        PartitionAssignment partition = state.image().partition(group);
        // If the intact replica has failed meanwhile, only an operator may choose another one.
        boolean mustBeIntact = partition != null && Recoveries.isLossless(partition);
        return describe(replica)
                .filter(one ->
                        mustBeIntact ? one.getStoppedBy().isEmpty() && !isReported(replica) : !one.getIsUnusable())
                .map(ListedSurvivor::getSurvivor);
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
            List<OffsetRange> lost = new SurvivingReplica(partitions, replica)
                    .continueAlone(partition, hosts.use(group, LocalReplicas.engineOf(replica)), self);
            dropped.put(replica, lost);
            if (!lost.isEmpty()) {
                LOG.error("{} has lost the damaged records in {}", group, lost);
            }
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
            verified.remove(replica);
            replicas.repaired(group);
            LOG.warn(
                    "{} has lost its majority, and continues on this node at offset {}",
                    group,
                    Recoveries.isLossless(partition) ? recovery.getSurvivor().getEndOffset() : recovery.getOffset());
        }
        replica.activate();
    }

    /** The damaged records that the last recoveries since the start have dropped. */
    public List<DroppedRecords> dropped() {
        List<DroppedRecords> all = new ArrayList<>();
        dropped.forEach((replica, ranges) -> {
            GroupId group = replica.group().group();
            TopicRow topic = state.image().topicIncludingDeleted(group.topicId());
            if (topic != null) {
                ranges.stream()
                        .limit(RANGES_LISTED)
                        .forEach(range -> all.add(DroppedRecords.newBuilder()
                                .setTopic(topic.getName())
                                .setPartition(group.partition())
                                .setFromOffset(range.from())
                                .setUntilOffset(range.until())
                                .build()));
            }
        });
        return all;
    }
}
