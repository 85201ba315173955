package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A node that reaches no majority cannot know whether a queue has been declared meanwhile. */
class AmqpMinorityIT extends AmqpCluster {
    @BeforeAll
    static void start() throws IOException {
        shareWith();
    }

    private static String expiringTo(Channel channel, String queue) throws IOException {
        Map<String, Object> arguments =
                Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue);
        return channel.queueDeclare("", false, true, true, arguments).getQueue();
    }

    private static boolean isConfirmed(Channel channel, String exchange, String key) {
        try {
            channel.basicPublish(exchange, key, null, new byte[1]);
            return channel.waitForConfirms(PATIENCE.toMillis());
        } catch (IOException | InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldConfirmNoUnroutedMessageAndServeTheQueuesThatItKnows() throws Exception {
        Channel channel = confirming(1);
        String dead = channel.queueDeclare().getQueue();
        BlockingQueue<Delivery> letters = consume(channel, dead, true);
        String free = expiringTo(channel, dead);
        String blocked = expiringTo(channel, "unknown");
        channel.queueBind(dead, "amq.fanout", "");
        cluster.stop(3);
        cluster.stop(2);

        RunningCluster.await("the end of the node's lease", PATIENCE, () -> !isConfirmed(channel, "", "unknown"));
        assertThat(isConfirmed(channel, "amq.fanout", ""))
                .as("a further queue may be bound")
                .isFalse();
        assertThat(isConfirmed(channel, "amq.direct", "unknown")).isFalse();

        for (int i = 0; i < 200; i++) {
            assertThat(isConfirmed(channel, "", blocked)).isTrue();
        }
        assertThat(isConfirmed(channel, "", free)).isTrue();
        assertThat(next(letters).getProperties().getHeaders().get("x-first-death-queue"))
                .hasToString(free);
    }
}
