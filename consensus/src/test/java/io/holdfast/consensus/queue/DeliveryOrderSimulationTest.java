package io.holdfast.consensus.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.QueueRedrive;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.ParkedDecision;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets members take, fail, lose, park and redrive records at random, and compares each delivery with the one that the
 * group's order allows: of one key one record at a time, and the next only when it is settled. With odd seeds the group has a filter.
 */
@Execution(ExecutionMode.CONCURRENT)
class DeliveryOrderSimulationTest {
    private static final int STEPS = 200;

    @ParameterizedTest
    @EnumSource(
            value = QueueOrder.class,
            names = {"QUEUE_ORDER_UNSPECIFIED", "UNRECOGNIZED"},
            mode = EnumSource.Mode.EXCLUDE)
    void shouldHandOutWhatTheOrderAllows(QueueOrder order) {
        run(order, QueuePriority.QUEUE_PRIORITY_IGNORED);
    }

    @Test
    void shouldHandOutTheHighestPriorityFirst() {
        run(QueueOrder.QUEUE_ORDER_UNORDERED, QueuePriority.QUEUE_PRIORITY_STRICT);
    }

    private static void run(QueueOrder order, QueuePriority priority) {
        for (long seed : Seeds.many(20)) {
            new Run(order, priority, seed).go();
        }
    }

    private static final class Run {
        private final TestQueues queues = new TestQueues();
        private final String name;
        private final Random random;
        private final List<LeasedRecord> held = new ArrayList<>();
        private final List<DeadRecord> dead = new ArrayList<>();
        private final Set<Long> delivered = new HashSet<>();
        private final Set<Long> unwanted = new HashSet<>();
        /** Leased records whose member has had others beside them. */
        private final Set<Long> beside = new HashSet<>();

        Run(QueueOrder order, QueuePriority priority, long seed) {
            name = order + ", " + priority + ", seed " + seed + ", ";
            random = new Random(seed);
            queues.order = order;
            queues.priority = priority;
            queues.leaseMs = 100;
            queues.failuresMax = 1 + random.nextInt(3);
            queues.partition.headers = offset -> List.of(new RecordHeader(
                    HeaderNames.PRIORITY, Integer.toString(priority(offset)).getBytes(US_ASCII)));
            if (seed % 2 == 1) {
                queues.subjects = List.of("wanted");
                queues.partition.matches = offset -> !unwanted.contains(offset);
                queues.partition.searchStep = 1 + random.nextInt(20);
            }
            queues.acquire("m0", 1).join();
            if (order == QueueOrder.QUEUE_ORDER_STICKY) {
                queues.acquire("m1", 1).join();
            }
        }

        private static int priority(long offset) {
            return (int) (offset * 7 % 3);
        }

        void go() {
            for (int step = 0; step < STEPS; step++) {
                String what = step();
                if (!queues.subjects.isEmpty()) {
                    disturbFilter();
                    assertThat(offsets(RunPhase.RUN_PHASE_DONE))
                            .as(name + "step " + step + ", " + what + ": settled records")
                            .containsAll(unwanted.stream()
                                    .filter(offset -> offset < state().next())
                                    .toList())
                            .allMatch(offset -> unwanted.contains(offset) || delivered.contains(offset));
                }
                Set<String> leased = new HashSet<>();
                for (long offset = 0; queues.isKeyed() && offset < queues.partition.keys.size(); offset++) {
                    String key = queues.partition.keys.get((int) offset);
                    if (state().phase(offset) == RunPhase.RUN_PHASE_LEASED && !key.isEmpty()) {
                        assertThat(leased.add(key))
                                .as(name + "step " + step + ", " + what + ": two of key " + key + " are leased")
                                .isTrue();
                    }
                }
            }
        }

