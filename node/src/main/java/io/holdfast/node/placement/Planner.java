package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.NodeDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replicas and leaderships to move next. A pure, deterministic function. It is called again after each change, and returns
 * nothing if no change is needed.
 *
 * <p>It applies these rules in order. Replicas on leaving nodes move to other nodes. Damaged replicas are deleted and created again, one by one.
 * Partitions with too few replicas get more, and those with too many lose some. Full disks give replicas away ({@link DiskRelief}).
 * Replicas that share a rack are distributed over racks. Nodes with many replicas pass some to nodes with few, until the numbers differ by at
 * most one. When nothing moves any more, leaders are balanced. No step moves more than necessary. Nodes that accept no replicas or do not
 * answer stay unchanged.
 *
 * <p>No move makes a disk nearly full. Moves for racks or for balance also stop at a lower {@link DiskLevel}, unless the giver is as full.
 *
 * <p>A partition loses the replicas that do not work first. It moves for racks or for balance only while all its replicas work.
 */
public final class Planner {
    private final PlannedCluster cluster;
    /** The partitions for which only a lack of room has left no node. */
    private final Set<GroupId> withoutRoom = new LinkedHashSet<>();

    private Planner(PlannedCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * The next changes, at most one per partition.
     *
     * @param movingMax most partitions that may move at a time, including those already moving; changes of leadership do not count
     */
    public static List<PlannedChange> next(
            Collection<PlannedNode> nodes, List<PlannedPartition> partitions, KnownDisks disks, int movingMax) {
        PlannedCluster cluster = new PlannedCluster(nodes, partitions, disks, movingMax);
        Planner planner = new Planner(cluster);
        planner.heal();
        planner.shrink();
        new DiskRelief(cluster).plan();
        planner.spreadOverRacks();
        planner.level();
        boolean moving = partitions.stream().anyMatch(PlannedPartition::moving)
                || cluster.changes().stream().anyMatch(PlannedChange::moves);
        if (!moving) {
            planner.evenLeaders();
        }
        return List.copyOf(cluster.changes());
    }

    /** All changes until nothing is left to do: one for each partition whose nodes or preferred leader change. */
    public static List<PlannedChange> all(
            Collection<PlannedNode> nodes, List<PlannedPartition> partitions, Map<Integer, NodeDisk> reports) {
        Set<KnownDisks.Replica> givenAway = new HashSet<>();
        KnownDisks disks = new KnownDisks(reports, givenAway);
        List<PlannedPartition> now = new ArrayList<>(partitions);
        Map<Integer, String> reasons = new LinkedHashMap<>();
        Map<List<Long>, Integer> index = new HashMap<>();
        for (int p = 0; p < now.size(); p++) {
            PlannedPartition partition = now.get(p);
            index.put(List.of(partition.topicId(), (long) partition.partition()), p);
            now.set(p, partition.settled());
        }
        List<PlannedChange> next = next(nodes, now, disks, Integer.MAX_VALUE);
        while (!next.isEmpty()) {
            for (PlannedChange change : next) {
                int p = index.getOrDefault(List.of(change.topicId(), (long) change.partition()), 0);
                now.set(p, now.get(p).on(change.to()));
                reasons.putIfAbsent(p, change.reason());
                change.givenAway().ifPresent(givenAway::add);
            }
            next = next(nodes, now, disks, Integer.MAX_VALUE);
        }
        List<PlannedChange> all = new ArrayList<>();
        reasons.forEach((p, reason) -> {
            PlannedPartition before = partitions.get(p);
            List<Integer> after = now.get(p).nodes();
            if (!before.nodes().equals(after)) {
                all.add(new PlannedChange(before.topicId(), before.partition(), before.nodes(), after, reason, 0));
            }
        });
        return all;
    }

    /** The partitions that need a replica on another node, and would get it if a node had room. */
    public static Set<GroupId> waitingForRoom(
            Collection<PlannedNode> nodes, List<PlannedPartition> partitions, Map<Integer, NodeDisk> reports) {
        Planner planner = new Planner(
                new PlannedCluster(nodes, partitions, new KnownDisks(reports, Set.of()), Integer.MAX_VALUE));
        planner.heal();
        return planner.withoutRoom;
    }

    // ---- necessary changes

    private void heal() {
        leave();
        repair();
        complete();
    }

    private void leave() {
        for (int p = 0; p < cluster.partitions(); p++) {
            PlannedPartition partition = cluster.partition(p);
            List<Integer> leaving = partition.nodes().stream()
                    .filter(node -> !cluster.stays(node))
                    .sorted(Comparator.comparing(node -> cluster.works(partition, node)))
                    .toList();
            if (leaving.isEmpty()) {
                continue;
            }
            List<Integer> staying = new ArrayList<>(partition.nodes());
            staying.removeAll(leaving);
            List<Integer> after = new ArrayList<>(staying);
            List<Integer> replaced = new ArrayList<>();
            if (cluster.mayMoveMore() || partition.moving()) {
                for (int node : leaving) {
                    Integer taker = taker(after, partition);
                    if (taker != null) {
                        after.add(taker);
                        replaced.add(node);
                    }
                }
            }
            leaving.stream().filter(node -> !replaced.contains(node)).forEach(after::add);
            // Nodes that stay come before those that leave or have no data yet, so that one of them leads.
            cluster.change(p, after, cluster.whyLeaving(leaving.get(0)));
        }
    }

    private void repair() {
        for (int p = 0; p < cluster.partitions(); p++) {
            PlannedPartition partition = cluster.partition(p);
            List<Integer> ill = partition.nodes().stream()
                    .filter(partition.damaged()::contains)
                    // A stopped replica goes first, because the others need a majority without it.
                    .sorted(Comparator.comparing(node -> !partition.stopped().contains(node)))
                    .toList();
            if (!ill.isEmpty() && !cluster.isChanged(p) && (cluster.mayMoveMore() || partition.moving())) {
                cluster.change(p, repaired(partition, ill), "its replica on node " + ill.get(0) + " is damaged");
            }
        }
    }

    /**
     * The nodes of a partition without its first damaged replica. They stay the same unless one replica is intact and all that remain
     * answer, because a damaged copy is better than none.
     */
    private List<Integer> repaired(PlannedPartition partition, List<Integer> ill) {
        List<Integer> after = new ArrayList<>(partition.nodes());
        after.removeAll(ill);
        if (after.isEmpty()) {
            // An intact replica that is about to leave can still be copied.
            Integer taker = partition.moving() ? taker(ill, partition) : null;
            return taker == null
                    ? partition.nodes()
                    : Stream.concat(partition.nodes().stream(), Stream.of(taker))
                            .toList();
        }
        after.addAll(ill.subList(1, ill.size()));
        if (!after.stream().allMatch(cluster::leads)) {
            return partition.nodes();
        }
        Integer taker = after.size() < partition.replicas() ? taker(after, partition) : null;
        if (taker != null) {
            after.add(taker);
        }
        // A damaged replica that runs still stores new records, which must not be on one disk only.
        boolean isNeeded = after.size() < Math.min(2, partition.replicas() - 1)
                && !partition.stopped().contains(ill.get(0));
        return isNeeded ? partition.nodes() : after;
    }

    private void complete() {
        for (int p = 0; p < cluster.partitions() && cluster.mayMoveMore(); p++) {
            PlannedPartition partition = cluster.partition(p);
            Integer taker = partition.nodes().size() < partition.replicas() && cluster.isUntouched(p)
                    ? taker(partition.nodes(), partition)
                    : null;
            if (taker != null) {
                List<Integer> after = new ArrayList<>(partition.nodes());
                after.add(taker);
                cluster.change(
                        p,
                        after,
                        "it has only " + partition.nodes().size() + " of " + partition.replicas() + " replicas");
            }
        }
    }

    /** Removes all surplus replicas at once, because a group of two on the way would stop with either node. */
    private void shrink() {
        for (int p = 0; p < cluster.partitions() && cluster.mayMoveMore(); p++) {
            PlannedPartition partition = cluster.partition(p);
            List<Integer> now = partition.nodes();
            if (now.size() > partition.replicas()
                    && partition.replicas() > 0
                    && cluster.isUntouched(p)
                    && cluster.hasMajority(partition)) {
                // Among equals, keeps the first node, which leads, and then those with the fewest replicas.
                List<Integer> after = now.stream()
                        .sorted(Comparator.comparing((Integer node) -> !cluster.works(partition, node))
                                .thenComparing(partition.damaged()::contains)
                                .thenComparing(node -> !cluster.stays(node))
                                .thenComparing(node -> !node.equals(now.get(0)))
                                .thenComparing(cluster::load))
                        .limit(partition.replicas())
                        .toList();
                cluster.change(p, after, "it has " + now.size() + " replicas instead of " + partition.replicas());
            }
        }
    }

    /** The best node for a new replica; null if there is none. Prefers a rack without a replica, then room, then few replicas. */
    private @Nullable Integer taker(List<Integer> beside, PlannedPartition partition) {
        Set<String> racks = cluster.racks(beside);
        Map<PlannedNode, DiskLevel> levels = new HashMap<>();
        cluster.nodes().stream()
                .filter(node -> node.takes()
                        && node.stays()
                        && !partition.nodes().contains(node.id())
                        && !partition.damaged().contains(node.id())
                        && !beside.contains(node.id()))
                .forEach(node -> levels.put(node, cluster.disks().with(partition, node.id())));
        if (levels.values().removeIf(DiskLevel.FULL::equals) && levels.isEmpty()) {
            withoutRoom.add(partition.group());
        }
        return levels.keySet().stream()
                .min(Comparator.comparing((PlannedNode node) -> racks.contains(node.rack()))
                        .thenComparing(node -> levels.getOrDefault(node, DiskLevel.FULL))
                        .thenComparing(node -> cluster.load(node.id()))
                        .thenComparing(PlannedNode::id))
                .map(PlannedNode::id)
                .orElse(null);
    }

    // ---- improvements

    private void spreadOverRacks() {
        for (int p = 0; p < cluster.partitions() && cluster.mayMoveMore(); p++) {
            List<Integer> now = cluster.partition(p).nodes();
            if (!cluster.mayImprove(p)
                    || cluster.racks(now).size() == now.size()
                    || cluster.racks(now).isEmpty()) {
                continue;
            }
            for (int i = now.size() - 1; i >= 0; i--) {
                List<Integer> rest = new ArrayList<>(now);
                int gone = rest.remove(i);
                Integer taker = taker(rest, cluster.partition(p));
                if (taker != null
                        && cluster.takes(gone)
                        && isBetterSpread(rest, gone, taker)
                        && hasRoom(cluster.partition(p), gone, taker, DiskLevel.MIDDLE)) {
                    rest.add(i, taker);
                    cluster.giveAway(p, rest, gone, "two of its replicas are in the same rack");
                    break;
                }
            }
        }
    }

    private boolean isBetterSpread(List<Integer> rest, int gone, int taker) {
        Set<String> racks = cluster.racks(rest);
        return racks.contains(cluster.rack(gone))
                && !cluster.rack(taker).isEmpty()
                && !racks.contains(cluster.rack(taker));
    }

    private void level() {
        while (cluster.mayMoveMore() && levelOne()) {
            // levelOne moves one replica at a time
        }
    }

    private boolean levelOne() {
        List<Integer> takers = new ArrayList<>();
        cluster.nodes().forEach(node -> {
            if (cluster.takes(node.id())) {
                takers.add(node.id());
            }
        });
        takers.sort(Comparator.comparing(cluster::load).thenComparing(node -> node));
        for (int from = takers.size() - 1; from > 0; from--) {
            for (int to = 0; to < from; to++) {
                int giver = takers.get(from);
                int taker = takers.get(to);
                if (cluster.load(giver) - cluster.load(taker) < 2) {
                    break;
                }
                if (give(giver, taker)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Moves one partition from the giver to the taker; if possible, one that the giver does not lead. */
    private boolean give(int giver, int taker) {
        Integer best = null;
        for (int p : cluster.partitionsOf(giver)) {
            List<Integer> now = cluster.partition(p).nodes();
            boolean cannot =
                    now.contains(taker) || cluster.partition(p).damaged().contains(taker);
            if (!cluster.mayImprove(p)
                    || cannot
                    || !cluster.keepsRacks(now, giver, taker)
                    || !hasRoom(cluster.partition(p), giver, taker, DiskLevel.LOW)) {
                continue;
            }
            best = best == null ? p : best;
            if (now.get(0) != giver) {
                best = p;
                break;
            }
        }
        if (best == null) {
            return false;
        }
        List<Integer> after = new ArrayList<>(cluster.partition(best).nodes());
        after.remove((Integer) giver);
        after.add(taker);
        cluster.giveAway(best, after, giver, "node " + taker + " has fewer replicas than node " + giver);
        return true;
    }

    /** Whether the disks allow a move that is not necessary. */
    private boolean hasRoom(PlannedPartition partition, int giver, int taker, DiskLevel highest) {
        return !cluster.hasGivenAway(partition, taker) && cluster.disks().mayPass(partition, giver, taker, highest);
    }

    private void evenLeaders() {
        if (cluster.nodes().stream().anyMatch(node -> node.stays() && !node.leads())) {
            return; // a node does not answer; when it returns, it leads the same partitions as before
        }
        List<List<Integer>> able = new ArrayList<>();
        Map<Integer, Integer> leads = new HashMap<>();
        for (int p = 0; p < cluster.partitions(); p++) {
            List<Integer> mayLead = new ArrayList<>(cluster.nodesOf(p));
            Set<Integer> damaged = cluster.partition(p).damaged();
            mayLead.removeIf(node -> !cluster.stays(node) || damaged.contains(node));
            able.add(mayLead.isEmpty() ? new ArrayList<>(cluster.nodesOf(p)) : mayLead);
            leads.merge(able.get(p).get(0), 1, Integer::sum);
        }
        LeaderBalance.even(able, leads);
        for (int p = 0; p < cluster.partitions(); p++) {
            List<Integer> after = new ArrayList<>(able.get(p));
            cluster.nodesOf(p).stream().filter(node -> !after.contains(node)).forEach(after::add);
            if (!after.get(0).equals(cluster.nodesOf(p).get(0))) {
                cluster.change(p, after, "to balance the leaders");
            }
        }
    }
}
