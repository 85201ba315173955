package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of held messages and of consumers when the process of a node is killed. */
class AmqpFailoverIT extends CrashingCluster {
    /** Well below the time for which a node that only does not answer keeps its messages. */
    private static final Duration AT_ONCE = Duration.ofSeconds(20);

    private final AmqpClients amqp = new AmqpClients();

    @BeforeAll
    static void start() throws IOException {
        share(List.of(RunningCluster.AMQP.replace("=", ": ")));
    }

    @AfterEach
    void closeConnections() throws IOException {
        amqp.close();
    }

    private Channel channel(int node) throws Exception {
        return amqp.connect(cluster.amqpAddress(node)).createChannel();
    }

    /** Returns the node that leads the queue. */
    private int fill(String queue, Map<String, Object> arguments, String... texts) throws Exception {
        Channel channel = channel(1);
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.confirmSelect();
        for (String text : texts) {
            channel.basicPublish("", queue, null, text.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        return cluster.leaderOf(client, queue, 0);
    }

    private static int after(int node) {
        return node % 3 + 1;
    }

    @Test
    void shouldReturnTheMessagesOfAKilledNodeAlsoIfItLed() throws Exception {
        killHolderAndAwaitMessage("returned");
    }

    @Test
    @Tag("slow")
    void shouldReturnTheMessagesOfAKilledNodeAtOnceAlsoIfItLed() throws Exception {
        assertThat(killHolderAndAwaitMessage("returned-at-once")).isLessThan(AT_ONCE);
    }

    /** Returns the time from the kill until another consumer has the message. */
    private Duration killHolderAndAwaitMessage(String queue) throws Exception {
        int leader = fill(queue, Map.of(), "a");
        next(consume(channel(leader), queue, false));
        BlockingQueue<Delivery> other = consume(channel(after(leader)), queue, false);

        long killed = System.nanoTime();
        cluster.kill(leader);

        assertThat(next(other).getEnvelope().isRedeliver()).isTrue();
        return Duration.ofNanos(System.nanoTime() - killed);
    }

    @Test
    void shouldPutMessagesBackInTheirPlaceAfterAllNodesWereKilled() throws Exception {
        fill("restarted", Map.of(), "a", "b");
        channel(1).basicGet("restarted", false);

        cluster.kill(1, 2, 3);
        cluster.startKilled();

        Channel channel = channel(1);
        await("both to be ready", PATIENCE, () -> ready(channel, "restarted") == 2);
        assertThat(channel.basicGet("restarted", true).getBody())
                .asString(UTF_8)
                .isEqualTo("a");
    }

    private static int ready(Channel channel, String queue) {
        try {
            return channel.queueDeclarePassive(queue).getMessageCount();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldKeepHeldMessagesAndTheSingleActiveConsumerUnderANewLeader() throws Exception {
        int leader = fill("kept", Map.of("x-single-active-consumer", true), "a", "b");
        Channel active = channel(after(leader));
        active.basicQos(1);
        BlockingQueue<Delivery> first = consume(active, "kept", false);
        Delivery held = next(first);
        Channel standby = channel(after(after(leader)));
        BlockingQueue<Delivery> second = consume(standby, "kept", false);

        cluster.kill(leader);

        assertThat(standby.queueDeclarePassive("kept").getConsumerCount()).isEqualTo(2);
        active.basicAck(held.getEnvelope().getDeliveryTag(), false);
        assertThat(next(first).getBody()).asString(UTF_8).isEqualTo("b");
        assertThat(second).isEmpty();

        cluster.start(leader);
        cluster.kill(after(leader));

        assertThat(next(second).getBody()).asString(UTF_8).isEqualTo("b");
    }
}
