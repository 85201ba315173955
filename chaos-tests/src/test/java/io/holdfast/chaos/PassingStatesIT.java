package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.QueueSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A state that passes gets an answer after which clients go on, and a lasting one gets an answer that programs notice. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PassingStatesIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.KAFKA, RunningCluster.MQTT));
        client = cluster.connect();
    }

    @Test
    void shouldCreateNoWorkerForAMissingTopic() {
        assertThatThrownBy(() -> client.newQueueWorker(QueueSettings.of("missing", "billing"), 1, _ -> {}))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.TOPIC_NOT_FOUND));
    }

    /** Another node could pass on a request that its client has given up. */
    @Test
    void shouldOpenATransactionalIdOfKafkaOnlyAtItsCoordinator() {
        client.newTransactionalProducer("copier").close();

        await(
                "one node to open the id, and two to refuse",
                PATIENCE,
                () -> Stream.of(1, 2, 3)
                        .map(PassingStatesIT::open)
                        .sorted()
                        .toList()
                        .equals(List.of(Errors.NONE, Errors.NOT_COORDINATOR, Errors.NOT_COORDINATOR)));
    }

    private static Errors open(int node) {
        short version = 1;
        try (KafkaSocket socket = KafkaSocket.to(cluster, node)) {
            socket.send(
                    version,
                    new InitProducerIdRequestData().setTransactionalId("copier").setTransactionTimeoutMs(60_000));
            return Errors.forCode(
                    socket.receive(version, new InitProducerIdResponseData()).errorCode());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** After a refusal in a CONNACK, MQTT.js never connects again. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldCloseAnMqttConnectionWithoutAnAnswerWhileAMajorityIsAway() throws IOException {
        cluster.kill(2, 3);
        try (MqttDialogue older = new MqttDialogue(cluster.mqttAddress(1), SocketFactory.getDefault());
                MqttDialogue newer = new MqttDialogue(cluster.mqttAddress(1), SocketFactory.getDefault())) {
            older.send("10 'MQTT 04 00 0000 'older");
            newer.send("10 'MQTT 05 00 0000 [ ] 'newer");

            older.expectEnd();
            newer.expectEnd();
        }
    }
}
