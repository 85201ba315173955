package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node without a majority cannot tell whether the others are down, or have bound a queue meanwhile. */
class NatsMinorityIT {
    private final NatsClients nats = new NatsClients();

    @AfterEach
    void disconnect() throws InterruptedException {
        nats.close();
    }

    @Test
    void shouldDeliverLiveAndGiveTheFlushAnError() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.NATS))) {
            cluster.stop(1);
            cluster.stop(2);

            Connection connection = nats.connect(cluster.natsAddress(3));
            Subscription live = connection.subscribe("meter.a");

            connection.publish("meter.a", new byte[] {7});
            connection.flush(PATIENCE);

            assertThat(nats.nextError()).contains("meter.a", "lack of a majority");
            assertThat(NatsClients.next(live).getData()).containsExactly(7);
            cluster.passed();
        }
    }
}