        private void disturbFilter() {
            switch (random.nextInt(12)) {
                case 0, 1 -> {
                    for (int i = random.nextInt(4); i >= 0; i--) {
                        unwanted.add((long) queues.partition.keys.size());
                        queues.partition.append("k" + random.nextInt(3));
                    }
                }
                case 2 -> queues.passOver();
                case 3 -> {
                    queues.partition.restart();
                    queues.coordinator.follows(queues.partition.notLeader());
                }
                default -> {}
            }
        }

        private QueueState state() {
            return queues.partition.table.state(TestQueues.GROUP);
        }

        private String step() {
            switch (random.nextInt(12)) {
                case 0, 1 -> {
                    queues.partition.append(random.nextInt(4) == 0 ? "" : "k" + random.nextInt(3));
                    return "append";
                }
                case 2, 3, 4 -> {
                    int max = 1 + random.nextInt(3);
                    String member = "m" + random.nextInt(queues.order == QueueOrder.QUEUE_ORDER_EXCLUSIVE ? 1 : 2);
                    List<Long> allowed = allowed(member, max);
                    queues.coordinator
                            .selective()
                            .whenSearched(TestQueues.GROUP)
                            .join();
                    List<LeasedRecord> leased = queues.acquire(member, max).join();
                    assertThat(leased).as(name).extracting(LeasedRecord::offset).isEqualTo(allowed);
                    held.addAll(leased);
                    delivered.addAll(allowed);
                    beside.removeAll(allowed);
                    List<Long> all = leasedBy(member);
                    if (all.size() > 1 && !leased.isEmpty()) {
                        beside.addAll(all);
                    }
                    return member + " acquires " + allowed;
                }
                case 5, 6, 7, 8 -> {
                    return held.isEmpty() ? "nothing" : settle(held.remove(random.nextInt(held.size())));
                }
                case 9 -> {
                    queues.partition.passMs(random.nextInt(120));
                    List<Long> leased = offsets(RunPhase.RUN_PHASE_LEASED);
                    queues.coordinator.tick();
                    assertThat(leased)
                            .as(name + "records that died beside others")
                            .noneMatch(offset -> beside.contains(offset)
                                    && (state().phase(offset) == RunPhase.RUN_PHASE_DEAD
                                            || state().phase(offset) == RunPhase.RUN_PHASE_PARKED));
                    return "time";
                }
                case 10 -> {
                    List<Long> parked = offsets(RunPhase.RUN_PHASE_PARKED);
                    if (!parked.isEmpty()) {
                        ParkedDecision decision = ParkedDecision.forNumber(1 + random.nextInt(3));
                        queues.coordinator
                                .operators()
                                .decide(TestQueues.GROUP, parked.subList(0, 1), decision)
                                .join();
                    }
                    return "decide";
                }
                default -> {
                    return redrive();
                }
            }
        }

        private String settle(LeasedRecord record) {
            Outcome outcome = Outcome.forNumber(1 + random.nextInt(4));
            LeaseSettlement.Builder settlement = LeaseSettlement.newBuilder()
                    .setOffset(record.offset())
                    .setLeaseId(record.leaseId())
                    .setOutcome(outcome);
            if (outcome == Outcome.OUTCOME_RETRY) {
                settlement.setDelay(com.google.protobuf.util.Durations.fromMillis(random.nextInt(3) * 30L));
            }
            queues.coordinator
                    .settle(TestQueues.GROUP, List.of(settlement.build()))
                    .join();
            return outcome + " " + record.offset();
        }

        /** Moves what is dead, and gives back one that was moved, maybe again. */
        private String redrive() {
            List<DeadRecord> pending = state().dead().oldest(Integer.MAX_VALUE);
            if (!pending.isEmpty()) {
                dead.addAll(pending);
                long next = pending.get(pending.size() - 1).getNumber() + 1;
                queues.coordinator.deadLetters().moved(TestQueues.GROUP, next).join();
            }
            if (dead.isEmpty()) {
                return "nothing";
            }
            DeadRecord letter = dead.get(random.nextInt(dead.size()));
            QueueRedrive redrive = QueueRedrive.newBuilder()
                    .setOffset(letter.getOffset())
                    .setNumber(letter.getNumber())
                    .build();
            return "redrive " + letter.getOffset() + ": "
                    + queues.coordinator
                            .operators()
                            .redrive(TestQueues.GROUP, redrive, true)
                            .join();
        }

