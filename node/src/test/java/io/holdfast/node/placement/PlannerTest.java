package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static final long[] SEEDS = Seeds.many(200);
    private static final KnownDisks NO_DISKS = new KnownDisks(Map.of(), Set.of());

    @Test
    void nothingMovesWhereAllIsWell() {
        List<PlannedPartition> partitions = placed(nodes(3), 12, 3);
        assertThat(Planner.next(nodes(3), partitions, NO_DISKS, 100)).isEmpty();
    }

    @Test
    void aNewNodeGetsItsShareAndNothingElseMoves() {
        List<PlannedPartition> partitions = placed(nodes(3), 12, 3);
        List<PlannedChange> changes = Planner.all(nodes(4), partitions, Map.of());
        assertThat(changes.stream().filter(PlannedChange::moves)).hasSize(9);
        assertThat(changes.stream().filter(PlannedChange::moves))
                .allMatch(change -> change.to().contains(4) && !change.from().contains(4));
        List<PlannedPartition> after = after(partitions, changes);
        assertThat(loads(after).values()).containsOnly(9);
        assertThat(leads(after).values()).containsOnly(3);
    }

    @Test
    void whoLeavesLosesLeadershipAtOnceAndReplicasAFewAtATime() {
        List<PlannedNode> nodes = nodes(4);
        nodes.set(0, leaving(1));
        List<PlannedPartition> partitions = placed(nodes(4), 40, 3);
        List<PlannedChange> changes = Planner.next(nodes, partitions, NO_DISKS, 5);
        assertThat(changes.stream().filter(PlannedChange::moves)).hasSize(5);
        List<PlannedPartition> after = after(partitions, changes);
        assertThat(leads(after)).doesNotContainKey(1);
        assertThat(changes).allMatch(change -> change.reason().equals("node 1 is drained"));
    }

    @Test
    void withoutANodeToTakeItNothingGoes() {
        List<PlannedNode> nodes = nodes(3);
        nodes.set(0, leaving(1));
        List<PlannedPartition> partitions = placed(nodes(3), 6, 3);
        List<PlannedChange> changes = Planner.all(nodes, partitions, Map.of());
        assertThat(changes).noneMatch(PlannedChange::moves);
        assertThat(leads(after(partitions, changes))).doesNotContainKey(1);
    }

    @Test
    void aMoveToANodeThatIsGivenUpMeanwhileIsTurned() {
        List<PlannedNode> nodes = nodes(5);
        nodes.set(3, new PlannedNode(4, "", false, false, "node 4 has not answered"));
        List<PlannedPartition> moving =
                List.of(new PlannedPartition(1, 0, List.of(1, 2, 4), 3, true, Set.of(), Set.of(), Set.of()));
        assertThat(Planner.next(nodes, moving, NO_DISKS, 0))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(1, 2, 3));
    }

    @Test
    void aCordonedNodeKeepsWhatItHasAndGetsNothing() {
        List<PlannedPartition> partitions = placed(nodes(3), 12, 3);
        List<PlannedNode> nodes = nodes(5);
        nodes.set(2, new PlannedNode(3, "", false, true, ""));
        nodes.set(4, new PlannedNode(5, "", false, true, ""));
        List<PlannedPartition> after = after(partitions, Planner.all(nodes, partitions, Map.of()));
        assertThat(loads(after)).containsEntry(3, 12).doesNotContainKey(5);
        assertThat(loads(after)).containsEntry(4, 8);
    }

    @Test
    void replicasThatShareARackAreSpreadWhenThereIsAnother() {
        List<PlannedNode> nodes = List.of(node(1, "a"), node(2, "a"), node(3, "b"), node(4, "c"));
        List<PlannedPartition> partitions =
                List.of(new PlannedPartition(1, 0, List.of(1, 2, 3), 3, false, Set.of(), Set.of(), Set.of()));
        assertThat(Planner.all(nodes, partitions, Map.of()))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(1, 4, 3));
    }

    @Test
    void missingReplicasAreMadeOneAtATime() {
        List<PlannedPartition> partitions =
                List.of(new PlannedPartition(1, 0, List.of(2), 3, false, Set.of(), Set.of(), Set.of()));
        assertThat(Planner.next(nodes(3), partitions, NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(2, 1));
        assertThat(Planner.all(nodes(3), partitions, Map.of()))
                .extracting(change -> new HashSet<>(change.to()))
                .containsExactly(new HashSet<>(Set.of(1, 2, 3)));
    }

    @Test
    void aDamagedReplicaIsGivenUpAndMadeAnewWhenItIsGone() {
        PlannedPartition ill = new PlannedPartition(1, 0, List.of(1, 2, 3), 3, false, Set.of(1), Set.of(), Set.of());
        assertThat(Planner.next(nodes(3), List.of(ill), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .as("no other node can take it")
                .containsExactly(List.of(2, 3));
        assertThat(Planner.next(nodes(3), List.of(ill.on(List.of(2, 3))), NO_DISKS, 10))
                .as("what was damaged is still there")
                .isEmpty();
        assertThat(Planner.next(nodes(3), List.of(ill.on(List.of(2, 3)).settled()), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(2, 3, 1));
        PlannedPartition onTheWay =
                new PlannedPartition(1, 0, List.of(1, 2, 3), 3, true, Set.of(1), Set.of(), Set.of());
        assertThat(Planner.next(nodes(3), List.of(onTheWay), NO_DISKS, 0))
                .extracting(PlannedChange::to)
                .as("also where it was on its way")
                .containsExactly(List.of(2, 3));
        assertThat(Planner.next(nodes(4), List.of(ill), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(2, 3, 4));
    }

    @Test
    void aDamagedReplicaStaysWhereAnotherIsNotWell() {
        PlannedPartition all =
                new PlannedPartition(1, 0, List.of(1, 2, 3), 3, false, Set.of(1, 2, 3), Set.of(), Set.of());
        PlannedPartition only = new PlannedPartition(1, 1, List.of(1), 1, false, Set.of(1), Set.of(), Set.of());
        assertThat(Planner.next(nodes(3), List.of(all, only), NO_DISKS, 10)).noneMatch(PlannedChange::moves);
        List<PlannedNode> nodes = nodes(4);
        nodes.set(1, new PlannedNode(2, "", false, false, ""));
        PlannedPartition ill = new PlannedPartition(1, 0, List.of(1, 2, 3), 3, false, Set.of(1), Set.of(), Set.of());
        assertThat(Planner.next(nodes, List.of(ill), NO_DISKS, 10)).noneMatch(PlannedChange::moves);
    }

    @Test
    void twoDamagedReplicasAreReplacedOneAfterTheOther() {
        assertThat(repair(List.of(1, 2, 3), false, Set.of(1, 2), Set.of())).containsExactly(List.of(3, 2));
        assertThat(repair(List.of(3, 2), true, Set.of(1, 2), Set.of()))
                .as("new records would be on one disk only")
                .isEmpty();
        assertThat(repair(List.of(3, 2), false, Set.of(2), Set.of())).containsExactly(List.of(3, 1));
    }

    @Test
    void aStoppedReplicaGoesBeforeOneThatStillVotes() {
        assertThat(repair(List.of(1, 2, 3), false, Set.of(1, 2), Set.of(2))).containsExactly(List.of(3, 1));
    }

    @Test
    void aReplicaThatIsAboutToLeaveIsCopiedIfAllThatStayAreDamaged() {
        PlannedPartition shrinking = new PlannedPartition(1, 0, List.of(1), 1, true, Set.of(1), Set.of(), Set.of());

        assertThat(Planner.next(nodes(3), List.of(shrinking), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(1, 2));
    }

    private static List<List<Integer>> repair(
            List<Integer> on, boolean moving, Set<Integer> damaged, Set<Integer> stopped) {
        return Planner.next(
                        nodes(3),
                        List.of(new PlannedPartition(1, 0, on, 3, moving, damaged, stopped, Set.of())),
                        NO_DISKS,
                        10)
                .stream()
                .map(PlannedChange::to)
                .toList();
    }

    @Test
    void replicasTooManyGo() {
        List<PlannedPartition> partitions =
                List.of(new PlannedPartition(1, 0, List.of(2, 1, 3), 1, false, Set.of(), Set.of(), Set.of()));
        assertThat(Planner.all(nodes(3), partitions, Map.of()))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(2));
    }

    @Test
    void fewerReplicasKeepThoseThatAnswerInOneStep() {
        for (int dead = 1; dead <= 3; dead++) {
            int gone = dead;
            assertThat(Planner.next(withDown(3, gone), List.of(partition(List.of(1, 2, 3), 1)), NO_DISKS, 10))
                    .singleElement()
                    .satisfies(change -> assertThat(change.to()).hasSize(1).doesNotContain(gone));
        }
        assertThat(Planner.next(withDown(5, 1, 4), List.of(partition(List.of(1, 2, 3, 4, 5), 3)), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(2, 3, 5));
    }

    @Test
    void aPartitionWithoutAMajorityKeepsItsReplicas() {
        assertThat(Planner.next(withDown(5, 2, 3), List.of(partition(List.of(1, 2, 3), 1)), NO_DISKS, 10))
                .isEmpty();
    }

    @Test
    void aPartitionWithAMemberDownIsNotMovedForBalance() {
        assertThat(Planner.next(withDown(4, 3), placed(nodes(3), 12, 3), NO_DISKS, 10))
                .isEmpty();
    }

    @Test
    void theOnlyFreeNodeReplacesTheDeadOneBeforeTheDrainedOne() {
        List<PlannedNode> nodes = nodes(4);
        nodes.set(1, leaving(2));
        nodes.set(2, new PlannedNode(3, "", false, false, "node 3 has not answered"));

        assertThat(Planner.next(nodes, List.of(partition(List.of(1, 2, 3), 3)), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(1, 4, 2));
    }

    @Test
    void aReplicaThatStillCopiesIsNotTheOneThatStays() {
        PlannedPartition copying =
                new PlannedPartition(1, 0, List.of(1, 2, 3), 1, false, Set.of(), Set.of(), Set.of(1));

        assertThat(Planner.next(nodes(3), List.of(copying), NO_DISKS, 10))
                .extracting(PlannedChange::to)
                .containsExactly(List.of(2));
    }

    private static PlannedPartition partition(List<Integer> on, int replicas) {
        return new PlannedPartition(1, 0, on, replicas, false, Set.of(), Set.of(), Set.of());
    }

    private static List<PlannedNode> withDown(int count, int... down) {
        List<PlannedNode> nodes = nodes(count);
        for (int id : down) {
            nodes.set(id - 1, new PlannedNode(id, "", false, false, ""));
        }
        return nodes;
    }

    /** Random clusters and changes: the moves end, and the result is balanced. */
    @Test
    void everyClusterComesToRestBalanced() {
        for (long seed : SEEDS) {
            Random random = new Random(seed);
            int racks = random.nextInt(4);
            int count = 3 + random.nextInt(12);
            int replicas = random.nextBoolean() ? 3 : 1;
            List<PlannedNode> nodes = new ArrayList<>();
            for (int id = 1; id <= count; id++) {
                nodes.add(node(id, racks == 0 ? "" : "r" + random.nextInt(racks)));
            }
            List<PlannedPartition> partitions = placed(nodes, 1 + random.nextInt(60), replicas);
            for (int round = 0; round < 3; round++) {
                disturb(random, nodes, replicas);
                List<PlannedChange> changes = Planner.all(nodes, partitions, Map.of());
                assertThat(Planner.all(nodes, partitions, Map.of()))
                        .as("seed %d: deterministic", seed)
                        .isEqualTo(changes);
                partitions = after(partitions, changes);
                check(seed, racks, nodes, partitions, replicas);
            }
        }
    }

    private static void disturb(Random random, List<PlannedNode> nodes, int replicas) {
        switch (random.nextInt(3)) {
            case 0 -> nodes.add(node(nodes.size() + 1, nodes.get(0).rack()));
            case 1 -> {
                long staying = nodes.stream().filter(PlannedNode::stays).count();
                if (staying > replicas) {
                    int at = random.nextInt(nodes.size());
                    nodes.set(at, leaving(nodes.get(at).id()));
                }
            }
            default -> {
                int at = random.nextInt(nodes.size());
                nodes.set(at, node(nodes.get(at).id(), nodes.get(at).rack()));
            }
        }
    }

    private static void check(
            long seed, int racks, List<PlannedNode> nodes, List<PlannedPartition> partitions, int replicas) {
        Set<Integer> staying = new HashSet<>();
        nodes.stream().filter(PlannedNode::stays).forEach(node -> staying.add(node.id()));
        for (PlannedPartition partition : partitions) {
            assertThat(new HashSet<>(partition.nodes()))
                    .as("seed %d: no node twice", seed)
                    .hasSize(replicas);
            assertThat(staying)
                    .as("seed %d: no replica on a removed node", seed)
                    .containsAll(partition.nodes());
        }
        Map<Integer, Integer> loads = loads(partitions);
        int most = staying.stream()
                .mapToInt(node -> loads.getOrDefault(node, 0))
                .max()
                .orElse(0);
        int least = staying.stream()
                .mapToInt(node -> loads.getOrDefault(node, 0))
                .min()
                .orElse(0);
        if (racks == 0) {
            assertThat(most - least)
                    .as("seed %d: replicas within one: %s", seed, loads)
                    .isLessThanOrEqualTo(1);
        }
        Map<Integer, Integer> leads = leads(partitions);
        if (racks == 0 && replicas == 3) {
            int mostLed = staying.stream()
                    .mapToInt(node -> leads.getOrDefault(node, 0))
                    .max()
                    .orElse(0);
            int leastLed = staying.stream()
                    .mapToInt(node -> leads.getOrDefault(node, 0))
                    .min()
                    .orElse(0);
            if (partitions.size() >= staying.size()) {
                assertThat(mostLed - leastLed)
                        .as("seed %d: leaders: %s", seed, leads)
                        .isLessThanOrEqualTo(1);
            }
        }
    }

    private static List<PlannedPartition> placed(List<PlannedNode> nodes, int count, int replicas) {
        List<NodeRow> rows = nodes.stream()
                .map(node -> NodeRow.newBuilder()
                        .setNodeId(node.id())
                        .setRack(node.rack())
                        .build())
                .toList();
        List<PlannedPartition> partitions = new ArrayList<>();
        for (PartitionAssignment assignment : Placement.place(rows, Map.of(), List.of(), count, replicas)) {
            partitions.add(new PlannedPartition(
                    1,
                    partitions.size(),
                    assignment.getReplicaNodesList(),
                    replicas,
                    false,
                    Set.of(),
                    Set.of(),
                    Set.of()));
        }
        return partitions;
    }

    private static List<PlannedPartition> after(List<PlannedPartition> before, List<PlannedChange> changes) {
        List<PlannedPartition> after = new ArrayList<>(before);
        changes.forEach(change ->
                after.set(change.partition(), before.get(change.partition()).on(change.to())));
        return after;
    }

    private static Map<Integer, Integer> loads(List<PlannedPartition> partitions) {
        Map<Integer, Integer> loads = new HashMap<>();
        partitions.forEach(partition -> partition.nodes().forEach(node -> loads.merge(node, 1, Integer::sum)));
        return loads;
    }

    private static Map<Integer, Integer> leads(List<PlannedPartition> partitions) {
        Map<Integer, Integer> leads = new HashMap<>();
        partitions.forEach(partition -> leads.merge(partition.nodes().get(0), 1, Integer::sum));
        return leads;
    }

    private static List<PlannedNode> nodes(int count) {
        List<PlannedNode> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(node(id, ""));
        }
        return nodes;
    }

    private static PlannedNode node(int id, String rack) {
        return new PlannedNode(id, rack, true, true, "");
    }

    private static PlannedNode leaving(int id) {
        return new PlannedNode(id, "", false, true, "node " + id + " is drained");
    }
}
