package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryRoundTest {
    private final TestQueues queues = new TestQueues();

    @BeforeEach
    void retryWithoutEnd() {
        queues.retriesInRounds = true;
        queues.failuresMax = Integer.MAX_VALUE;
    }

    @ParameterizedTest
    @CsvSource({
        "QUEUE_ORDER_UNORDERED, 10, 1",
        "QUEUE_ORDER_UNORDERED, 2500, 100",
        "QUEUE_ORDER_KEYED, 10, 1",
        "QUEUE_ORDER_KEYED, 2500, 100"
    })
    void shouldDeliverAndRetryARecordBehindThoseThatAlwaysFail(QueueOrder order, int failing, int atOnce) {
        queues.order = order;
        append(failing + 1);

        List<Long> delivered =
                work(6 * failing / atOnce, atOnce, record -> record.offset() < failing || record.failed() == 0);

        assertThat(delivered).filteredOn(offset -> offset == failing).hasSize(2);
    }

    @Test
    void shouldRetryBeforeTheEndOfABacklogWhoseRecordsAllFailOnce() {
        append(1000);

        List<Long> delivered = work(50, 1, record -> record.offset() == 0 || record.failed() == 0);

        assertThat(delivered).filteredOn(offset -> offset == 0).hasSizeGreaterThan(5);
        assertThat(delivered).contains(10L);
    }

    @Test
    void shouldDeliverOthersBetweenRecordsWhoseLeasesExpire() {
        append(4);
        List<Long> delivered = new ArrayList<>();

        for (int polls = 0; polls < 3; polls++) {
            delivered.addAll(TestQueues.offsets(queues.acquire(2)));
            queues.partition.passMs(queues.leaseMs);
            queues.coordinator.tick();
        }

        assertThat(delivered).containsExactly(0L, 1L, 0L, 1L, 2L, 3L);
    }

    @Test
    void shouldHoldBackTheKeyOfARecordThatHadItsTurn() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        queues.partition.append("bad", "bad", "good", "good");

        assertThat(work(7, 1, record -> record.offset() == 0)).containsExactly(0L, 0L, 2L, 0L, 3L, 0L, 0L);
    }

    @Test
    void shouldLeaveReturnedRecordsFirstInOtherGroups() {
        queues.retriesInRounds = false;
        append(2);

        assertThat(work(4, 1, record -> true)).containsExactly(0L, 0L, 0L, 0L);
    }

    private void append(int keys) {
        queues.partition.append(
                IntStream.range(0, keys).mapToObj(i -> "key " + i).toArray(String[]::new));
    }

    /** Returns the offsets in the order of their delivery. */
    private List<Long> work(int polls, int atOnce, Predicate<LeasedRecord> fails) {
        List<Long> delivered = new ArrayList<>();
        for (int i = 0; i < polls; i++) {
            List<LeasedRecord> records = queues.acquire(atOnce).join();
            records.forEach(record -> delivered.add(record.offset()));
            queues.settle(Outcome.OUTCOME_RETRY, records.stream().filter(fails).toList())
                    .join();
            queues.settle(
                            Outcome.OUTCOME_ACCEPT,
                            records.stream().filter(fails.negate()).toList())
                    .join();
        }
        return delivered;
    }
}
