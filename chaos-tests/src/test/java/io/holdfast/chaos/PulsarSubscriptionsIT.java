package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.io.EOFException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.BatcherBuilder;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.DeadLetterPolicy;
import org.apache.pulsar.client.api.KeySharedPolicy;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Range;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.impl.ConsumerImpl;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.client.impl.MultiTopicsConsumerImpl;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.protocol.Commands;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Producers and subscriptions, as Pulsar's Java client and an operator see them. Each test has its own topic. */
@Tag("smoke")
class PulsarSubscriptionsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String GROUP = "work";
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static PulsarClient pulsar;
    private String topic = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.startWith(1, List.of(RunningCluster.PULSAR));
        client = cluster.connect();
        pulsar = connect();
    }

    private static PulsarClient connect() throws PulsarClientException {
        return PulsarClient.builder()
                .serviceUrl("pulsar://" + cluster.pulsarAddress(1))
                .build();
    }

    @BeforeEach
    void name(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterAll
    static void stop() throws Exception {
        pulsar.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldRefuseOneBatchAndStoreTheNext() throws Exception {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(1)
                                .maxMessageBytes(2_000)
                                .build());
        try (var producer = pulsar.newProducer()
                .topic(topic)
                .compressionType(CompressionType.ZLIB)
                .batchingMaxMessages(2)
                .batchingMaxPublishDelay(PATIENCE.toMillis(), MILLISECONDS)
                .create()) {
            var sends = Stream.of(1, 1, 1, 50_000, 1, 1)
                    .map(size -> producer.sendAsync(new byte[size]))
                    .toList();

            assertThatThrownBy(sends.get(3)::get).hasCauseInstanceOf(PulsarClientException.NotAllowedException.class);
            assertThat(((MessageIdAdv) sends.get(4).get()).getEntryId()).isEqualTo(2);
        }
    }

    @Test
    void shouldDeduplicateBatchesByKeyWithoutLoss() throws Exception {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder().partitions(1).deduplicate(true).build());
        var named = pulsar.newProducer().topic(topic).producerName("till");
        try (var producer = named.clone()
                .batcherBuilder(BatcherBuilder.KEY_BASED)
                .batchingMaxMessages(4)
                .batchingMaxPublishDelay(PATIENCE.toMillis(), MILLISECONDS)
                .create()) {
            Stream.of("a", "b", "a", "b")
                    .map(key -> producer.newMessage().key(key).sendAsync())
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThatThrownBy(named::create).isInstanceOf(PulsarClientException.ProducerBusyException.class);
        }

        try (var producer = named.create()) {
            assertThat(producer.getLastSequenceId()).isEqualTo(3);
            assertThat(((MessageIdAdv) producer.newMessage().sequenceId(3).send()).getEntryId())
                    .isEqualTo(-1);
            assertThat(((MessageIdAdv) producer.newMessage().sequenceId(9).send()).getEntryId())
                    .isEqualTo(4);
        }
    }

    @Test
    void shouldReopenAProducerWhoseTopicWasDeleted() throws Exception {
        try (var producer = pulsar.newProducer().topic("shop/eu/gone").create()) {
            MessageIdAdv first = (MessageIdAdv) producer.send(new byte[(5 << 20) - 200]);
            client.topics().delete("_ns.shop_-2Feu.gone");

            assertThat(((MessageIdAdv) producer.send(new byte[1])).getLedgerId())
                    .isGreaterThan(first.getLedgerId());
        }
    }

    @Test
    void shouldEndOnlyTheConnectionOfAnInvalidCommand() throws Exception {
        for (BaseCommand.Type type : List.of(BaseCommand.Type.SEND, BaseCommand.Type.NEW_TXN)) {
            try (PulsarSocket socket = new PulsarSocket(cluster.pulsarAddress(1), PATIENCE)) {
                assertThat(socket.ask(PulsarCommand.producer(1, "non-persistent://a/b/c"))
                                .summary())
                        .contains("non-persistent topics");
                socket.publish(topic, "a");

                assertThat(socket.ask(PulsarCommand.of(type)).summary()).startsWith("NotAllowedError");
                assertThatThrownBy(socket::next).isInstanceOf(EOFException.class);
            }
        }
    }

    @Test
    void shouldResumeAfterTheAcknowledgedMessagesWithAnotherType() throws Exception {
        send("before");
        Consumer<String> first = consumer(SubscriptionType.Exclusive).subscribe();
        for (SubscriptionType type : SubscriptionType.values()) {
            assertThatThrownBy(consumer(type)::subscribe)
                    .isInstanceOf(PulsarClientException.ConsumerBusyException.class);
        }
        send("a", "b", "c", "d", "e");
        first.acknowledgeCumulative(expect(first, "a", "b"));
        first.acknowledge(expect(first, "c", "d"));
        first.redeliverUnacknowledgedMessages();
        assertThat(expect(first, "c", "e").getRedeliveryCount()).isZero();
        first.close();

        assertThat(expect(consumer(SubscriptionType.Shared).subscribe(), "c", "e")
                        .getRedeliveryCount())
                .isZero();
    }

    @Test
    void shouldAcknowledgeWhatAnEarlierConsumerHasReceived() throws Exception {
        Consumer<String> first = consumer(SubscriptionType.Exclusive).subscribe();
        send("a", "b", "c");
        MessageId id = expect(first, "a", "b").getMessageId();
        first.close();

        Consumer<String> second =
                consumer(SubscriptionType.Exclusive).receiverQueueSize(0).subscribe();
        second.acknowledgeCumulative(id);
        second.close();

        expect(consumer(SubscriptionType.Exclusive).subscribe(), "c");
    }

    @Test
    void shouldCountNegativeAcknowledgementsUntilTheDeadLetter() throws Exception {
        Consumer<String> consumer = consumer(SubscriptionType.Shared)
                .negativeAckRedeliveryDelay(1, MILLISECONDS)
                .deadLetterPolicy(DeadLetterPolicy.builder()
                        .maxRedeliverCount(1)
                        .deadLetterTopic("dead")
                        .initialSubscriptionName(GROUP)
                        .build())
                .subscribe();
        send("poison");

        for (int count = 0; count < 2; count++) {
            Message<String> message = expect(consumer, "poison");
            assertThat(message.getRedeliveryCount()).isEqualTo(count);
            consumer.negativeAcknowledge(message);
        }

        awaitExplanation(0, "is settled");
        topic = "dead";
        expect(consumer(SubscriptionType.Shared).subscribe(), "poison");
    }

    @Test
    void shouldDeliverFromTheRetryTopic() throws Exception {
        Consumer<String> consumer =
                consumer(SubscriptionType.Shared).enableRetry(true).subscribe();
        send("a");

        consumer.reconsumeLater(expect(consumer, "a"), 50, MILLISECONDS);

        assertThat(expect(consumer, "a").getTopicName()).endsWith(topic + "-work-RETRY");
    }

    @Test
    void shouldKeepAMessageThatTheClientDiscardsAsADeadLetter() throws Exception {
        try (PulsarClient own = connect()) {
            ConsumerImpl<String> consumer = (ConsumerImpl<String>) own.newConsumer(Schema.STRING)
                    .topic(topic)
                    .subscriptionName(GROUP)
                    .subscribe();
            send("a");
            MessageIdAdv id = (MessageIdAdv) expect(consumer, "a").getMessageId();
            long consumerId = 0; // the first of its client

            consumer.getClientCnx()
                    .ctx()
                    .writeAndFlush(Commands.newAck(
                            consumerId,
                            id.getLedgerId(),
                            id.getEntryId(),
                            null,
                            CommandAck.AckType.Individual,
                            CommandAck.ValidationError.ChecksumMismatch,
                            Map.of(),
                            -1))
                    .get();

            awaitDeadLetter();
        }
    }

    @Test
    void shouldDeliverALargeRecordInChunksAndKeepOneWithLargeHeadersAsADeadLetter() throws Exception {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(1)
                                .maxMessageBytes(16 << 20)
                                .build());
        Consumer<String> consumer =
                consumer(SubscriptionType.Shared).receiverQueueSize(1).subscribe();
        String large = "0123456".repeat(1_600_000);
        try (io.holdfast.client.Producer own = client.newProducer()) {
            own.send(ProducerRecord.of(topic, "key".getBytes(UTF_8), large.getBytes(UTF_8)))
                    .join();
            own.send(ProducerRecord.of(topic, new byte[6 << 20], new byte[1])).join();
        }
        send("a");

        Message<String> whole = consumer.receive((int) PATIENCE.toMillis(), MILLISECONDS);
        assertThat(whole.getValue().equals(large)).isTrue();
        assertThat(whole.getKey()).isEqualTo("key");
        consumer.acknowledge(whole);
        expect(consumer, "a");
        awaitExplanation(0, "is settled");
        awaitDeadLetter();
    }

    @Test
    void shouldDeliverEachCompressedMessageThatGetsAReceipt() throws Exception {
        try (var consumer = pulsar.newConsumer()
                        .topic(topic)
                        .subscriptionName(GROUP)
                        .subscribe();
                var producer = pulsar.newProducer()
                        .topic(topic)
                        .compressionType(CompressionType.ZLIB)
                        .create()) {
            for (int size : List.of((5 << 20) - 1_000, 5 << 20, (5 << 20) + 1, (5 << 20) + 2)) {
                String property = "p".repeat(size < 5 << 20 ? 50_000 : 1);
                producer.newMessage()
                        .value(new byte[size])
                        .property("p", property)
                        .send();

                Message<byte[]> message = consumer.receive((int) PATIENCE.toMillis(), MILLISECONDS);
                assertThat(message.size()).isEqualTo(size);
                assertThat(message.getProperties()).isEqualTo(Map.of("p", property));
            }
        }
    }

    @Test
    void shouldSeekToEachIdOfABatch() throws Exception {
        String[] all = {"a", "b", "c", "d"};
        List<MessageId> ids = new ArrayList<>(sendBatch("a", "b", "c"));
        send("d");
        var earliest =
                consumer(SubscriptionType.Exclusive).subscriptionInitialPosition(SubscriptionInitialPosition.Earliest);
        try (Consumer<String> consumer = earliest.subscribe()) {
            for (String value : List.of("a", "b", "c")) {
                ids.add(expect(consumer, value).getMessageId());
            }
        }

        for (int skipped = 0; skipped < 2; skipped++) {
            for (int i = 0; i < ids.size(); i++) {
                var builder = earliest.clone().subscriptionName("s" + skipped + i);
                try (Consumer<String> consumer =
                        (skipped == 0 ? builder.startMessageIdInclusive() : builder).subscribe()) {
                    consumer.seek(ids.get(i));
                    expect(consumer, Arrays.copyOfRange(all, i % 3 + skipped, all.length));
                }
            }
        }
    }

    @Test
    void shouldSettleOnlyTheAcknowledgedMessagesOfASoughtBatch() throws Exception {
        List<MessageId> ids = sendBatch("a", "b", "c", "d");
        try (Consumer<String> consumer = consumer(SubscriptionType.Exclusive).subscribe()) {
            consumer.seek(ids.get(0));
            consumer.acknowledgeCumulative(expect(consumer, "b"));
            consumer.acknowledge(expect(consumer, "c", "d"));
            consumer.redeliverUnacknowledgedMessages();
            expect(consumer, "c");
        }
        send("e");

        expect(consumer(SubscriptionType.Exclusive).subscribe(), "c", "e");
    }

    @ParameterizedTest
    @EnumSource(names = {"Exclusive", "Shared"})
    void shouldAcknowledgeOnlyItsOwnMessageWithAnIdFromBeforeASeek(SubscriptionType type) throws Exception {
        topic += type;
        try (Consumer<String> consumer = consumer(type).subscribe()) {
            List<MessageId> ids = sendBatch("a", "b", "c");
            MessageId old = expect(consumer, "a").getMessageId();
            consumer.seek(ids.get(0));
            expect(consumer, "b", "c");

            consumer.acknowledge(old);

            consumer.acknowledge(expect(consumer, "b"));
        }
        send("d");

        expect(consumer(type).subscribe(), "c", "d");
    }

    @Test
    void shouldGiveASoughtBatchToKeySharedAsSingleMessages() throws Exception {
        List<MessageId> ids = sendBatch("a", "b", "c");
        try (Consumer<String> consumer = consumer(SubscriptionType.Key_Shared).subscribe()) {
            consumer.seek(ids.get(1));

            expect(consumer, "b", "c"); // the client drops the message with the offset of the id
        }
    }

    @Test
    void shouldGiveNoBatchToAConsumerWithoutAQueue() throws Exception {
        try (Consumer<String> consumer =
                consumer(SubscriptionType.Exclusive).receiverQueueSize(0).subscribe()) {
            sendBatch("a", "b");

            assertThat(consumer.receiveAsync()
                            .get(PATIENCE.toMillis(), MILLISECONDS)
                            .getValue())
                    .isEqualTo("a");
        }
    }

    @Test
    void shouldRetryAndGiveUpWithTheLongestNames() throws Exception {
        topic = "t".repeat(230);
        String name = "s".repeat(1_000);
        Consumer<String> consumer = consumer(SubscriptionType.Shared)
                .subscriptionName(name)
                .consumerName("c".repeat(1_000))
                .enableRetry(true)
                .deadLetterPolicy(
                        DeadLetterPolicy.builder().maxRedeliverCount(1).build())
                .subscribe();
        send("a");
        consumer.reconsumeLater(expect(consumer, "a"), 1, MILLISECONDS);
        consumer.reconsumeLater(expect(consumer, "a"), 1, MILLISECONDS);

        Message<String> letter = expect(
                matching("t+-s+-DLQ")
                        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                        .subscribe(),
                "a");
        assertThat(letter.getTopicName()).endsWith(topic + "-" + name + "-DLQ");
    }

    @Test
    void shouldTellAPatternConsumerOfEachNewTopic() throws Exception {
        String prefix = topic;
        try (Consumer<String> consumer =
                matching(prefix + ".*").patternAutoDiscoveryPeriod(1, HOURS).subscribe()) {
            for (String value : List.of("created", "created again")) {
                client.topics().create(prefix, 2, 1);
                awaitSubscription(prefix);
                send(value);
                expect(consumer, value);
                client.topics().delete(prefix);
            }
        }
    }

    @Test
    void shouldLeaveTheTopicsOfTheNodesOutOfAPattern() throws Exception {
        client.topics().create("holdfast-orders", 1, 1);
        send("registers a schema");

        assertThat(client.topics().list()).anyMatch(one -> one.name().equals("holdfast-schemas"));
        try (var consumer =
                (MultiTopicsConsumerImpl<String>) matching("holdfast-.*").subscribe()) {
            assertThat(consumer.getPartitions()).containsExactly("persistent://public/default/holdfast-orders");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"Exclusive", "Failover", "Key_Shared"})
    void shouldNotHoldBackANewPartitionForUnacknowledgedKeys(SubscriptionType type) throws Exception {
        topic += type;
        String[] keys = IntStream.range(0, 20).mapToObj(Integer::toString).toArray(String[]::new);
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(2)
                                .partitioner(Partitioner.RANGES)
                                .build());
        consumer(type).subscribe().close();
        send(keys);
        client.topics().update(topic, config -> config.partitions(3));

        topic += "-partition-2";
        send(keys);
        expect(consumer(type).subscribe(), keys);
    }

    @Test
    void shouldSeekByIdAndTime() throws Exception {
        List<MessageId> ids = send("a", "b", "c");
        Consumer<String> consumer =
                consumer(SubscriptionType.Exclusive).startMessageIdInclusive().subscribe();
        assertThat(consumer.getLastMessageIds().get(0).compareTo(ids.get(2))).isZero();

        consumer.seek(ids.get(1));
        consumer.acknowledgeCumulative(expect(consumer, "b", "c"));
        consumer.seek(1);
        expect(consumer, "a");
        consumer.seek(MessageId.earliest);
        expect(consumer, "a");
        consumer.seek(new MessageIdImpl(((MessageIdAdv) ids.get(0)).getLedgerId(), 1_000, -1));
        send("d");
        expect(consumer, "d");
    }

    @Test
    void shouldUnsubscribeFromAllPartitionsUnlessOthersConsume() throws Exception {
        client.topics().create(topic, 3, 1);
        Consumer<String> consumer = consumer(SubscriptionType.Shared).subscribe();
        Consumer<String> other = consumer(SubscriptionType.Shared).subscribe();
        assertThatThrownBy(other::unsubscribe).hasMessageContaining("other consumers");
        other.close();

        consumer.unsubscribe();

        assertThat(client.queueGroups().list(topic)).isEmpty();
    }

    @Test
    void shouldUnsubscribeFromOnePartitionAndKeepTheBacklogOfOthers() throws Exception {
        String whole = topic;
        client.topics().create(whole, 3, 1);
        topic = whole + "-partition-0";
        consumer(SubscriptionType.Shared).subscribe().close();
        send("kept");
        topic = whole + "-partition-1";
        Consumer<String> leaving = consumer(SubscriptionType.Shared).subscribe();
        send("dropped");

        leaving.unsubscribe();
        cluster.restart(1);
        send("unwanted");

        assertThat(client.queueGroups().describe(whole, GROUP).partitions())
                .map(one -> one.ready())
                .containsExactly(1L, 0L, 0L);
        Consumer<String> again = consumer(SubscriptionType.Shared).subscribe();
        send("new");
        expect(again, "new");
        again.unsubscribe(true);
        topic = whole + "-partition-0";
        Consumer<String> last = consumer(SubscriptionType.Shared).subscribe();
        expect(last, "kept");
        last.unsubscribe();
        assertThat(client.queueGroups().list(whole)).isEmpty();
    }

    @Test
    void shouldStartInEachPartitionWhereItsFirstConsumerAsks() throws Exception {
        String whole = topic;
        client.topics().create(whole, 2, 1);
        topic = whole + "-partition-1";
        send("early");
        topic = whole + "-partition-0";
        consumer(SubscriptionType.Shared).subscribe().close();

        topic = whole + "-partition-1";
        expect(
                consumer(SubscriptionType.Shared)
                        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                        .subscribe(),
                "early");
    }

    @Test
    void shouldKeepNoMessagesOfAPartitionThatItDoesNotName() throws Exception {
        String whole = topic;
        client.topics()
                .create(
                        whole,
                        TopicConfig.builder()
                                .partitions(2)
                                .settled(SettledRetention.INTEREST)
                                .build());
        topic = whole + "-partition-0";
        consumer(SubscriptionType.Shared).subscribe().close();
        topic = whole + "-partition-1";
        Consumer<String> other =
                consumer(SubscriptionType.Shared).subscriptionName("other").subscribe();
        send("a");
        assertThat(client.queueLeases(whole, GROUP, "native").poll(1, Duration.ZERO, null))
                .isEmpty();

        other.acknowledge(expect(other, "a"));

        await(
                "the deletion",
                PATIENCE,
                () -> client.topics().offset(TopicPartition.of(whole, 1), Position.earliest()) == 1);
    }

    @Test
    void shouldRefuseTheIdOfAnotherCluster() throws Exception {
        long ledger = ((MessageIdAdv) send("a").get(0)).getLedgerId();
        Consumer<String> consumer = consumer(SubscriptionType.Exclusive).subscribe();

        for (long other : new long[] {ledger - 1, ledger + 1}) {
            assertThatThrownBy(() -> consumer.seek(new MessageIdImpl(other, 0, -1)))
                    .hasMessageContaining("another topic or cluster");
        }
        assertThatThrownBy(pulsar.newReader().topic(topic).startMessageId(new MessageIdImpl(ledger + 1, 0, -1))::create)
                .hasMessageContaining("another topic or cluster");

        send("b");
        expect(consumer, "b");
    }

    @Test
    void shouldExplainWhyNeitherFailoverConsumerGetsAMessage() throws Exception {
        Consumer<String> active = consumer(SubscriptionType.Failover)
                .consumerName("busy")
                .receiverQueueSize(1)
                .subscribe();
        Consumer<String> standby =
                consumer(SubscriptionType.Failover).consumerName("spare").subscribe();
        send("a", "b");

        awaitExplanation(0, "Consumer 'busy' has it, on the PULSAR connection");
        awaitExplanation(1, "'busy' at \\S+ has no credit .* holds 1 .*'spare' at \\S+ is on standby");
        active.close();
        expect(standby, "a", "b");
    }

    @Test
    void shouldMoveAKeyOnlyAfterItsMessagesAreAcknowledged() throws Exception {
        String[] keys = IntStream.range(0, 30).mapToObj(Integer::toString).toArray(String[]::new);
        Consumer<String> first = consumer(SubscriptionType.Key_Shared).subscribe();
        List<MessageId> ids = send(keys);
        expect(first, keys);
        Consumer<String> second = consumer(SubscriptionType.Key_Shared).subscribe();
        send(keys);

        int moved = IntStream.range(0, keys.length)
                .filter(key -> explain(keys.length + key)
                        .contains("record " + key + ", which has the same key, is not settled"))
                .max()
                .orElseThrow();
        first.acknowledge(ids.get(moved));

        expect(second, keys[moved]);
    }

    @Test
    void shouldRefuseOnlyTheConsumerThatAsksForTooMuch() throws Exception {
        assertThatThrownBy(consumer(SubscriptionType.Key_Shared)
                        .keySharedPolicy(KeySharedPolicy.stickyHashRange().ranges(Range.of(0, 9)))::subscribe)
                .hasMessageContaining("chosen hash ranges");
        assertThatThrownBy(consumer(SubscriptionType.Shared).subscriptionName("x".repeat(1_001))::subscribe)
                .hasMessageContaining("1000 characters");

        send("a");
        expect(
                consumer(SubscriptionType.Shared)
                        .subscriptionName("订单::a/b ".repeat(50))
                        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                        .subscribe(),
                "a");
    }

    private ConsumerBuilder<String> consumer(SubscriptionType type) {
        return pulsar.newConsumer(Schema.STRING)
                .topic(topic)
                .subscriptionName(GROUP)
                .subscriptionType(type)
                .isAckReceiptEnabled(true)
                .acknowledgmentGroupTime(0, MILLISECONDS);
    }

    private static ConsumerBuilder<String> matching(String pattern) {
        return pulsar.newConsumer(Schema.STRING)
                .topicsPattern("persistent://public/default/" + pattern)
                .subscriptionName(GROUP);
    }

    private static void awaitSubscription(String name) throws Exception {
        await(
                "the subscription",
                PATIENCE,
                () -> client.queueGroups().list(name).stream()
                        .anyMatch(group -> group.config().excludedPartitions().isEmpty()));
    }

    private List<MessageId> sendBatch(String... values) throws PulsarClientException {
        try (Producer<String> producer = pulsar.newProducer(Schema.STRING)
                .topic(topic)
                .batchingMaxPublishDelay(1, HOURS)
                .create()) {
            var sent = Stream.of(values).map(producer::sendAsync).toList();
            producer.flush();
            return sent.stream().map(CompletableFuture::join).toList();
        }
    }

    /** Each value is also the key. */
    private List<MessageId> send(String... values) throws PulsarClientException {
        try (Producer<String> producer = pulsar.newProducer(Schema.STRING)
                .topic(topic)
                .enableBatching(false)
                .create()) {
            List<CompletableFuture<MessageId>> sent = Stream.of(values)
                    .map(value -> producer.newMessage().key(value).value(value).sendAsync())
                    .toList();
            return sent.stream().map(CompletableFuture::join).toList();
        }
    }

    /** Returns the last message. */
    private static Message<String> expect(Consumer<String> consumer, String... values) throws PulsarClientException {
        List<Message<String>> received = new ArrayList<>();
        for (String value : values) {
            Message<String> message = consumer.receive((int) PATIENCE.toMillis(), MILLISECONDS);
            assertThat(message).as(value).extracting(Message::getValue).isEqualTo(value);
            received.add(message);
        }
        return received.get(values.length - 1);
    }

    private void awaitDeadLetter() throws Exception {
        await(
                "a dead letter",
                PATIENCE,
                () -> client.queueGroups()
                                .describe(topic, GROUP)
                                .partitions()
                                .get(0)
                                .dead()
                        == 1);
    }

    private String explain(long offset) {
        return String.join(
                " ",
                client.queueGroups()
                        .explain(TopicPartition.of(topic, 0), offset, GROUP)
                        .explanation());
    }

    private void awaitExplanation(long offset, String pattern) throws Exception {
        await(
                pattern,
                PATIENCE,
                () -> Pattern.compile(pattern).matcher(explain(offset)).find());
    }
}
