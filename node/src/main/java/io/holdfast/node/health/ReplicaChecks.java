package io.holdfast.node.health;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_BEHIND;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_DAMAGED;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_EMPTY;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_JOINING;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.ReportedReplica;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.health.ReplicaProgress.Target;
import io.holdfast.node.metadata.ClusterState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Examines the replicas that the metadata assign to this node, including that of the metadata group. In memory only. One thread. */
final class ReplicaChecks {
    /** Of the replicas that are in sync, a round examines about so many. */
    private static final int SETTLED_PER_ROUND = 1_000;

    private static final int ACTIVATIONS_MAX = 16;

    private final ClusterState state;
    private final MetadataReplica metadata;
    private final PeerLogs peers;
    private final Semaphore activations = new Semaphore(ACTIVATIONS_MAX);
    private final Map<GroupId, ReplicaProgress> replicas = new LinkedHashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private long rounds;
    private int empty;
    private long emptyChangedNanos = System.nanoTime();

    ReplicaChecks(ClusterState state, MetadataReplica metadata, PeerLogs peers) {
        this.state = state;
        this.metadata = metadata;
        this.peers = peers;
    }

    /** Makes each replica show again that it has caught up. */
    void awaitAll() {
        replicas.replaceAll((group, before) -> new ReplicaProgress(true));
    }

    /** Whether the metadata have got topics since the last round began. */
    boolean missesTopics() {
        return state.image().nextTopicId() > image.nextTopicId();
    }

    /** The replicas that have not caught up since the node was away. */
    List<GroupId> awaited() {
        return where(ReplicaProgress::isAwaited);
    }

