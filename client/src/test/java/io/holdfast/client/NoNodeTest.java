package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** No program listens at the address that the client uses. */
class NoNodeTest {
    private static final String NOWHERE = "127.0.0.1:1";
    private static final Duration LONG = Duration.ofHours(1);

    /** gRPC waits longer after each failed attempt, for up to two minutes, in which a node that is back would seem to be down. */
    @Test
    void shouldConnectAgainForEachQuestionToOneNode() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                HoldfastClient client = HoldfastClient.connect(NOWHERE)) {
            port.setSoTimeout(60_000);
            for (int i = 0; i < 15; i++) {
                CompletableFuture<?> asked =
                        CompletableFuture.runAsync(() -> client.cluster().describe("127.0.0.1:" + port.getLocalPort()));
                port.accept().close();
                assertThatThrownBy(asked::join).hasCauseInstanceOf(HoldfastException.class);
            }
        }
    }

    @Test
    void shouldSayThatNoNodeAnswersToWhoeverWaitsForRecords() throws Exception {
        try (HoldfastClient client = HoldfastClient.connect(NOWHERE);
                QueueWorker worker = client.newQueueWorker(QueueSettings.of("t", "g"), 1, record -> {});
                QueueConsumer queue = client.newQueueConsumer(QueueSettings.of("t", "g"));
                GroupConsumer stream = client.newGroupConsumer(GroupConsumerSettings.of("g", "t"))) {
            assertThat(queue.poll(Duration.ZERO)).as("one may start just now").isNull();

            assertThatThrownBy(() -> queue.poll(LONG)).hasMessageContaining(NOWHERE);
            assertThatThrownBy(() -> stream.poll(LONG)).hasMessageContaining(NOWHERE);
            while (worker.failure() == null) {
                Thread.sleep(10);
            }
            assertThat(worker.failure()).hasMessageContaining(NOWHERE);
        }
    }
}
