package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.StreamConsumerConfig;
import org.junit.jupiter.api.Test;

class LastLeasesTest {
    /** More than one tick expires. */
    private static final int STUCK = 1_100;

    private final TestQueues queues = new TestQueues();

    @Test
    void shouldExpireOtherLeasesWhileManyLastOnesWaitForTheirReports() {
        queues.consumer = StreamConsumerConfig.getDefaultInstance();
        queues.takesReports = false;
        queues.failuresMax = 2;
        queues.inFlightMax = 2 * STUCK;
        queues.acquire(1).join(); // the group begins
        for (int i = 0; i < STUCK; i++) {
            leaseNewRecord();
            expireLeases();
            assertThat(queues.acquire("m" + i, 1).join()).hasSize(1);
        }

        leaseNewRecord();
        expireLeases();

        assertThat(TestQueues.offsets(queues.acquire(1))).containsExactly((long) STUCK);
    }

    private void leaseNewRecord() {
        queues.partition.append("");
        assertThat(queues.acquire(1).join()).hasSize(1);
    }

    private void expireLeases() {
        queues.partition.passMs(queues.leaseMs);
        queues.coordinator.tick();
    }
}
