package io.holdfast.consensus.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key with a long backlog, whose first record is leased, beside other keys. */
class KeyBacklogTest {
    private static final int BACKLOG = 50_000;

    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;

    @BeforeEach
    void appendBacklog() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        queues.inFlightMax = 10_000;
        partition.keys.addAll(Collections.nCopies(BACKLOG, "long"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadTheBacklogOnceInEachTermToDeliverOtherKeys(boolean hasFilter) {
        queues.subjects = hasFilter ? List.of("wanted") : List.of();
        partition.matches = offset -> offset % 100 != 99;
        queues.acquire(1).join();

        for (int term = 0; term < 2; term++) {
            partition.reads = 0;
            for (int i = 0; i < 5; i++) {
                partition.append("other " + term + i);
                assertThat(poll()).extracting(LeasedRecord::offset).containsExactly(partition.keys.size() - 1L);
            }
            assertThat(partition.reads).isLessThan(BACKLOG + 100);
            assertThat(queues.keyMemory.used()).isBetween(1L, 1L << 20);

            partition.restart();
            queues.coordinator.follows(partition.notLeader());
            assertThat(queues.keyMemory.used()).isZero();
        }
    }

    @Test
    void shouldDeliverTheWholeBacklogInOrderWithoutMemory() {
        queues.keyMemory.limitTo(1);
        long next = 0;

        for (List<LeasedRecord> run = poll(); !run.isEmpty(); run = poll()) {
            assertThat(run.get(0).offset()).isEqualTo(next);
            next += run.size();
            queues.settle(Outcome.OUTCOME_ACCEPT, run);
            assertThat(queues.keyMemory.used()).isLessThan(200 << 10);
        }

        assertThat(next).isEqualTo(BACKLOG);
        assertThat(partition.reads).isLessThan(3 * BACKLOG);
    }

    @Test
    void shouldReadManyMixedBacklogsOnlyAFewTimes() {
        Random random = new Random(1);
        partition.keys.replaceAll(any -> "key " + random.nextInt(200));
        queues.keyMemory.limitTo(1); // so that the lists are much shorter than the backlogs
        long delivered = 0;

        for (List<LeasedRecord> leased = poll(); !leased.isEmpty(); leased = poll()) {
            delivered += leased.size();
            partition.slow = true; // the accepts share entries
            queues.settle(Outcome.OUTCOME_ACCEPT, leased);
            partition.slow = false;
            partition.applyNext();
        }

        assertThat(delivered).isEqualTo(BACKLOG);
        assertThat(partition.reads).isLessThan(4 * BACKLOG);
    }

    @Test
    void shouldHoldBackOnlyThatKeyInANewPartition() {
        queues.acquire(1).join();

        Stream<HeldKeys> answers =
                Stream.generate(() -> queues.coordinator.views().heldKeys(TestQueues.GROUP, BACKLOG, 0));

        assertThat(answers.limit(5).distinct())
                .containsExactly(HeldKeys.ALL, new HeldKeys(false, Set.of(HeldKeys.hash("long".getBytes(UTF_8)))));
    }

    /** Asks again while the leader searches, as a node does. */
    private List<LeasedRecord> poll() {
        for (int attempt = 0; attempt < 10; attempt++) {
            CompletableFuture<List<LeasedRecord>> leased = queues.acquireRuns("m", 1000);
            if (!leased.isCompletedExceptionally()) {
                return leased.join();
            }
        }
        throw new AssertionError("the search does not end");
    }
}
