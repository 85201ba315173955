package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Groups that keep the order of keys, or of the partition. */
class DeliveryOrderTest {
    private static final AcquireTerms ONE = new AcquireTerms(1, 1000, 0);

    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final QueueCoordinator coordinator = queues.coordinator;

    /** Only who keeps an order has to wait for another partition. */
    @Test
    void shouldHandOutNothingInOrderWhileItIsHeldBack() {
        partition.append("k", "k");
        queues.held = HeldKeys.ALL;
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        assertThat(offsets(queues.acquire(2))).isEmpty();
        queues.order = QueueOrder.QUEUE_ORDER_EXCLUSIVE;
        assertThat(offsets(queues.acquire(2))).isEmpty();
        queues.order = QueueOrder.QUEUE_ORDER_UNORDERED;
        assertThat(offsets(queues.acquire(1))).containsExactly(0L);

        queues.held = HeldKeys.NONE;
        queues.order = QueueOrder.QUEUE_ORDER_EXCLUSIVE;
        assertThat(offsets(queues.acquire(1))).containsExactly(1L);
    }

    @Test
    void shouldExplainARetryThatHasNoReason() {
        partition.append("k");
        LeasedRecord leased = queues.acquire(1).join().get(0);
        var retry =
                TestQueues.settlement(Outcome.OUTCOME_RETRY, leased).toBuilder().setDelay(Durations.fromHours(1));

        coordinator.settle(GROUP, List.of(retry.build()), null).join();

        assertThat(coordinator.views().explain(GROUP, 0).getExplanationList()).contains("It failed 1 times.");
    }

