package io.holdfast.consensus.queue;

import static io.holdfast.record.HeaderNames.AMQP_PRIORITY;
import static io.holdfast.record.HeaderNames.PRIORITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueuePriority;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogPriorityTest {
    private final TestBacklog group = new TestBacklog();

    BacklogPriorityTest() {
        group.queues.priority = QueuePriority.QUEUE_PRIORITY_STRICT;
        group.config.setPriorityMax(200);
    }

    @Test
    void shouldTakeAnAbsentPriorityAsZeroAndAHigherOneAsTheMaximum() {
        group.append(1);
        group.append(1, PRIORITY, "nonsense");
        group.append(1, PRIORITY, 1);
        group.append(1, AMQP_PRIORITY, 200);
        group.append(1, AMQP_PRIORITY, 255);
        group.append(1, PRIORITY, 17);

        assertThat(group.take(10)).containsExactly(3L, 4L, 5L, 2L, 0L, 1L);
    }

    @Test
    void shouldPutAReturnedRecordBackAtItsPlace() {
        group.append(2, PRIORITY, 5);
        List<LeasedRecord> held = group.queues.acquire(1).join();
        group.append(1, PRIORITY, 6);

        group.queues.settle(Outcome.OUTCOME_RELEASE, held).join();

        assertThat(group.take(10)).containsExactly(2L, 0L, 1L);
    }

    @Test
    void shouldFindAHighPriorityBehindALongBacklog() {
        group.append(45_000);
        group.append(1, PRIORITY, 1);
        group.pass(50);
        group.pass(50);

        assertThat(group.take(2)).containsExactly(45_000L, 0L);
    }

    @Test
    void shouldPassOverOffsetsWithoutRecords() {
        group.append(4, PRIORITY, 1);
        group.partition.keys.set(0, null);
        group.partition.keys.set(1, null);

        List<LeasedRecord> held = group.queues.acquire(10).join();
        group.queues.settle(Outcome.OUTCOME_ACCEPT, held).join();
        group.take(1);

        assertThat(held).extracting(LeasedRecord::offset).containsExactly(2L, 3L);
        assertThat(group.state().floor()).isEqualTo(4);
    }

    @Test
    void shouldDeliverNothingUntilItHasComparedAllRecords() {
        group.append(25_000);
        group.append(1, PRIORITY, 1);

        assertThatThrownBy(() -> group.take(1)).hasMessageContaining("still searching");
        assertThat(group.take(1)).containsExactly(25_000L);
    }

    @Test
    void shouldCompareAllRecordsOfAStrictGroupWithoutAMaximum() {
        group.config.clearPriorityMax().setPriority(QueuePriority.QUEUE_PRIORITY_STRICT);
        group.append(25_000, PRIORITY, 3);
        group.append(1);
        group.append(1, PRIORITY, 5);
        group.pass(50);

        assertThat(group.take(3)).containsExactly(25_001L, 25_000L, 0L);
    }
}
