package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Command;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Method;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue that ends because it is unused takes no consumer with it. */
@Tag("both-engines")
class QueueEndsIT extends AmqpCluster {
    @BeforeAll
    static void start() throws IOException {
        shareWith();
    }

    @ParameterizedTest
    @ValueSource(strings = {"logged", "temporary", "auto-delete"})
    void shouldKeepAQueueIfAndOnlyIfItAdmitsAConcurrentConsumer(String kind) throws Exception {
        Connection first = channel(1).getConnection();
        Connection second = channel(2).getConnection();
        for (int round = 0; round < 8; round++) {
            Channel ending = first.createChannel();
            Channel consuming = second.createChannel();
            String queue = kind + round;
            ending.queueDeclare(queue, !kind.equals("temporary"), false, !kind.equals("logged"), null);
            Method end = kind.equals("auto-delete")
                    ? new AMQP.Basic.Cancel.Builder()
                            .consumerTag(ending.basicConsume(queue, new DefaultConsumer(ending)))
                            .build()
                    : new AMQP.Queue.Delete.Builder().queue(queue).ifUnused().build();

            CompletableFuture<Command> answer = ending.asyncCompletableRpc(end);
            ending.addShutdownListener(inUse -> answer.complete(null));
            LockSupport.parkNanos(round * 1_000_000L);
            boolean isAdmitted = succeeds(() -> consume(consuming, queue, true));
            answer.exceptionally(inUse -> null).join();

            assertThat(succeeds(() -> first.createChannel().queueDeclarePassive(queue)))
                    .as(queue + " exists")
                    .isEqualTo(isAdmitted);
        }
    }

    private static boolean succeeds(Callable<?> call) throws Exception {
        try {
            call.call();
            return true;
        } catch (IOException e) {
            assertThat(e.getCause()).hasMessageContaining("404");
            return false;
        }
    }
}