    /** The partition was split at offset 4, and all keys moved. */
    @Test
    void shouldHoldBackOnlyTheKeysThatAreUnsettledInTheOtherPartition() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED;
        partition.append("parked", "done", "leased", "", "later");
        List<LeasedRecord> leased = queues.acquire(4).join();
        for (int failures = 0; failures < 5; failures++) {
            queues.settle(
                            Outcome.OUTCOME_RETRY,
                            failures == 0
                                    ? leased.get(0)
                                    : queues.acquire(1).join().get(0))
                    .join();
        }
        queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1)).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(3)).join();

        HeldKeys unsettled = coordinator.views().heldKeys(GROUP, 4, 0);

        assertThat(unsettled).isEqualTo(new HeldKeys(false, Set.of(hash("parked"), hash("leased"))));
        assertThat(coordinator.views().heldKeys(GROUP, 4, 1L << 32))
                .as("keys that have not moved")
                .isEqualTo(HeldKeys.NONE);

        TestQueues other = new TestQueues();
        other.order = queues.order;
        other.held = unsettled;
        other.partition.append("parked", "done", "leased", "");
        assertThat(offsets(other.acquire(4))).containsExactly(1L, 3L);
        assertThat(other.coordinator.views().explain(GROUP, 2).getExplanationList())
                .anyMatch(reason -> reason.contains("split off"));
        assertThat(other.coordinator.views().heldKeys(GROUP, 0, 0))
                .as("if it is split, too")
                .isEqualTo(unsettled);
        other.held = HeldKeys.NONE;
        assertThat(offsets(other.acquire(4))).containsExactly(0L, 2L);
    }

    private static long hash(String key) {
        return HeldKeys.hash(key.getBytes(UTF_8));
    }

    @Test
    void shouldKeepTheOrderOfAKeyIfARequestSharesTheEntryOfASeek() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        partition.append("k", "k", "k");
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join().get(0)).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join().get(0)).join();
        LeasedRecord last = queues.acquire(1).join().get(0);
        partition.slow = true;
        queues.settle(Outcome.OUTCOME_RELEASE, last);
        coordinator.change(table -> QueueOperation.newBuilder()
                .setGroupId(GROUP)
                .setSeek(QueueSeek.getDefaultInstance())
                .build());
        CompletableFuture<List<LeasedRecord>> next = queues.acquire(1);

        while (!partition.proposed.isEmpty()) {
            partition.applyNext();
        }

        assertThat(offsets(next)).containsExactly(0L);
    }

    @Test
    void shouldGiveAPartitionToOneMemberAtATimeIfExclusive() {
        queues.order = QueueOrder.QUEUE_ORDER_EXCLUSIVE;
        partition.append("", "", "");
        LeasedRecord held = coordinator.acquire(GROUP, "a", ONE, true).join().get(0);
        assertThat(coordinator.acquire(GROUP, "b", ONE, true).join()).isEmpty();
        queues.settle(Outcome.OUTCOME_ACCEPT, held).join();
        assertThat(coordinator.acquire(GROUP, "b", ONE, true).join()).isEmpty();
        assertThat(coordinator.acquire(GROUP, "a", ONE, true).join()).hasSize(1);
    }

    /** Random members: one record of a key is leased at a time, in order, and no member waits while a record is ready. */
    @Test
    void shouldKeepTheOrderOfEachKeyWhateverItsMembersDo() {
        for (long seed = 0; seed < 200; seed++) {
            new KeyedRun(seed).go();
        }
    }

    private static final class KeyedRun {
        private final TestQueues queues = new TestQueues();
        private final Random random;
        private final String name;
        private final Map<Long, LeasedRecord> out = new HashMap<>();
        private final Set<Long> done = new HashSet<>();
        private final Map<String, Long> lastDone = new HashMap<>();

        KeyedRun(long seed) {
            random = new Random(seed);
            name = "seed " + seed;
            queues.order = QueueOrder.QUEUE_ORDER_KEYED;
            queues.inFlightMax = 1 + random.nextInt(20);
        }

        void go() {
            for (int i = 0; i < 40; i++) {
                queues.partition.append(random.nextInt(6) == 0 ? "" : "k" + random.nextInt(5));
            }
            for (int step = 0; step < 400 && done.size() < 40; step++) {
                if (random.nextBoolean()) {
                    lease(1 + random.nextInt(4));
                } else if (!out.isEmpty()) {
                    List<Long> offsets = new ArrayList<>(out.keySet());
                    end(out.get(offsets.get(random.nextInt(offsets.size()))));
                }
            }
            assertThat(done).as(name).hasSize(40);
        }

        private void lease(int max) {
            List<LeasedRecord> leased = queues.acquire(max).join();
            if (leased.isEmpty() && out.isEmpty() && done.size() < 40) {
                throw new AssertionError(name + ": nothing is out and nothing is handed out");
            }
            for (LeasedRecord record : leased) {
                String key = key(record.offset());
                for (long other : out.keySet()) {
                    assertThat(key.isEmpty() || !key.equals(key(other)))
                            .as(name)
                            .isTrue();
                }
                for (long earlier = 0; earlier < record.offset(); earlier++) {
                    if (!key.isEmpty() && key(earlier).equals(key)) {
                        assertThat(done)
                                .as(name + ": before " + record.offset())
                                .contains(earlier);
                    }
                }
                out.put(record.offset(), record);
            }
        }

        private void end(LeasedRecord record) {
            boolean accept = random.nextInt(3) > 0;
            assertThat(queues.settle(accept ? Outcome.OUTCOME_ACCEPT : Outcome.OUTCOME_RELEASE, record)
                            .join())
                    .as(name)
                    .containsExactly(Optional.empty());
            out.remove(record.offset());
            if (accept) {
                done.add(record.offset());
                assertThat(queues.partition.table.state(GROUP).phase(record.offset()))
                        .isEqualTo(RunPhase.RUN_PHASE_DONE);
                Long before = lastDone.put(key(record.offset()), record.offset());
                assertThat(key(record.offset()).isEmpty() || before == null || before < record.offset())
                        .as(name)
                        .isTrue();
            }
        }

        private String key(long offset) {
            return queues.partition.keys.get((int) offset);
        }
    }
}
