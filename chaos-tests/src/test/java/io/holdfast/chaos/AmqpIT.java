package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.errorOf;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.Return;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.impl.LongStringHelper;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RabbitMQ's Java client, with connections to different nodes. */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
class AmqpIT extends AmqpCluster {
    @BeforeAll
    static void start() throws IOException {
        shareWith(RunningCluster.KAFKA);
    }

    private static String durable(Channel channel, String name) throws IOException {
        return channel.queueDeclare(name, true, false, false, null).getQueue();
    }

    /** Either kind lives longer than its consumers in these tests. */
    private static String queue(Channel channel, String name, boolean isLogged) throws IOException {
        return channel.queueDeclare(name + "-" + isLogged, isLogged, !isLogged, false, null)
                .getQueue();
    }

    private static void publish(Channel channel, String exchange, String key, String... texts) throws Exception {
        channel.confirmSelect();
        for (String text : texts) {
            channel.basicPublish(exchange, key, null, text.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }

    private static String text(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeliverAMessageAsItWasPublished(boolean isLogged) throws Exception {
        Channel consumer = amqp.connect(cluster.amqpAddress(1), factory -> factory.setRequestedFrameMax(4_096))
                .createChannel();
        String queue = queue(consumer, "whole", isLogged);
        consumer.queueBind(queue, "amq.direct", queue);
        Map<String, Object> headers = Map.of(
                "text",
                LongStringHelper.asLongString("grün"),
                "small",
                (short) -2,
                "price",
                new BigDecimal("12.50"),
                "nested",
                Map.of("list", List.of(1, true, 2.5, new Date(5_000))));
        BasicProperties properties = new BasicProperties(
                "a/b", "gzip", headers, 2, 3, "c", "r", "600000", "id", new Date(7_000), "t", null, "app", "x");
        byte[] body = new byte[300_000];
        new Random(1).nextBytes(body);

        channel(2).basicPublish("amq.direct", queue, properties, body);

        Delivery delivery = next(consume(consumer, queue, true));
        assertThat(delivery.getProperties()).isEqualTo(properties);
        assertThat(delivery.getBody()).isEqualTo(body);
        assertThat(delivery.getEnvelope().getExchange()).isEqualTo("amq.direct");
        assertThat(delivery.getEnvelope().getRoutingKey()).isEqualTo(queue);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldObeyAPrefetchThatChangesAndGiveBackWhatAClosedChannelHeld(boolean isLogged) throws Exception {
        Channel consumer = channel(1);
        Channel other = consumer.getConnection().createChannel();
        String queue = queue(other, "prefetch", isLogged);
        publish(channel(3), "", queue, "a", "b", "c", "d");
        consumer.basicQos(1, true);

        BlockingQueue<Delivery> deliveries = consume(consumer, queue, false);
        assertThat(text(next(deliveries))).isEqualTo("a");
        assertThat(other.messageCount(queue)).isEqualTo(3);
        consumer.basicQos(2, true);
        assertThat(text(next(deliveries))).isEqualTo("b");
        consumer.basicAck(1, false);
        assertThat(text(next(deliveries))).isEqualTo("c");
        consumer.close();

        GetResponse again = other.basicGet(queue, true);
        assertThat(again.getBody()).asString(UTF_8).isEqualTo("b");
        assertThat(again.getEnvelope().isRedeliver()).isTrue();
        assertThat(again.getMessageCount()).isEqualTo(2);
        assertThat(other.queuePurge(queue).getMessageCount()).isEqualTo(2);
        assertThat(other.basicGet(queue, true)).isNull();
    }

    @Test
    void shouldReturnAMandatoryMessageBeforeItsConfirm() throws Exception {
        Channel channel = channel(2);
        List<Return> returned = new ArrayList<>();
        channel.addReturnListener(returned::add);
        channel.confirmSelect();

        channel.basicPublish("amq.fanout", "nowhere", true, null, new byte[1]);
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());

        assertThat(returned).map(Return::getReplyCode).containsExactly(312);
    }

    @Test
    void shouldRefuseAsRabbitMqDoes() throws Exception {
        Channel owner = channel(1);
        String locked = owner.queueDeclare().getQueue();
        String plain = durable(owner, "plain");
        owner.basicConsume(plain, true, "", false, true, null, (tag, delivery) -> {}, tag -> {});
        Connection other = channel(2).getConnection();

        assertThat(errorOf(() -> other.createChannel().queueDeclarePassive("none")))
                .isEqualTo("404 NOT_FOUND - no queue 'none' in vhost '/'");
        assertThat(errorOf(() -> other.createChannel().queueBind(plain, "none", "")))
                .isEqualTo("404 NOT_FOUND - no exchange 'none' in vhost '/'");
        assertThat(errorOf(() -> publish(other.createChannel(), "none", "", "lost")))
                .isEqualTo("404 NOT_FOUND - no exchange 'none' in vhost '/'");
        assertThat(errorOf(() -> other.createChannel().basicGet(locked, true))).startsWith("405 RESOURCE_LOCKED");
        assertThat(errorOf(() -> consume(other.createChannel(), plain, true)))
                .isEqualTo("403 ACCESS_REFUSED - queue 'plain' in vhost '/' in exclusive use");
        assertThat(errorOf(() -> other.createChannel().queueDeclare(plain, false, false, false, null)))
                .startsWith("406 PRECONDITION_FAILED - inequivalent arg 'durable' for queue 'plain'");
        assertThat(errorOf(() -> other.createChannel().queueDelete(plain, true, false)))
                .startsWith("406 PRECONDITION_FAILED - queue 'plain' in vhost '/' in use");
        assertThat(errorOf(() -> durable(other.createChannel(), "amq.mine"))).startsWith("403 ACCESS_REFUSED");
        assertThat(errorOf(() -> other.createChannel().exchangeDeclare("odd", "x-odd")))
                .startsWith("406 PRECONDITION_FAILED");
        assertThat(errorOf(() -> amqp.connect(cluster.amqpAddress(3), factory -> factory.setVirtualHost("none"))))
                .startsWith("530 NOT_ALLOWED - vhost none not found");

        owner.getConnection().close();
        RunningCluster.await(
                "the exclusive queue to go",
                PATIENCE,
                () -> errorOf(() -> other.createChannel().queueDeclarePassive(locked))
                        .startsWith("404"));
    }

    @Test
    void shouldTellAConsumerThatItsQueueIsDeleted() throws Exception {
        Channel consumer = channel(3);
        String queue = durable(consumer, "doomed");
        BlockingQueue<String> cancelled = new LinkedBlockingQueue<>();
        String tag = consumer.basicConsume(queue, (own, delivery) -> {}, cancelled::add);

        channel(1).queueDelete(queue);

        assertThat(next(cancelled)).isEqualTo(tag);
    }

    @Test
    void shouldShowKafkaTheMessagesOfAQueueAndOnlyCommittedTransactions() throws Exception {
        Channel plain = channel(1);
        String in = durable(plain, "in");
        String out = durable(plain, "out");
        publish(plain, "", out, "plain");
        publish(plain, "", in, "task");
        Channel worker = channel(2);
        worker.txSelect();
        long task = worker.basicGet(in, false).getEnvelope().getDeliveryTag();

        worker.basicPublish("", out, null, "rolled back".getBytes(UTF_8));
        worker.basicAck(task, false);
        worker.txRollback();
        worker.basicPublish("", out, null, "committed".getBytes(UTF_8));
        worker.basicAck(task, false);
        worker.txCommit();
        worker.close();

        assertThat(readWithKafka(out, 2)).containsExactly("plain", "committed");
        assertThat(plain.messageCount(out)).isEqualTo(2);
        assertThat(plain.basicGet(in, true)).isNull();
    }

    @Test
    void shouldTellAKafkaProducerAtOnceThatItsBatchExceedsTheLimitOfTheQueue() throws Exception {
        channel(3)
                .queueDeclare(
                        "tiny", true, false, false, Map.of("x-max-length-bytes", 5, "x-overflow", "reject-publish"));
        try (KafkaProducer<String, String> kafka = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddress(3)), new StringSerializer(), new StringSerializer())) {
            Future<RecordMetadata> sent = kafka.send(new ProducerRecord<>("tiny", "never fits"));

            assertThatThrownBy(sent::get)
                    .hasCauseInstanceOf(RecordBatchTooLargeException.class)
                    .hasMessageContaining("the backlog of queue group 'declared' is limited to 5 bytes");
        }
    }

    private static List<String> readWithKafka(String topic, int count) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.kafkaAddress(3),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> kafka =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            kafka.assign(List.of(new TopicPartition(topic, 0)));
            RunningCluster.await(count + " records", PATIENCE, () -> {
                kafka.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldTellClientsThatTheirNodeStopsAndGiveBackTheirMessages() throws Exception {
        Channel leaving = channel(3);
        String queue = durable(leaving, "left");
        publish(leaving, "", queue, "held");
        next(consume(leaving, queue, false));
        BlockingQueue<ShutdownSignalException> signals = new LinkedBlockingQueue<>();
        leaving.getConnection().addShutdownListener(signals::add);

        cluster.stop(3);

        assertThat(AmqpClients.describe(next(signals))).startsWith("320 CONNECTION_FORCED");
        assertThat(text(next(consume(channel(1), queue, true)))).isEqualTo("held");
    }
}
