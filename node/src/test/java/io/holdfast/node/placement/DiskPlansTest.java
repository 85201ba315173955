package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The planner and the placement with reports on disks. Sizes are thousandths of a disk. */
class DiskPlansTest {
    private static final long[] SEEDS = Seeds.many(300);

    @Test
    void shouldGiveAwayTheLargestReplicaThatLeavesTheTakerLow() {
        DiskModel model =
                DiskModel.of(0, 400).add(500, List.of(1)).add(300, List.of(1)).add(100, List.of(1));

        assertThat(model.settle()).extracting(PlannedChange::partition).containsExactly(1);
    }

    @Test
    void shouldKeepSmallReplicasIfTheLargeOneCannotLeave() {
        DiskModel model =
                DiskModel.of(0, 0).add(900, List.of(1)).add(1, List.of(1)).add(1, List.of(2));

        assertThat(model.settle()).isEmpty();
    }

    @Test
    void shouldReturnReplicasToADiskThatWasFreedOnlyAfterAnHour() {
        DiskModel model = DiskModel.of(900, 0).add(10, List.of(1)).add(10, List.of(1));
        assertThat(model.settle()).hasSize(2);
        model.foreign.put(1, 0L);
        assertThat(model.settle()).isEmpty();

        model.nowNanos += GivenAway.REMEMBERED.toNanos() + 1;

        assertThat(model.settle()).hasSize(1);
    }

    @Test
    void shouldCountPlannedMovesAsDone() {
        DiskModel model = DiskModel.of(0, 500, 0).add(300, List.of(1)).add(300, List.of(3));
        model.drain(1);
        model.drain(3);

        assertThat(model.step(10)).filteredOn(PlannedChange::moves).hasSize(1);
        assertThat(Planner.waitingForRoom(model.nodes, model.partitions, model.reports()))
                .containsExactly(model.partitions.get(1).group());
    }

    @Test
    void shouldCountCopiesThatAreUnderWay() {
        DiskModel model = DiskModel.of(0, 0, 500).add(300, List.of(1, 3)).add(300, List.of(2));
        model.set(0, true, Set.of(3));
        model.outdated.put(model.replica(0, 3), 0L);
        model.nodes.set(0, new PlannedNode(1, "", false, true, ""));
        model.drain(2);

        assertThat(model.step(10)).isEmpty();
    }

    @Test
    void shouldHealOnTheEmptierNodeAlthoughItHasMoreReplicas() {
        DiskModel model = DiskModel.of(0, 700, 0).add(100, List.of(1)).add(1, List.of(3));
        model.drain(1);

        model.step(1);

        assertThat(model.nodesOf(0)).containsExactly(3);
    }

    @Test
    void shouldHealAndLevelOnOneCrowdedFileSystem() {
        DiskModel model = DiskModel.of(950, 950, 950, 950, 950);
        model.sharesFileSystem = true;
        IntStream.range(0, 8).forEach(p -> model.add(1, List.of(1, 2, 3)));
        model.drain(1);

        model.settle();

        for (int node = 2; node <= 5; node++) {
            assertThat(model.replicas(node)).hasSize(6);
        }
    }

    @Test
    void shouldTreatANodeWithoutAReportAsBefore() {
        DiskModel model = DiskModel.of(0, 2_000).add(450, List.of(1));
        model.foreign.put(1, 450L);
        model.unreported.add(2);
        assertThat(model.settle()).as("its room is unknown").isEmpty();

        model.drain(1);

        assertThat(model.settle()).hasSize(1);
    }

    @Test
    void shouldCopyAStuckReplicaAgainOnlyIfTheNewCopyFits() {
        DiskModel model = DiskModel.of(0, 0, 410).add(650, List.of(1, 2, 3));
        model.outdated.put(model.replica(0, 3), 600L);
        model.set(0, false, Set.of(3));
        assertThat(model.settle()).isEmpty();

        model.sizes.set(0, 100L); // a trim

        assertThat(model.settle()).extracting(PlannedChange::to).containsExactly(List.of(1, 2), List.of(1, 2, 3));
    }

    @Test
    void shouldCopyStuckReplicasAgainThatMakeRoomOnlyTogether() {
        DiskModel model = DiskModel.of(0, 0, 500);
        for (int p = 0; p < 6; p++) {
            model.add(90, List.of(1, 2, 3));
            model.outdated.put(model.replica(p, 3), 95L);
            model.set(p, false, Set.of(3));
        }
        assertThat(model.settle()).isEmpty();

        model.sizes.replaceAll(before -> 30L); // trims
        model.settle();

        assertThat(model.reports().get(3).isNearlyFull()).isFalse();
        assertThat(model.partitions).allMatch(partition -> partition.nodes().size() == 3);
    }

    @Test
    void shouldKeepAStuckReplicaWhileAnotherOneIsBehind() {
        DiskModel model = DiskModel.of(0, 0, 410, 0).add(100, List.of(1, 2, 3));
        model.outdated.put(model.replica(0, 3), 600L);
        model.set(0, false, Set.of(2, 3));

        assertThat(model.settle()).isEmpty();
    }

