package io.holdfast.node.metadata;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_BEHIND;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.internal.v1.DiskReport;
import io.holdfast.v1.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What each node last reported about its disk, and the groups that a sick node therefore leaves to the others (docs/design/cluster.md).
 * In memory only. Any thread; waits for no disk.
 */
public final class ClusterDisks {
    /** An election needs about so many flushes, one after the other. */
    private static final int FLUSHES_PER_ELECTION = 6;
    /** The default timeouts leave room for shorter delays. */
    private static final long GRACE_FROM_DELAY_MS = 256;

    private static final long GRACE_UP_TO_DELAY_MS = 8_192;

    private final ClusterState state;
    private final Runnable onChange;
    private final Map<Integer, DiskReport> reports = new ConcurrentHashMap<>();

    /** @param onChange is called when a node becomes sick or well */
    ClusterDisks(ClusterState state, Runnable onChange) {
        this.state = state;
        this.onChange = onChange;
    }

    /** @param report null if the node does not answer, or is of a version that sends none */
    public void reported(int node, @Nullable DiskReport report) {
        boolean wasSick = isSick(node);
        if (report == null) {
            reports.remove(node);
        } else {
            reports.put(node, report);
        }
        if (isSick(node) != wasSick) {
            onChange.run();
        }
    }

    /** Empty if there is none. */
    public DiskReport of(int node) {
        return reports.getOrDefault(node, DiskReport.getDefaultInstance());
    }

    /** Absent until this node watches its disk. */
    public Optional<DiskReport> own() {
        return Optional.ofNullable(reports.get(state.nodeId()));
    }

    /** The delays of the other nodes that have reported one. */
    public List<Long> otherDelaysMs() {
        return reports.entrySet().stream()
                .filter(one -> one.getKey() != state.nodeId())
                .map(one -> one.getValue().getDelayMs())
                .toList();
    }

    public boolean isSick(int node) {
        return of(node).getIsSick();
    }

    /** Whether a node must not lead a group: it is sick, and the other members are a majority that does not wait for its disk. */
    public boolean standsAside(int node, GroupId group) {
        if (!isSick(node)) {
            return false;
        }
        GroupHealth health = state.health().of(group);
        long able = health.voters().stream()
                .filter(voter -> !isSick(voter) && works(health.replicas().get(voter)))
                .count();
        return 2 * able > health.voters().size();
    }

    /** Not a replica that has long found no leader: then the sick node may be the only one that can win. */
    private static boolean works(@Nullable ReplicaState replica) {
        return replica == REPLICA_STATE_IN_SYNC || replica == REPLICA_STATE_BEHIND;
    }

    /** Whether any group can have a {@link #graceMs grace}. */
    public boolean hasSlowDisk() {
        return reports.values().stream().anyMatch(report -> report.getDelayMs() >= GRACE_FROM_DELAY_MS);
    }

    /** How much longer the elections of a group may take, because even its fastest majority has a slow disk. Changes only in steps. */
    public long graceMs(GroupId group) {
        if (!hasSlowDisk()) {
            return 0;
        }
        Set<Integer> voters = state.health().of(group).voters();
        long delayMs = voters.stream()
                .filter(voter -> !state.isDown(voter))
                .mapToLong(voter -> of(voter).getDelayMs())
                .sorted()
                .skip(voters.size() / 2)
                .findFirst()
                .orElse(0);
        return FLUSHES_PER_ELECTION
                * (Math.min(delayMs, GRACE_UP_TO_DELAY_MS) / GRACE_FROM_DELAY_MS * GRACE_FROM_DELAY_MS);
    }

    /** How far the replica on this node takes part in its group. */
    public Participation participation(GroupId group) {
        if (!standsAsideHere(group)) {
            return Participation.FULL;
        }
        return of(state.nodeId()).getIsHung() ? Participation.NONE : Participation.FOLLOWER;
    }

    /** If so, this node passes the requests for the group on, as if it had no replica. */
    public boolean standsAsideHere(GroupId group) {
        return standsAside(state.nodeId(), group);
    }
}
