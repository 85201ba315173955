package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.pulsar.client.api.BatcherBuilder;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.DeadLetterPolicy;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.TableView;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pulsar's client on three nodes. The programs in {@code compat/pulsar} cover more, and run on Pulsar too. */
@Tag("smoke")
class PulsarIT {
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static PulsarClient pulsar;

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.PULSAR, RunningCluster.KAFKA));
        client = cluster.connect();
        pulsar = PulsarClient.builder().serviceUrl(url(1)).build();
    }

    @AfterAll
    static void stop() throws Exception {
        pulsar.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldContinueANamedProducerOnEachNodeInTurn() throws Exception {
        client.topics()
                .create(
                        "once",
                        TopicConfig.builder().partitions(1).deduplicate(true).build());
        Consumer<String> consumer = consumer("once", SubscriptionType.Exclusive).subscribe();
        try (Producer<String> byKey = producer("once")
                .producerName("till")
                .batcherBuilder(BatcherBuilder.KEY_BASED)
                .batchingMaxPublishDelay(1, HOURS)
                .create()) {
            var sent = Stream.of("a0", "b1", "a2", "b3")
                    .map(value -> byKey.newMessage()
                            .key(value.substring(0, 1))
                            .value(value)
                            .sendAsync())
                    .toList();
            byKey.flush();
            sent.forEach(CompletableFuture::join);
        }

        for (int node = 1, last = 3; node <= 3; node++, last++) {
            try (PulsarSocket owner = new PulsarSocket(cluster.pulsarAddress(node), PATIENCE);
                    PulsarSocket rival = new PulsarSocket(cluster.pulsarAddress(node % 3 + 1), PATIENCE)) {
                PulsarCommand opened =
                        owner.ask(PulsarCommand.producer(1, "once", "till")).expect(Type.PRODUCER_SUCCESS);
                assertThat(opened.command().getProducerSuccess().getLastSequenceId())
                        .isEqualTo(last);
                for (PulsarSocket socket : List.of(owner, rival)) {
                    assertThat(socket.ask(PulsarCommand.producer(2, "once", "till"))
                                    .summary())
                            .startsWith("ProducerBusy");
                }
                owner.ask(PulsarCommand.send(1, last, "repeated")).expect(Type.SEND_RECEIPT);
                owner.ask(PulsarCommand.send(1, last + 1, "node " + node)).expect(Type.SEND_RECEIPT);
                owner.ask(PulsarCommand.closeProducer(1)).expect(Type.SUCCESS);
            }
        }

        assertThat(consume(consumer, 7)).containsExactly("a0", "a2", "b1", "b3", "node 1", "node 2", "node 3");
    }

    @Test
    void shouldShareATopicWithOtherProtocols() throws Exception {
        Consumer<String> consumer =
                consumer("shared", SubscriptionType.Exclusive).subscribe();
        String large = "订单".repeat(2_000);
        try (Producer<String> producer = producer("shared")
                .compressionType(CompressionType.ZSTD)
                .batchingMaxPublishDelay(1, HOURS)
                .create()) {
            var first = producer.newMessage()
                    .key("order-1")
                    .property("state", "paid")
                    .value(large)
                    .sendAsync();
            producer.newMessage().key("order-2").value("batched").send();
            first.join();
        }
        try (var own = client.newProducer()) {
            own.send(ProducerRecord.of("shared", "order-2".getBytes(UTF_8), "native".getBytes(UTF_8)))
                    .join();
        }

        try (KafkaConsumer<String, String> kafka = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddress(1), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            kafka.assign(List.of(new TopicPartition("shared", 0)));
            ConsumerRecord<String, String> record =
                    kafka.poll(PATIENCE).iterator().next();
            assertThat(record.key()).isEqualTo("order-1");
            assertThat(record.value()).isEqualTo(large);
            assertThat(record.headers().lastHeader("state").value())
                    .asString(UTF_8)
                    .isEqualTo("paid");
        }
        assertThat(consume(consumer, 3)).containsExactly(large, "batched", "native");
        try (TableView<String> table = pulsar.newTableView(Schema.STRING)
                .topic("persistent://public/default/shared")
                .create()) {
            assertThat(table.entrySet()).containsOnly(Map.entry("order-1", large), Map.entry("order-2", "native"));
        }
    }

    @Test
    void shouldResumeAfterACumulativeAcknowledgementAndSeekBack() throws Exception {
        ConsumerBuilder<String> exclusive = consumer("resumed", SubscriptionType.Exclusive);
        try (Consumer<String> first = exclusive.subscribe()) {
            assertThatThrownBy(exclusive::subscribe).isInstanceOf(PulsarClientException.ConsumerBusyException.class);
            send("resumed", "a", "b", "c");
            next(first);
            first.acknowledgeCumulative(next(first));
        }

        Consumer<String> second = exclusive.subscribe();
        assertThat(next(second).getValue()).isEqualTo("c");
        second.seek(MessageId.earliest);
        assertThat(consume(second, 3)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldCloseTheConsumersOfAllNodesAtASeek() throws Exception {
        try (PulsarSocket seeking = new PulsarSocket(cluster.pulsarAddress(1), PATIENCE);
                PulsarSocket other = new PulsarSocket(cluster.pulsarAddress(2), PATIENCE)) {
            PulsarCommand seek = seek(seeking.subscribe("sought", "s"), 0);
            send("sought", "a", "b");
            other.finish(other.ask(PulsarCommand.flow(other.subscribe("sought", "s"), 1)));
            assertThat(other.next().body()).isEqualTo("b");

            seeking.ask(seek).expect(Type.CLOSE_CONSUMER);
            seeking.next().expect(Type.SUCCESS);

            other.next().expect(Type.CLOSE_CONSUMER);
            other.write(PulsarCommand.flow(other.subscribe("sought", "s"), 2));
            assertThat(List.of(other.next().body(), other.next().body())).containsExactly("a", "b");
        }
    }

    @Test
    void shouldServeEachPartitionOfANativeTopic() throws Exception {
        client.topics().create("keyed", 2, 3);
        Consumer<String> consumer =
                consumer("keyed", SubscriptionType.Key_Shared).subscribe();

        send("keyed", "a1", "b1", "a2", "b2");

        assertThat(pulsar.getPartitionsForTopic("keyed", false).get()).hasSize(2);
        assertThat(consume(consumer, 4)).containsSubsequence("a1", "a2").containsSubsequence("b1", "b2");
    }

    @Test
    void shouldCountFailuresUntilTheClientMakesADeadLetter() throws Exception {
        Consumer<String> dead =
                consumer("failing-s-DLQ", SubscriptionType.Failover).subscribe();
        Consumer<String> consumer = consumer("failing", SubscriptionType.Shared)
                .negativeAckRedeliveryDelay(1, MILLISECONDS)
                .deadLetterPolicy(
                        DeadLetterPolicy.builder().maxRedeliverCount(1).build())
                .subscribe();
        send("failing", "poison");

        for (int failures = 0; failures <= 1; failures++) {
            Message<String> message = next(consumer);
            assertThat(message.getRedeliveryCount()).isEqualTo(failures);
            consumer.negativeAcknowledge(message);
        }

        assertThat(consume(dead, 1)).containsExactly("poison");
    }

    @Test
    void shouldRunTheProgramOfTheManual(@TempDir Path folder) throws Exception {
        Consumer<String> witness = consumer("orders", SubscriptionType.Shared).subscribe();

        DocumentedSection.of("protocols/pulsar.md", "Send and consume")
                .runJava(folder, "Orders", List.of(PulsarClient.class), url(3));

        assertThat(consume(witness, 1)).containsExactly("order 42");
    }

    @Test
    void shouldKeepASeekingConsumerUntilTheAnswerAndCallItBackToTheSameNode() throws Exception {
        send("called", "a");
        try (PulsarSocket socket = new PulsarSocket(cluster.pulsarAddress(2), PATIENCE)) {
            PulsarCommand seek = seek(socket.subscribe("called", "s"), 1);

            PulsarCommand notice = socket.ask(seek).expect(Type.CLOSE_CONSUMER);

            assertThat(notice.command().getCloseConsumer().getAssignedBrokerServiceUrl())
                    .isEqualTo(url(2));
            socket.next().expect(Type.SUCCESS);
        }
    }

    private static String url(int node) {
        return "pulsar://" + cluster.pulsarAddress(node);
    }

    private static ProducerBuilder<String> producer(String topic) {
        return pulsar.newProducer(Schema.STRING).topic(topic);
    }

    private static ConsumerBuilder<String> consumer(String topic, SubscriptionType type) {
        return pulsar.newConsumer(Schema.STRING)
                .topic(topic)
                .subscriptionName("s")
                .subscriptionType(type);
    }

    /** The first letter of a value is its key. */
    private static void send(String topic, String... values) throws PulsarClientException {
        try (Producer<String> producer = producer(topic).create()) {
            for (String value : values) {
                producer.newMessage().key(value.substring(0, 1)).value(value).send();
            }
        }
    }

    private static List<String> consume(Consumer<String> consumer, int count) throws PulsarClientException {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            Message<String> message = next(consumer);
            values.add(message.getValue());
            consumer.acknowledge(message);
        }
        return values;
    }

    private static Message<String> next(Consumer<String> consumer) throws PulsarClientException {
        return Objects.requireNonNull(consumer.receive((int) PATIENCE.toMillis(), MILLISECONDS), "no message");
    }

    private static PulsarCommand seek(long consumer, long publishTimeMs) {
        PulsarCommand seek = PulsarCommand.of(Type.SEEK);
        seek.command().setSeek().setRequestId(1).setConsumerId(consumer).setMessagePublishTime(publishTimeMs);
        return seek;
    }
}