    @Test
    void shouldRedirectAMoveWhoseTakerRefusesTheCopy() {
        DiskModel model = DiskModel.of(0, 0, 800, 0).add(300, List.of(1, 2, 3));
        model.outdated.put(model.replica(0, 3), 0L);
        model.refused.add(model.replica(0, 3));
        model.set(0, true, Set.of(3));

        assertThat(model.step(0)).extracting(PlannedChange::to).containsExactly(List.of(1, 2, 4));
    }

    @Test
    void shouldPlaceNewPartitionsOnFullNodesOnlyIfOthersAreMissing() {
        DiskModel model = DiskModel.of(1_050, 900, 800, 0, 0);
        List<NodeRow> rows = IntStream.rangeClosed(1, 5)
                .mapToObj(id -> NodeRow.newBuilder()
                        .setNodeId(id)
                        .setRack(id == 1 ? "a" : "b")
                        .build())
                .toList();

        assertThat(Placement.place(rows, model.reports(), List.of(), 6, 3))
                .extracting(PartitionAssignment::getReplicaNodesList)
                .allMatch(nodes -> nodes.containsAll(List.of(3, 4, 5)));
        assertThat(Placement.place(rows, model.reports(), List.of(), 1, 5)
                        .get(0)
                        .getReplicaNodesList())
                .hasSize(5);
    }

    /** Also while the partitions grow. */
    @Test
    void shouldEndAndNeitherOverfillANodeNorReturnAReplica() {
        int moves = 0;
        for (long seed : SEEDS) {
            Random random = new Random(seed);
            DiskModel model = randomCluster(random);
            Set<KnownDisks.Replica> left = new HashSet<>();
            for (int growth = 0; growth < 4; growth++) {
                int rounds = 0;
                while (checkStep(seed, model, 1 + random.nextInt(8), left)) {
                    assertThat(++rounds).as("seed %d: the plans end", seed).isLessThan(500);
                }
                model.sizes.replaceAll(bytes -> bytes + random.nextInt(1 + (int) (bytes / 4)));
            }
            moves += left.size();
        }
        assertThat(moves).isGreaterThan(SEEDS.length);
    }

    private static DiskModel randomCluster(Random random) {
        DiskModel model = new DiskModel();
        model.sharesFileSystem = random.nextInt(6) == 0;
        int nodes = 4 + random.nextInt(6);
        int racks = random.nextInt(4);
        long common = random.nextInt(900);
        for (int node = 1; node <= nodes; node++) {
            long foreign = model.sharesFileSystem || random.nextBoolean() ? common : random.nextInt(900);
            model.addNode(racks == 0 ? "" : "r" + random.nextInt(racks), foreign);
            if (random.nextInt(12) == 0) {
                model.unreported.add(node);
            }
        }
        int partitions = 1 + random.nextInt(40);
        int bytesMax = 2 + random.nextInt(model.sharesFileSystem ? 5 : 300 * nodes / partitions);
        List<Integer> old = new ArrayList<>(
                IntStream.rangeClosed(1, 3 + random.nextInt(nodes - 2)).boxed().toList());
        for (int p = 0; p < partitions; p++) {
            Collections.shuffle(old, random);
            model.add(
                    random.nextInt(1 + random.nextInt(bytesMax)),
                    List.copyOf(old.subList(0, random.nextInt(4) == 0 ? 1 : 3)));
        }
        if (random.nextInt(3) == 0) {
            model.drain(1 + random.nextInt(nodes));
        }
        return model;
    }

    /** Returns whether the planner has changed something. */
    private static boolean checkStep(long seed, DiskModel model, int movingMax, Set<KnownDisks.Replica> left) {
        List<PlannedChange> changes = model.step(movingMax);
        for (PlannedChange change : changes) {
            int p = change.partition();
            assertThat(racks(model, change.to()))
                    .as("seed %d: the racks of %s", seed, change)
                    .isGreaterThanOrEqualTo(
                            racks(model, change.from()) - (change.reason().contains("drained") ? 1 : 0));
            for (int node : change.to()) {
                if (!change.from().contains(node)) {
                    assertThat(left).as("seed %d: %s", seed, change).doesNotContain(model.replica(p, node));
                    assertThat(model.used(node) <= DiskModel.USABLE || !isRoomKnown(model, changes, node))
                            .as("seed %d: %s leaves room", seed, change)
                            .isTrue();
                }
            }
            change.from().stream()
                    .filter(node -> !change.to().contains(node))
                    .forEach(node -> left.add(model.replica(p, node)));
        }
        return !changes.isEmpty();
    }

    /** The planner knows neither that nodes share a disk, nor the size of a partition that only older nodes have. */
    private static boolean isRoomKnown(DiskModel model, List<PlannedChange> changes, int taker) {
        return !model.sharesFileSystem
                && !model.unreported.contains(taker)
                && changes.stream()
                        .noneMatch(
                                change -> change.to().contains(taker) && model.unreported.containsAll(change.from()));
    }

    private static long racks(DiskModel model, List<Integer> nodes) {
        return nodes.stream()
                .map(node -> model.nodes.get(node - 1).rack())
                .distinct()
                .count();
    }
}
