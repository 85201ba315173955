package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Engine;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Members that fail before a change of the engine, and members that are replaced after it. */
class EngineMoveRepairIT extends CrashingCluster {
    private static final String TOPIC = "orders";

    private long records;

    @BeforeAll
    static void start() throws Exception {
        share(List.of("partitions.engine: shared"));
    }

    @Test
    void shouldWaitForAMemberAndReplaceMembersOnEitherEngine() throws Exception {
        client.topics().create(TOPIC, 1, 3);
        append();
        cluster.kill(3);

        client.cluster().forceEngine(Engine.RATIS);
        append();
        await(
                "the partition waits",
                PATIENCE,
                () -> !client.cluster().engine().waitsFor().isEmpty());
        cluster.start(3);
        awaitMoved();
        replace(2);

        client.cluster().forceEngine(Engine.SHARED);
        awaitMoved();
        replace(2);
    }

    private void awaitMoved() {
        await(
                "all partitions have moved",
                PATIENCE,
                () -> client.cluster().engine().left() == 0);
        append();
    }

    private void replace(int node) {
        cluster.wipe(node);
        cluster.startKilled();
        append();
        cluster.awaitCaughtUp(client, node, TOPIC, List.of(records), PATIENCE);
    }

    private void append() {
        try (Producer producer = client.newProducer()) {
            assertThat(producer.send(ProducerRecord.of(TOPIC, null, new byte[300 << 10]))
                            .join()
                            .offset())
                    .isEqualTo(records++);
        }
    }
}
