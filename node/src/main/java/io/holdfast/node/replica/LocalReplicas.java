package io.holdfast.node.replica;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Engines;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.HibernationRow;
import io.holdfast.internal.v1.LastEntry;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.RecoveryPhase;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partition replicas of this node. It adds them when the metadata assigns them, and opens, hibernates and deletes them. Their state is
 * stored, so that a restart continues from there. Opening and closing block. Only one thread at a time opens or closes a replica; it holds
 * the replica's monitor.
 */
public final class LocalReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final long RETRY_OPEN_NANOS = 5_000_000_000L;
    private static final double PEERS_SHARE = 1.5;
    /** A refused caller asks again within this time. */
    private static final long ROOM_WANTED_NANOS = 10_000_000_000L;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration SEALED_RETRY_AFTER = Duration.ofMillis(50);

    private final GroupHosts hosts;
    private final PartitionHost partitions;
    private final NodeIdentity identity;
    private final ClusterState state;
    private final PartitionReplica.Activator activator;
    private final int openMax;
    private final LogWitnesses witnesses;
    private final Map<GroupId, Long> failedOpens = new ConcurrentHashMap<>();
    /** The hand-over for which a replica is sealed; see {@link ReplicaSeals}. Changed under the replica's monitor. */
    private final Map<GroupId, Long> seals = new ConcurrentHashMap<>();

    /** The recovery for which a replica is sealed; see {@link ReplicaRecoveries}. Changed under the replica's monitor. */
    private final Map<GroupId, Long> recoverySeals = new ConcurrentHashMap<>();

    private volatile boolean isStopping;
    private volatile long roomWantedUntilNanos = System.nanoTime();

    /**
     * @param activator activates hibernated replicas; may be called as soon as a replica is added
     * @param openMax most open replicas on Ratis; each uses memory, threads and processor time
     */
    public LocalReplicas(
            GroupHosts hosts,
            PartitionHost partitions,
            NodeIdentity identity,
            ClusterState state,
            int openMax,
            PartitionReplica.Activator activator) {
        this.hosts = hosts;
        this.partitions = partitions;
        this.identity = identity;
        this.state = state;
        this.openMax = openMax;
        this.activator = activator;
        this.witnesses = new LogWitnesses(hosts, partitions, identity);
    }

    /** Whether all replicas have one Raft log. Their elections then share flushes and messages. */
    public boolean shareLog() {
        return hosts.isAllShared();
    }

    public LogWitnesses witnesses() {
        return witnesses;
    }

    Map<GroupId, Long> seals() {
        return seals;
    }

    Map<GroupId, Long> recoverySeals() {
        return recoverySeals;
    }

    static PartitionEngine engineOf(PartitionReplica replica) {
        return replica.hasSharedLog()
                ? PartitionEngine.PARTITION_ENGINE_SHARED
                : PartitionEngine.PARTITION_ENGINE_RATIS;
    }

    /**
     * Whether the partition has changed its engine, or was recovered, without this replica. The replica is then no member of its group, and
     * must be deleted before the node can get a new one.
     */
    public boolean isLeftBehind(PartitionReplica replica) {
        GroupId group = replica.group().group();
        if (seals.containsKey(group)) {
            return false;
        }
        PartitionEngine here = engineOf(replica);
        PartitionAssignment partition = state.image().partition(group); // last, because the replica may just have moved
        if (partition != null && recoverySeals.containsKey(group)) {
            // Recovered metadata can lack a recovery. Its replicas then wait for the next one.
            return partition.getRecovery().getPhase() == RecoveryPhase.RECOVERY_PHASE_DONE
                    && partition.getRecovery().getId() >= recoverySeals.getOrDefault(group, Long.MAX_VALUE);
        }
        return partition != null && Engines.of(partition, state.formedWith()) != here;
    }

    /** The share of the limit for open replicas that is in use. At 1, this node activates no more partitions itself. */
    double openLoad() {
        return (double) state.openOnRatis() / openMax;
    }

    /** Whether Ratis may open another replica. The limit for peers is higher, so that groups in use keep all their members. */
    boolean hasRoomOnRatis(boolean forPeer) {
        boolean hasRoom = openLoad() < (forPeer ? PEERS_SHARE : 1);
        if (!hasRoom) {
            roomWantedUntilNanos = System.nanoTime() + ROOM_WANTED_NANOS;
        }
        return hasRoom;
    }

    /** Whether a replica has recently found no room. */
    boolean isRoomWanted() {
        return roomWantedUntilNanos - System.nanoTime() > 0;
    }

    /**
     * Adds the replicas that this node had before.
     *
     * @return those that were open when the node stopped, and must be opened again. Those on Ratis come first, in
     *     the reverse order of their last writes. The others have the same order on all nodes, so that a majority of each is open soon
     */
    List<PartitionReplica> restore() throws IOException {
        Map<PartitionReplica, Long> interrupted = new HashMap<>();
        for (Map.Entry<GroupId, ReplicaRow> known : identity.replicas().entrySet()) {
            GroupId group = known.getKey();
            ReplicaRow row = known.getValue();
            if (row.getSealedForRecovery() != 0) {
                recoverySeals.put(group, row.getSealedForRecovery());
            }
            if (!group.isPartition() || !row.getOpened()) {
                continue;
            }
            ClosedState closedState = row.hasHibernation()
                    ? closedState(row.getHibernation())
                    : ClosedState.neverOpened(peers(row.getPeersList()));
            GroupHost host = hosts.use(group, hosts.engineOf(row));
            if (row.getSealedFor() != 0) {
                seals.put(group, row.getSealedFor());
            }
            PartitionReplica replica = row.hasHibernation()
                    ? partitions.hibernated(host, group, closedState, activator)
                    : partitions.interrupted(host, group, closedState, activator);
            state.addReplica(group, replica);
            if (!row.hasHibernation() && row.getSealedForRecovery() == 0) {
                interrupted.put(replica, replica.hasSharedLog() ? 0 : partitions.lastWrittenMs(group));
            }
        }
        return interrupted.entrySet().stream()
                .sorted(Map.Entry.<PartitionReplica, Long>comparingByValue()
                        .reversed()
                        .thenComparing(one -> one.getKey().group().group().uuid()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Adds a replica that the metadata has assigned to this node. It is opened when it is first needed. */
    public void add(MetadataImage image, TopicRow topic, int partition) throws IOException {
        GroupId group = MetadataImage.group(topic, partition);
        ClosedState neverOpened = ClosedState.neverOpened(image.openingPeers(topic, partition, self()));
        ReplicaRow unopened = identity.replica(group);
        GroupHost host = hosts.use(
                group,
                unopened == null
                        ? Engines.of(topic.getAssignments(partition), state.formedWith())
                        : hosts.engineOf(unopened));
        state.addReplica(group, partitions.hibernated(host, group, neverOpened, activator));
    }

    /**
     * Opens a replica if it is closed.
     *
     * @throws Refusal if it is sealed, too many are open, or the node stops
     */
    void open(PartitionReplica replica, boolean forPeer) throws IOException {
        if (seals.containsKey(replica.group().group())) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: the partition moves to another engine",
                    SEALED_RETRY_AFTER);
        }
        if (recoverySeals.containsKey(replica.group().group())) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again when its recovery has ended: the partition has lost its majority",
                    RETRY_AFTER);
        }
        if (!replica.isOpen() && !replica.hasSharedLog() && !hasRoomOnRatis(forPeer)) {
            throw Refusal.awaitsActivation("node " + state.nodeId() + " has reached its limit with "
                    + state.openOnRatis() + " open partitions");
        }
        synchronized (replica) {
            if (isStopping) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE, "use another node: this one stops", RETRY_AFTER);
            }
            open(replica);
        }
    }

    private void open(PartitionReplica replica) throws IOException {
        GroupId group = replica.group().group();
        synchronized (replica) {
            if (replica.isOpen()
                    || state.replica(group) != replica
                    || seals.containsKey(group)
                    || recoverySeals.containsKey(group)) {
                return;
            }
            Long failed = failedOpens.get(group);
            if (failed != null && System.nanoTime() - failed < RETRY_OPEN_NANOS) {
                throw new IOException(state.damaged().here().getOrDefault(group, "the last attempt failed"));
            }
            MetadataImage image = state.image();
            if (identity.replica(group) == null && image.topicIncludingDeleted(group.topicId()) == null) {
                throw new IOException("this node does not know its topic"); // it was just deleted, which is no damage
            }
            try {
                checkLog(replica);
                ReplicaRow row = rowToOpenWith(image, group, engineOf(replica));
                partitions.open(replica, peers(row.getPeersList()));
                state.opened(replica);
                if (!row.getOpened()) {
                    identity.storeReplica(group, row.toBuilder().setOpened(true).build());
                }
                if (failedOpens.remove(group) != null) {
                    state.damaged().remove(group);
                }
            } catch (IOException | RuntimeException e) {
                failedOpens.put(group, System.nanoTime());
                String reason = e.getMessage() == null ? e.toString() : e.getMessage();
                state.damaged().add(group, reason);
                LOG.error("cannot open the replica of {}: {}", group, reason);
                throw new IOException(reason, e);
            }
        }
    }

    private void checkLog(PartitionReplica replica) throws IOException {
        try {
            witnesses.check(replica);
        } catch (DamagedLogException e) {
            partitions.cannotOpen(replica, e);
            throw e;
        }
    }

    /**
     * The peers with which to open the replica. They are stored, so that a restart uses the same ones. The row no longer marks the replica
     * as hibernated.
     */
    private ReplicaRow rowToOpenWith(MetadataImage image, GroupId group, PartitionEngine engine) throws IOException {
        ReplicaRow row = identity.replica(group);
        if (row == null) {
            TopicRow topic = Objects.requireNonNull(image.topicIncludingDeleted(group.topicId()));
            List<Peer> peers = image.openingPeers(topic, group.partition(), self());
            row = hosts.withEngine(NodeIdentity.unopenedReplica(peers), engine);
            identity.storeReplica(group, row);
        } else if (row.hasHibernation()) {
            row = row.toBuilder().clearHibernation().build();
            identity.storeReplica(group, row);
        }
        return row;
    }

    /** Hibernates a replica that has applied all entries. */
    void hibernate(PartitionReplica replica) throws IOException {
        hibernate(replica, 0);
    }

    /** @param sealedFor the hand-over for which the replica is also sealed; 0 if there is none */
    void hibernate(PartitionReplica replica, long sealedFor) throws IOException {
        GroupId group = replica.group().group();
        synchronized (replica) {
            if (isStopping) {
                throw new IOException("the node stops");
            }
            ClosedState closedState;
            try {
                closedState = partitions.hibernate(replica);
            } catch (IOException e) {
                if (!replica.isOpen()) {
                    state.closed(replica);
                    reopen(replica);
                }
                throw e;
            }
            state.closed(replica);
            ReplicaRow row = identity.replica(group);
            if (row != null) {
                identity.storeReplica(
                        group,
                        row.toBuilder()
                                .setHibernation(hibernationRow(closedState))
                                .setSealedFor(sealedFor)
                                .build());
                if (sealedFor != 0) {
                    seals.put(group, sealedFor);
                }
            }
        }
    }

    /**
     * Deletes a replica that the metadata no longer assigns to this node. The replica is closed before the metadata is checked again. After
     * that it cannot receive entries from a leader that knows of a later change which assigns it to this node again.
     *
     * @param isUnwanted whether the current metadata has no place for it; blocks
     */
    public void retire(PartitionReplica replica, BooleanSupplier isUnwanted) {
        synchronized (replica) {
            if (isStopping || state.replica(replica.group().group()) != replica) {
                return;
            }
            boolean wasOpen = replica.isOpen();
            try {
                if (wasOpen) {
                    partitions.close(replica);
                    state.closed(replica);
                }
                if (isUnwanted.getAsBoolean()) {
                    delete(replica);
                    return;
                }
            } catch (IOException | RuntimeException e) {
                LOG.info("{} is not deleted yet: {}", replica.group().group(), e.getMessage());
            }
            if (wasOpen && !replica.isOpen()) {
                // If it stayed closed, it would count as hibernated and claim to have applied all its entries.
                reopen(replica);
            }
        }
    }

    /** Opens a replica again that Ratis has closed, but that the metadata still assigns to this node. Its group may add it again. */
    public void revive(PartitionReplica replica) {
        synchronized (replica) {
            if (isStopping || state.replica(replica.group().group()) != replica || !replica.hasStopped()) {
                return;
            }
            try {
                partitions.close(replica);
                state.closed(replica);
                LOG.info(
                        "{} is opened again, because its group had removed it",
                        replica.group().group());
            } catch (IOException | RuntimeException e) {
                LOG.warn("{} cannot be closed: {}", replica.group().group(), e.getMessage());
                return;
            }
            reopen(replica);
        }
    }

    /** A recovery has left out the damaged parts of this replica. */
    void repaired(GroupId group) {
        failedOpens.remove(group);
        state.damaged().remove(group);
    }

    /** Opens a replica whose last attempt has failed, without the usual pause. */
    void retryOpen(PartitionReplica replica) {
        failedOpens.replace(replica.group().group(), System.nanoTime() - RETRY_OPEN_NANOS);
        synchronized (replica) {
            if (!isStopping) {
                reopen(replica);
            }
        }
    }

    /** Opens a replica that was open before. A failure is logged, and shown as damage. */
    void reopen(PartitionReplica replica) {
        try {
            open(replica);
        } catch (IOException e) {
            LOG.warn("cannot open {} again: {}", replica.group().group(), e.getMessage());
        }
    }

    /** Removes the replicas for which the metadata have no place, but keeps their logs. Recovered metadata can be older than they are. */
    public void setAsideUnknown() throws IOException {
        for (PartitionReplica replica : List.copyOf(state.replicas().values())) {
            GroupId group = replica.group().group();
            if (state.image().needs(group, state.nodeId()) && !isLeftBehind(replica)) {
                continue;
            }
            LOG.warn(
                    "the recovered metadata do not know the replica of {}: its log moves to the folder 'unknown'",
                    group);
            synchronized (replica) {
                if (replica.isOpen()) {
                    partitions.close(replica);
                }
                partitions.setAside(group);
                delete(replica);
            }
        }
    }

    /** Closes a replica and deletes its files. Has no effect if it was deleted before. */
    public void delete(PartitionReplica replica) {
        GroupId group = replica.group().group();
        synchronized (replica) {
            if (state.replica(group) != replica) {
                return;
            }
            try {
                // A replica of a deleted topic looks damaged if the node was killed while it deleted the replica.
                boolean damaged = state.damaged().here().containsKey(group)
                        && state.image().topicIncludingDeleted(group.topicId()) != null;
                state.removeReplica(group);
                failedOpens.remove(group);
                witnesses.forget(group);
                seals.remove(group);
                partitions.delete(replica, damaged);
                hosts.deleteOutside(group, engineOf(replica));
                identity.deleteReplica(group);
                recoverySeals.remove(group);
                hosts.deleted(group);
                LOG.info("deleted the replica of {}{}", group, damaged ? ", and kept its damaged files" : "");
            } catch (IOException e) {
                LOG.warn("could not completely delete {}: {}", group, e.getMessage());
            }
        }
    }

    /** Activates and closes no further replica, and waits for those that have begun. They need the engines, which close next. */
    public void stop() {
        isStopping = true;
        for (PartitionReplica replica : state.replicas().values()) {
            synchronized (replica) {
                // A thread that takes the monitor later sees the flag.
            }
        }
    }

    /** Whether this node votes in the group, as far as its replica knows. After a restart, the members may not be committed yet. */
    boolean votes(ReplicatedGroup group) {
        return Peer.names(group.members()).contains(self().name());
    }

    private Peer self() {
        return MetadataImage.peer(identity.self());
    }

    // ---- rows

    private static List<NodeRow> rows(List<Peer> peers) {
        return peers.stream().map(MetadataImage::row).toList();
    }

    private static List<Peer> peers(List<NodeRow> rows) {
        return rows.stream().map(MetadataImage::peer).toList();
    }

    private static HibernationRow hibernationRow(ClosedState closedState) {
        return HibernationRow.newBuilder()
                .setTerm(closedState.term())
                .setLastEntry(lastEntry(closedState.end()))
                .addAllMembers(rows(closedState.members()))
                .build();
    }

    private static ClosedState closedState(HibernationRow row) {
        return new ClosedState(row.getTerm(), logEnd(row.getLastEntry()), peers(row.getMembersList()));
    }

    static LastEntry lastEntry(EntryId end) {
        return LastEntry.newBuilder().setTerm(end.term()).setIndex(end.index()).build();
    }

    public static EntryId logEnd(LastEntry entry) {
        return new EntryId(entry.getTerm(), entry.getIndex());
    }
}
