package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.NodeDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A cluster whose disks follow the moves of its replicas. Each disk has 1,000 usable bytes, so sizes read as thousandths. */
final class DiskModel {
    static final long USABLE = 1_000;
    private static final long FREE_MIN = 100;

    final List<PlannedNode> nodes = new ArrayList<>();
    final List<PlannedPartition> partitions = new ArrayList<>();
    final List<Long> sizes = new ArrayList<>();
    /** What other programs have on each disk. */
    final Map<Integer, Long> foreign = new HashMap<>();
    /** Nodes of an older version. */
    final Set<Integer> unreported = new HashSet<>();
    /** Replicas whose size differs from that of their partition. */
    final Map<KnownDisks.Replica, Long> outdated = new HashMap<>();

    final Set<KnownDisks.Replica> refused = new HashSet<>();
    boolean sharesFileSystem;
    long nowNanos;
    private final GivenAway givenAway = new GivenAway();

    /** Nodes without racks, whose disks have so many foreign bytes. */
    static DiskModel of(long... foreignBytes) {
        DiskModel model = new DiskModel();
        for (long bytes : foreignBytes) {
            model.addNode("", bytes);
        }
        return model;
    }

    void addNode(String rack, long foreignBytes) {
        nodes.add(new PlannedNode(nodes.size() + 1, rack, true, true, ""));
        foreign.put(nodes.size(), foreignBytes);
    }

    void drain(int node) {
        nodes.set(node - 1, new PlannedNode(node, nodes.get(node - 1).rack(), false, true, "it is drained"));
    }

    DiskModel add(long bytes, List<Integer> on) {
        partitions.add(new PlannedPartition(1, partitions.size(), on, on.size(), false, Set.of(), Set.of(), Set.of()));
        sizes.add(bytes);
        return this;
    }

    void set(int p, boolean isMoving, Set<Integer> behind) {
        PlannedPartition was = partitions.get(p);
        partitions.set(
                p, new PlannedPartition(1, p, was.nodes(), was.replicas(), isMoving, Set.of(), Set.of(), behind));
    }

    KnownDisks.Replica replica(int p, int node) {
        return new KnownDisks.Replica(partitions.get(p).group(), node);
    }

    Map<GroupId, Long> replicas(int node) {
        Map<GroupId, Long> bytes = new HashMap<>();
        for (PlannedPartition one : partitions) {
            int p = one.partition();
            if (one.nodes().contains(node)) {
                bytes.put(one.group(), outdated.getOrDefault(replica(p, node), sizes.get(p)));
            }
        }
        return bytes;
    }

    long used(int node) {
        return foreign.getOrDefault(node, 0L)
                + nodes.stream()
                        .filter(other -> sharesFileSystem || other.id() == node)
                        .flatMap(other -> replicas(other.id()).values().stream())
                        .mapToLong(Long::longValue)
                        .sum();
    }

    Map<Integer, NodeDisk> reports() {
        Map<Integer, NodeDisk> reports = new HashMap<>();
        for (PlannedNode node : nodes) {
            int id = node.id();
            Set<GroupId> copies = new HashSet<>();
            refused.stream().filter(one -> one.node() == id).forEach(one -> copies.add(one.group()));
            reports.put(
                    id, new NodeDisk(USABLE + FREE_MIN, USABLE + FREE_MIN - used(id), FREE_MIN, replicas(id), copies));
        }
        reports.keySet().removeAll(unreported);
        return reports;
    }

    /** Plans once, and completes the changes. */
    List<PlannedChange> step(int movingMax) {
        List<PlannedChange> changes = Planner.next(
                nodes, partitions, new KnownDisks(reports(), givenAway.current(nodes, nowNanos)), movingMax);
        for (PlannedChange change : changes) {
            int p = change.partition();
            givenAway.add(change, nowNanos);
            if (change.moves()) {
                change.from().forEach(node -> outdated.remove(replica(p, node)));
                change.from().forEach(node -> refused.remove(replica(p, node)));
                partitions.set(p, partitions.get(p).settled());
            }
            partitions.set(p, partitions.get(p).on(change.to()));
        }
        return changes;
    }

    /** Returns the moves until the planner has none. */
    List<PlannedChange> settle() {
        List<PlannedChange> moves = new ArrayList<>();
        for (int round = 0; round < 1_000; round++) {
            List<PlannedChange> changes = step(Integer.MAX_VALUE);
            if (changes.isEmpty()) {
                return moves;
            }
            changes.stream().filter(PlannedChange::moves).forEach(moves::add);
        }
        throw new AssertionError("the plans do not end");
    }

    List<Integer> nodesOf(int p) {
        return partitions.get(p).nodes();
    }
}
