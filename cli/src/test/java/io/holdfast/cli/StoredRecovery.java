package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.RecoveryAdmin;
import java.time.Duration;
import java.util.List;

/** A topic with one partition on each of two nodes. Node 2 is lost, and its partition has started empty on node 1. */
record StoredRecovery(HoldfastClient client) {
    private static final long SKIP = 2_000_000_000;

    void writeBeforeTheLoss() {
        client.topics().create("halved", 2, 1);
        client.queueGroups()
                .create("halved", "workers", QueueGroupConfig.builder().build());
    }

    void recover() throws InterruptedException {
        RecoveryAdmin recovery = client.cluster().recovery();
        recovery.start(recovery.plan(List.of(2), SKIP, true));
        while (recovery.status().partitionsLeft() > 0) {
            Thread.sleep(100);
        }
        assertRecovered();
    }

    void assertRecovered() {
        assertThat(client.cluster().recovery().status().partitionsLeft()).isZero();
        assertThat(client.topics().offsets("halved", Position.latest())).containsExactlyInAnyOrder(0L, SKIP);
        assertThat(client.queueLeases("halved", "workers", "worker").poll(1, Duration.ZERO, null))
                .isEmpty();
    }
}