    private List<GroupId> where(Predicate<ReplicaProgress> test) {
        return replicas.entrySet().stream()
                .filter(one -> test.test(one.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Examines the replicas whose turn it is. Blocks until the other nodes have answered.
     *
     * @param awaitsNew whether replicas that are new to this node can be older than its return
     */
    HealthReport.Builder round(boolean awaitsNew) {
        Set<GroupId> added = followPlacement(awaitsNew);
        Map<ReplicatedGroup, ReplicaProgress> voting = new HashMap<>();
        int turns = 1 + replicas.size() / SETTLED_PER_ROUND;
        long turn = rounds++;
        for (Map.Entry<GroupId, ReplicaProgress> one : replicas.entrySet()) {
            GroupId id = one.getKey();
            if (turn++ % turns == 0 || !id.isPartition() || !one.getValue().isSettled() || added.contains(id)) {
                ReplicatedGroup group =
                        id.isPartition() ? checkPartition(id, one.getValue()) : checkMetadata(one.getValue());
                if (group != null) {
                    voting.put(group, one.getValue());
                }
            }
        }
        Map<GroupId, Target> targets = peers.targets(List.copyOf(voting.keySet()), System.nanoTime());
        voting.forEach((group, progress) -> {
            Target target = targets.get(group.group());
            progress.noteApplied(group.appliedIndex(), group.committedIndex());
            progress.compare(group.logEnd(), group.isOpen() && group.leaderNode() == 0, target, System.nanoTime());
            if (progress.state() == REPLICA_STATE_BEHIND
                    && !group.isOpen()
                    && target != null
                    && target.isOfMajority()) {
                activate(group.group());
            }
        });
        activateIfStillEmpty();
        return report();
    }

    /** Returns the replicas of partitions that are new. */
    private Set<GroupId> followPlacement(boolean awaitsNew) {
        if (metadata.voters().stream().anyMatch(voter -> voter.nodeId() == state.nodeId())) {
            replicas.computeIfAbsent(GroupId.METADATA, group -> new ReplicaProgress(awaitsNew));
        } else {
            replicas.remove(GroupId.METADATA);
        }
        MetadataImage before = image;
        image = state.image();
        Set<GroupId> added = new HashSet<>();
        if (image.placesReplicasLike(before)) {
            return added;
        }
        replicas.keySet().removeIf(group -> group.isPartition() && !image.needs(group, state.nodeId()));
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                GroupId group = MetadataImage.group(topic, p);
                if (image.needs(group, state.nodeId()) && !replicas.containsKey(group)) {
                    replicas.put(group, new ReplicaProgress(awaitsNew));
                    added.add(group);
                }
            }
        }
        return added;
    }

    /** Returns the replica if its state depends on its log. Otherwise records the state. */
    private @Nullable ReplicatedGroup checkMetadata(ReplicaProgress progress) {
        if (metadata.damage() != null) {
            progress.set(REPLICA_STATE_DAMAGED);
        } else if (!votes(metadata.group(), progress)) {
            progress.set(REPLICA_STATE_EMPTY);
        } else {
            return metadata.group();
        }
        return null;
    }

    /** Like {@link #checkMetadata}. */
    private @Nullable ReplicatedGroup checkPartition(GroupId group, ReplicaProgress progress) {
        PartitionReplica replica = state.replica(group);
        if (state.damaged().isStoppedHere(group)) {
            progress.set(REPLICA_STATE_DAMAGED);
        } else if (replica == null ? !isFounder(group) : replica.hasStopped() || !votes(replica.group(), progress)) {
            progress.set(
                    isMoving(group) || progress.state() == REPLICA_STATE_JOINING
                            ? REPLICA_STATE_JOINING
                            : REPLICA_STATE_EMPTY);
        } else if (replica == null ? progress.isAwaited() : replica.isCopying()) {
            progress.set(REPLICA_STATE_BEHIND);
        } else if (replica != null) {
            return replica.group();
        }
        return null;
    }

    /** A new member counts when the entry that adds it is committed. Until then, the group depends on its former members. */
    private boolean votes(ReplicatedGroup group, ReplicaProgress progress) {
        boolean isNew = progress.state() == REPLICA_STATE_JOINING || progress.state() == REPLICA_STATE_EMPTY;
        return hasSelf(group.members()) && (!isNew || group.committedIndex() >= group.membersIndex());
    }

    private boolean isFounder(GroupId group) {
        TopicRow topic = image.topicIncludingDeleted(group.topicId());
        return topic != null && hasSelf(image.openingPeers(topic, group.partition(), metadata.self()));
    }

    private boolean hasSelf(List<Peer> members) {
        return Peer.names(members).contains(metadata.self().name());
    }

    private boolean isMoving(GroupId group) {
        PartitionAssignment partition = image.partition(group);
        return partition != null
                && (partition.getArrivingNodesList().contains(state.nodeId())
                        || partition.getLeavingNodesList().contains(state.nodeId()));
    }

    /** The members of a hibernated group activate it for an empty replica, unless they count it as a member already. */
    private void activateIfStillEmpty() {
        List<GroupId> groups = where(progress -> progress.state() == REPLICA_STATE_EMPTY);
        long now = System.nanoTime();
        if (groups.size() != empty || groups.stream().anyMatch(this::isBeingAdded)) {
            empty = groups.size();
            emptyChangedNanos = now;
        } else if (now - emptyChangedNanos > ReplicaProgress.LAG_NANOS_MAX) {
            emptyChangedNanos = now;
            groups.stream()
                    .filter(group -> state.health().of(group).canReplicate())
                    .limit(ACTIVATIONS_MAX)
                    .forEach(this::activate);
        }
    }

    private boolean isBeingAdded(GroupId group) {
        PartitionReplica replica = state.replica(group);
        return replica != null && replica.group().leaderNode() != 0;
    }

    /** A hibernated group has no leader that would notice a replica from an older copy of the disk. The next round repeats a failure. */
    private void activate(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (replica != null && activations.tryAcquire()) {
            replica.activate().whenComplete((ok, failure) -> activations.release());
        }
    }

    private HealthReport.Builder report() {
        HealthReport.Builder report =
                HealthReport.newBuilder().setMetadataVersion(image.version()).setNextTopicId(image.nextTopicId());
        replicas.forEach((group, progress) -> {
            if (progress.state() != REPLICA_STATE_IN_SYNC) {
                report.addReplicas(ReportedReplica.newBuilder()
                        .setGroupId(UnsafeByteOperations.unsafeWrap(group.bytes()))
                        .setState(progress.state()));
            }
        });
        return report;
    }
}
