package io.holdfast.node.metadata;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_BEHIND;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.internal.v1.DiskReport;
import io.holdfast.v1.ReplicaState;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What each node last reported about its disk, and the groups that a sick node therefore leaves to the others (docs/design/cluster.md).
 * In memory only. Any thread; waits for no disk.
 */
public final class ClusterDisks {
    public static final long SLOW_MS = 500;
    /** Another disk is much faster if its delay is shorter by this factor. */
    private static final int FACTOR = 5;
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

    /**
     * Whether the disk of this node, with this delay, is slow, and much faster nodes are a majority of the metadata group or of one of its
     * partitions. Nodes outside of that group do not matter.
     */
    public boolean isOutpaced(long delayMs) {
        if (delayMs < SLOW_MS) {
            return false;
        }
        Set<Integer> faster = reports.keySet().stream()
                .filter(node -> node != state.nodeId() && !state.isDown(node) && isMuchFaster(node, delayMs))
                .collect(Collectors.toSet());
        return !faster.isEmpty()
                && Stream.concat(Stream.of(GroupId.METADATA), ownPartitions())
                        .anyMatch(group -> isMajority(state.health().of(group), faster::contains));
    }

    /** With the hibernated ones, whose next write would need this disk. */
    private Stream<GroupId> ownPartitions() {
        return state.image().topics().values().stream()
                .flatMap(topic -> IntStream.range(0, topic.getAssignmentsCount())
                        .filter(p -> topic.getAssignments(p)
                                        .getReplicaNodesList()
                                        .contains(state.nodeId())
                                || topic.getAssignments(p).getLeavingNodesList().contains(state.nodeId()))
                        .mapToObj(p -> MetadataImage.group(topic, p)));
    }

    private boolean isMuchFaster(int node, long thanMs) {
        return of(node).getDelayMs() * FACTOR <= thanMs;
    }

    private static boolean isMajority(GroupHealth group, Predicate<Integer> counts) {
        return 2 * group.voters().stream().filter(counts).count()
                > group.voters().size();
    }

    public boolean isSick(int node) {
        return of(node).getIsSick();
    }

    /**
     * Whether a node must not lead a group: it is sick, and the other members are a majority that does not wait for its disk. Members that
     * are about as slow do not count, because an election would gain nothing.
     */
    public boolean standsAside(int node, GroupId group) {
        if (!isSick(node)) {
            return false;
        }
        long delayMs = of(node).getDelayMs();
        GroupHealth health = state.health().of(group);
        return isMajority(
                health,
                voter -> !isSick(voter)
                        && works(health.replicas().get(voter))
                        && (of(voter).getDelayMs() < SLOW_MS || isMuchFaster(voter, delayMs)));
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
