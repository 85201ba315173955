package io.holdfast.node.replica;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the partitions may write while disks are nearly full (docs/design/cluster.md). A partition takes records while its leader and
 * a majority have room. The others fall behind. Any thread.
 */
public final class RoomRules implements DiskRoom {
    /** The floors below are parts of {@code storage.disk-free-min}, but of no more than this. */
    private static final long MARGIN_BYTES_MAX = 256 << 20;

    private static final Duration REFUSAL_LASTS = Duration.ofSeconds(10);
    private static final Duration AFTER_HAND_OVER = Duration.ofMillis(200);
    private static final Duration AFTER_FULL = Duration.ofSeconds(1);

    private final ClusterState state;
    private final LongSupplier nanoClock;
    private final Map<GroupId, Long> copyRefusedAt = new ConcurrentHashMap<>();

    public RoomRules(ClusterState state, LongSupplier nanoClock) {
        this.state = state;
        this.nanoClock = nanoClock;
    }

    /** With less free space, a node writes only those records that a trim would have to wait for. */
    public static long recordsFloor(long freeBytesMin) {
        return Math.min(freeBytesMin, MARGIN_BYTES_MAX) / 4;
    }

    /** With less free space, a follower stores no entry of a partition. The rest is for the metadata, votes and checkpoints. */
    public static long entriesFloor(long freeBytesMin) {
        return Math.min(freeBytesMin, MARGIN_BYTES_MAX) / 32;
    }

    @Override
    public void checkRecords(GroupId group) {
        if (state.space().haveRoom()) {
            return;
        }
        List<Integer> members = members(group);
        List<Integer> full = members.stream()
                .filter(node -> state.space().lacksRoom(node, group))
                .toList();
        if (!full.isEmpty() && !hasMajorityWithRoom(group, members)) {
            throw full(full.contains(state.nodeId()) ? state.nodeId() : full.get(0));
        }
        PartitionReplica replica = state.replica(group);
        if (replica != null && state.space().isNearlyFull(state.nodeId())) {
            replica.activate(); // a hibernated partition cannot change its leader
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: node " + state.nodeId()
                            + " passes the partition to another leader, because its disk is nearly full",
                    AFTER_HAND_OVER);
        }
    }

    @Override
    public void checkCommands() {
        NodeDisk own = ownIfNearlyFull();
        if (own != null && own.freeBytes() < entriesFloor(own.freeBytesMin())) {
            throw full(state.nodeId());
        }
    }

    private static Refusal full(int node) {
        return Refusal.later(
                ErrorReason.ERROR_REASON_DISK_FULL,
                "free space on node " + node + ", or delete records or topics: its disk is nearly full",
                AFTER_FULL);
    }

    /**
     * Without a majority that has room, the leader accepts no new records. The follower then stores those that are on their way, because no
     * trim could be committed behind them.
     */
    @Override
    public boolean takesEntries(GroupId group, Supplier<Entries> entries) {
        NodeDisk own = ownIfNearlyFull();
        if (own == null) {
            return true;
        }
        Entries sent = entries.get();
        long floor = switch (sent) {
            case WITHOUT_RECORDS -> entriesFloor(own.freeBytesMin());
            case WITH_UNCOMMITTED_RECORDS -> 2 * entriesFloor(own.freeBytesMin());
            case WITH_COMMITTED_RECORDS -> recordsFloor(own.freeBytesMin());
        };
        return own.freeBytes() >= floor
                && (sent == Entries.WITHOUT_RECORDS || !hasMajorityWithRoom(group, members(group)));
    }

    private @Nullable NodeDisk ownIfNearlyFull() {
        NodeDisk own = state.space().haveRoom() ? null : state.space().of(state.nodeId());
        return own != null && own.isNearlyFull() ? own : null;
    }

    /** A replica that does not know its members yet counts on the metadata. */
    private List<Integer> members(GroupId group) {
        PartitionReplica replica = state.replica(group);
        List<Peer> members = replica == null ? List.of() : replica.group().members();
        return members.isEmpty()
                ? state.placement(group)
                : members.stream().map(Peer::nodeId).toList();
    }

    private boolean hasMajorityWithRoom(GroupId group, List<Integer> members) {
        Set<Integer> stopped = state.damaged().stoppedNodes(group);
        long withRoom = members.stream()
                .filter(node -> !state.isDownOrSick(node) && !stopped.contains(node))
                .filter(node -> !state.space().lacksRoom(node, group))
                .count();
        return 2 * withRoom > members.size();
    }

    @Override
    public boolean takesCopy(GroupId group, long bytes) {
        NodeDisk own = state.space().of(state.nodeId());
        boolean fits = own == null || own.freeBytes() - bytes >= own.freeBytesMin();
        if (fits) {
            copyRefusedAt.remove(group);
        } else {
            copyRefusedAt.put(group, nanoClock.getAsLong());
        }
        return fits;
    }

    @Override
    public boolean hasRefusedCopy(GroupId group) {
        return refusedCopies().contains(group);
    }

    /** The partitions whose copies were refused lately. A copy that is still needed is tried again within that time. */
    public Set<GroupId> refusedCopies() {
        copyRefusedAt.values().removeIf(at -> nanoClock.getAsLong() - at > REFUSAL_LASTS.toNanos());
        return Set.copyOf(copyRefusedAt.keySet());
    }
}