        private List<Long> offsets(RunPhase phase) {
            return LongStream.range(0, queues.partition.keys.size())
                    .filter(offset -> state().phase(offset) == phase)
                    .boxed()
                    .toList();
        }

        private List<Long> leasedBy(String member) {
            return offsets(RunPhase.RUN_PHASE_LEASED).stream()
                    .filter(offset -> status(offset).member().equals(member))
                    .toList();
        }

        /** What a member gets that asks for so many: nothing beside a record that may end it. */
        private List<Long> allowed(String member, int max) {
            List<Long> leased = leasedBy(member);
            List<Long> allowed = new ArrayList<>();
            for (long offset : inOrder()) {
                if (belongsToAnother(offset, member)) {
                    continue;
                }
                if (isSuspect(offset) ? !allowed.isEmpty() || !leased.isEmpty() : allowed.size() == max) {
                    break;
                }
                allowed.add(offset);
                if (isSuspect(offset)) {
                    break;
                }
            }
            return leased.stream().anyMatch(this::isSuspect) ? List.of() : allowed;
        }

        private boolean belongsToAnother(long offset, String member) {
            String key = queues.partition.keys.get((int) offset);
            return queues.order == QueueOrder.QUEUE_ORDER_STICKY
                    && !key.isEmpty()
                    && !StickyKeys.owns(member, StickyKeys.hash(key.getBytes(US_ASCII)), List.of("m0", "m1"));
        }

        private Status status(long offset) {
            StatusRange run = state().runs().at(offset);
            return run == null ? Status.UNTOUCHED : run.status();
        }

        private boolean isSuspect(long offset) {
            Status.Failure failure = status(offset).failure();
            return failure != null
                    && failure.reason().equals("the lease ran out")
                    && status(offset).failed() + 1 >= queues.failuresMax;
        }

        /** All that could be handed out now, the first first. */
        private List<Long> inOrder() {
            long clockMs = queues.partition.table.clockMs();
            boolean isSticky = queues.order == QueueOrder.QUEUE_ORDER_STICKY;
            Set<String> held = new HashSet<>();
            if (!isSticky) {
                offsets(RunPhase.RUN_PHASE_LEASED)
                        .forEach(offset -> held.add(queues.partition.keys.get(offset.intValue())));
            }
            List<Long> allowed = new ArrayList<>();
            for (long offset = 0; offset < queues.partition.keys.size(); offset++) {
                String key = queues.isKeyed() || isSticky ? queues.partition.keys.get((int) offset) : "";
                StatusRange run = state().runs().at(offset);
                RunPhase phase = unwanted.contains(offset) ? RunPhase.RUN_PHASE_DONE : state().phase(offset);
                boolean waits = phase == RunPhase.RUN_PHASE_WAITING
                        && run != null
                        && run.status().dueMs() > clockMs;
                boolean isReady = phase == RunPhase.RUN_PHASE_READY || (phase == RunPhase.RUN_PHASE_WAITING && !waits);
                boolean isOver = phase == RunPhase.RUN_PHASE_DONE || phase == RunPhase.RUN_PHASE_DEAD;
                boolean isPassed = waits && queues.order == QueueOrder.QUEUE_ORDER_KEYED_SKIP_FAILED;
                boolean isFirst = key.isEmpty()
                        || (isSticky && !waits ? !held.contains(key) : !isOver && !isPassed && held.add(key));
                if (isReady && isFirst) {
                    allowed.add(offset);
                }
            }
            if (queues.priority == QueuePriority.QUEUE_PRIORITY_STRICT) {
                allowed.sort(Comparator.comparingInt(offset -> -priority(offset)));
            }
            return allowed;
        }
    }
}
