package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.collect.Lists;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Members with and without runs settle their records in any order, while leases expire, requests share entries, entries are lost and the
 * leader changes. At all times the records of a key are settled ones, then those of one lease, then the rest. In the end all are settled.
 * With every fourth seed, so many keys share so little memory that their lists hold two offsets.
 */
class KeyRunsSimulationTest {
    private static final int STEPS = 300;

    @Test
    void shouldSettleTheRecordsOfEachKeyInOrder() {
        for (long seed : Seeds.many(24)) {
            assertThatCode(new Simulation(seed)::run).as("seed " + seed).doesNotThrowAnyException();
        }
    }

    private static final class Simulation {
        private final TestQueues queues = new TestQueues();
        private final FakePartition partition = queues.partition;
        private final Random random;
        private final List<LeasedRecord> held = new ArrayList<>();
        private final Set<Long> accepted = new HashSet<>();
        private final Set<Long> retried = new HashSet<>();
        private final List<List<LeasedRecord>> withoutRuns = new ArrayList<>();
        private final int first;

        Simulation(long seed) {
            random = new Random(seed);
            queues.order = QueueOrder.QUEUE_ORDER_KEYED;
            queues.failuresMax = Integer.MAX_VALUE;
            queues.inFlightMax = 1000;
            queues.retriesInRounds = random.nextBoolean();
            first = seed % 4 == 0 ? 700 : 0;
            queues.keyMemory.limitTo(first > 0 ? 1 : 1 << 20);
            IntStream.range(0, first).forEach(i -> partition.append("stuck " + i));
            queues.acquire("stuck", 1000).join();
            queues.leaseMs = 100;
        }

        void run() {
            partition.slow = true;
            for (int step = 0; step < STEPS; step++) {
                step();
                check();
            }
            partition.slow = false;
            while (!partition.proposed.isEmpty()) {
                partition.applyNext();
            }
            partition.passMs(queues.leaseMs);
            queues.coordinator.tick();
            List<LeasedRecord> leased;
            do {
                leased = queues.acquireRuns("last", 50).join();
                Lists.reverse(leased).forEach(record -> settle(List.of(record), Outcome.OUTCOME_ACCEPT, true));
                check();
            } while (!leased.isEmpty());
            assertThat(LongStream.range(first, partition.keys.size()))
                    .allMatch(offset -> state().phase(offset) == RunPhase.RUN_PHASE_DONE);
            assertThat(withoutRuns.stream().flatMap(List::stream)).noneMatch(LeasedRecord::follows);
        }

        private void step() {
            switch (random.nextInt(16)) {
                case 0, 1 ->
                    random.ints(random.nextInt(8), 0, 5).forEach(key -> partition.append(key == 0 ? "" : "k" + key));
                case 2, 3 ->
                    queues.acquireRuns("m" + random.nextInt(2), 1 + random.nextInt(20))
                            .thenAccept(held::addAll);
                case 4 ->
                    queues.acquire("old", 3).thenAccept(leased -> {
                        held.addAll(leased);
                        withoutRuns.add(leased);
                    });
                case 5, 6, 7 -> settleSome(Outcome.OUTCOME_ACCEPT);
                case 8 ->
                    settleSome(List.of(Outcome.OUTCOME_RETRY, Outcome.OUTCOME_RELEASE, Outcome.OUTCOME_EXTEND)
                            .get(random.nextInt(3)));
                case 9 -> {
                    if (partition.proposed.isEmpty()) {
                        partition.passMs(random.nextInt(120));
                    }
                    queues.coordinator.tick();
                }
                case 10 -> failOver();
                default -> {
                    if (!partition.proposed.isEmpty()) {
                        partition.applyNext();
                    }
                }
            }
        }

        private void failOver() {
            if (random.nextInt(3) == 0) {
                queues.coordinator.follows(partition.notLeader());
                partition.restart();
                if (!partition.proposed.isEmpty() && random.nextBoolean()) {
                    partition.failNext();
                }
            }
        }

        private void settleSome(Outcome outcome) {
            int from = random.nextBoolean() ? 0 : random.nextInt(held.size() + 1);
            List<LeasedRecord> some = held.subList(from, Math.min(held.size(), from + 1 + random.nextInt(6)));
            List<LeasedRecord> sorted = some.stream()
                    .sorted(Comparator.comparingLong(LeasedRecord::offset))
                    .toList();
            if (random.nextInt(4) > 0) {
                some.clear();
            }
            settle(sorted, outcome, outcome == Outcome.OUTCOME_ACCEPT && random.nextBoolean());
        }

        private void settle(List<LeasedRecord> records, Outcome outcome, boolean evenIfExpired) {
            List<LeaseSettlement> settlements = new ArrayList<>();
            for (LeasedRecord record : records) {
                if (outcome == Outcome.OUTCOME_ACCEPT) {
                    accepted.add(record.offset());
                } else if (outcome == Outcome.OUTCOME_RETRY) {
                    retried.add(record.offset());
                }
                settlements.add(LeaseSettlement.newBuilder()
                        .setOffset(record.offset())
                        .setLeaseId(record.leaseId())
                        .setOutcome(outcome)
                        .setEvenIfExpired(evenIfExpired)
                        .build());
            }
            queues.coordinator.settle(TestQueues.GROUP, settlements);
        }

        private void check() {
            Map<String, Status> unsettled = new HashMap<>();
            for (long offset = first; offset < state().next(); offset++) {
                String key = partition.keys.get((int) offset);
                StatusRange range = state().runs().at(offset);
                Status status = range == null ? Status.DONE : range.status();
                Status before = unsettled.get(key);
                if (status.phase() == RunPhase.RUN_PHASE_DONE) {
                    require(before == null && accepted.contains(offset), offset, "is settled too early");
                } else if (!key.isEmpty()) {
                    unsettled.put(key, status);
                }
                if (before != null) {
                    require(
                            status.leaseId() == 0 || status.leaseId() == before.leaseId(),
                            offset,
                            "is leased too early");
                    require(status.failed() == 0 || retried.contains(offset), offset, "has failed with another one");
                }
            }
        }

        private static void require(boolean holds, long offset, String fault) {
            if (!holds) {
                throw new AssertionError("record " + offset + " " + fault);
            }
        }

        private QueueState state() {
            return partition.table.state(TestQueues.GROUP);
        }
    }
}
