package io.holdfast.node.replica;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.node.metadata.ClusterState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when groups hibernate, and repairs groups that are only partly open. A leader activates the replicas of members that do not answer.
 * A replica without a leader activates its group again. A hibernated group whose members must change is activated. A group that is written
 * to regularly stays active between the writes. A group stays active while clients read any of its replicas, and frequent reads activate it.
 *
 * <p>One thread, the reconciler's, which checks all replicas regularly.
 */
public final class HibernationChecks {
    private static final Logger LOG = LoggerFactory.getLogger(HibernationChecks.class);
    private static final long LEADERLESS_NANOS = 2_000_000_000L;
    private static final long ACTIVATE_AGAIN_NANOS = 2_000_000_000L;
    /** From this load on, replicas without a leader are closed. */
    private static final double CROWDED = 0.8;
    /**
     * A group that was used within this time keeps its place on a full node. Clients wait for their slowest partition, so under overload
     * even a busy group has long gaps. To close it would add an activation to the overload.
     */
    private static final long IN_USE_NANOS = 30_000_000_000L;
    /** A group with regular writes stays active if the time between them is at most this multiple of the idle time. */
    private static final int REGULAR_GAPS = 10;

    /**
     * If a group has no leader for this long, plus a random time of up to the same length, and the node is nearly full, its replica is
     * closed to make room.
     */
    private static final long GIVE_UP_NANOS = 10_000_000_000L;

    /** So many reads between two checks of a hibernated replica cost about as much as its activation. */
    private static final int FREQUENT_READS = 100;

    private static final int ACTIVATIONS_MAX = 16;

    private final LocalReplicas replicas;
    private final ClusterState state;
    private final GroupActivator activator;
    private final GroupHibernator hibernator;
    private final long hibernateAfterNanos;
    private final Map<GroupId, Long> leaderlessSince = new HashMap<>();
    private final Map<GroupId, Long> hopelessAt = new HashMap<>();
    private final Map<GroupId, Long> activatedAt = new HashMap<>();
    private final Map<Integer, Set<GroupId>> toActivate = new HashMap<>();

    /** @param hibernateAfter idle time; zero disables hibernation */
    HibernationChecks(
            LocalReplicas replicas,
            ClusterState state,
            GroupActivator activator,
            GroupHibernator hibernator,
            Duration hibernateAfter) {
        this.replicas = replicas;
        this.state = state;
        this.activator = activator;
        this.hibernator = hibernator;
        this.hibernateAfterNanos = hibernateAfter.toNanos();
    }

    /** Checks one replica. */
    public void watch(PartitionReplica replica, WantedGroup wanted) {
        ReplicatedGroup handle = replica.group();
        GroupId group = handle.group();
        long now = System.nanoTime();
        if (!replica.isOpen()) {
            leaderlessSince.remove(group);
            hopelessAt.remove(group);
            watchHibernated(replica, wanted);
            return;
        }
        if (handle.leaderNode() == 0) {
            long hopeless = hopelessAt.computeIfAbsent(
                    group,
                    g -> now + GIVE_UP_NANOS + ThreadLocalRandom.current().nextLong(GIVE_UP_NANOS));
            // Only the first election after a replica has opened can wait for slow disks.
            long graceNanos = TimeUnit.MILLISECONDS.toNanos(state.disks().graceMs(group));
            if (now > hopeless + 2 * graceNanos
                    && !replica.hasSharedLog()
                    && (replicas.openLoad() >= CROWDED || graceNanos > 0)
                    && hibernator.giveUp(replica)) {
                hopelessAt.remove(group);
            }
            if (now - leaderlessSince.computeIfAbsent(group, g -> now) > LEADERLESS_NANOS) {
                leaderlessSince.put(group, now);
                activateOthersLater(group, activator.otherNodes(handle.members()), now);
            }
            return;
        }
        leaderlessSince.remove(group);
        hopelessAt.remove(group);
        boolean wasRead = replica.takeReads() > 0;
        if (!handle.isReadyLeader()) {
            int leader = handle.leaderNode();
            if (wasRead && mayHibernate(replica) && leader != 0 && leader != state.nodeId()) {
                activateOthersLater(group, Set.of(leader), now); // the leader counts that as use
            }
            return;
        }
        Set<Integer> missing = new HashSet<>(handle.silentMembers());
        if (!wanted.isMembers(handle.members())) {
            missing.addAll(activator.otherNodes(wanted.members()));
        }
        if (!missing.isEmpty()) {
            activateOthersLater(group, missing, now);
        } else if (wanted.isReached(handle.members())
                && mayHibernate(replica)
                && isUnused(replica)
                && replica.damage() == null) {
            hibernator.hibernate(replica);
        }
    }

    private boolean mayHibernate(PartitionReplica replica) {
        return hibernateAfterNanos > 0 && !replica.hasSharedLog();
    }

    /** During a backlog of activations, the clients of an open group may only be waiting for their other partitions. */
    private boolean isUnused(PartitionReplica replica) {
        long idleNanos = replica.idleNanos();
        return (idleNanos > IN_USE_NANOS && replicas.isRoomWanted())
                || (Math.min(idleNanos, activator.nanosSinceBacklog()) > hibernateAfterNanos
                        && !replica.writes().isNextExpected(REGULAR_GAPS * hibernateAfterNanos));
    }

    private void watchHibernated(PartitionReplica replica, WantedGroup wanted) {
        try {
            replica.closeIfUnused(hibernateAfterNanos);
        } catch (IOException e) {
            LOG.warn(
                    "{}: cannot close the files of the hibernated replica: {}",
                    replica.group().group(),
                    e.getMessage());
        }
        List<Peer> members = replica.group().members();
        // Reads work without an activation, so they leave the last places to writes.
        boolean isReadOften =
                replica.takeReads() >= FREQUENT_READS && replica.group().isMember() && replicas.openLoad() < CROWDED;
        if (!wanted.members().isEmpty()
                && replica.damage() == null
                && (isReadOften || (!wanted.isReached(members) && isMineToActivate(wanted, members)))
                && activator.count() < ACTIVATIONS_MAX) {
            activator.activate(replica);
        }
    }

    /**
     * Whether this node should activate the group. Only one node does: the first available one, in the order of placement, that is a
     * current and intended member; if there is none, the first available current member. A node with a new incarnation is not a current
     * member.
     */
    private boolean isMineToActivate(WantedGroup wanted, List<Peer> members) {
        Set<String> names = Peer.names(members);
        List<Peer> order = new ArrayList<>(wanted.members());
        order.removeIf(peer -> !names.contains(peer.name()));
        order.addAll(members);
        return order.stream()
                .filter(peer -> !state.isDownOrSick(peer.nodeId()))
                .findFirst()
                .filter(peer -> peer.nodeId() == state.nodeId())
                .isPresent();
    }

    private void activateOthersLater(GroupId group, Set<Integer> nodes, long now) {
        Long before = activatedAt.get(group);
        if (before == null || now - before > ACTIVATE_AGAIN_NANOS) {
            activatedAt.put(group, now);
            nodes.forEach(node ->
                    toActivate.computeIfAbsent(node, n -> new LinkedHashSet<>()).add(group));
        }
    }

    /** Sends the activation requests that {@link #watch} has collected, in one message per node. */
    public void activateNeighbours() {
        toActivate.forEach((node, groups) -> {
            if (!state.isDown(node)) {
                activator.ask(node, List.copyOf(groups)).exceptionally(e -> List.of());
            }
        });
        toActivate.clear();
        activatedAt.keySet().retainAll(state.replicas().keySet());
        hopelessAt.keySet().retainAll(state.replicas().keySet());
    }
}
