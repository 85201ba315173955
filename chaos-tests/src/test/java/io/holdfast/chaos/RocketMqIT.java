package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.ROLLBACK_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.UNKNOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import com.google.common.io.Closer;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.chaos.workload.RocketMqSocket.Request;
import io.holdfast.chaos.workload.RocketMqSocket.Response;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.RequestCallback;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.TopicOffset;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocketMQ's client on three nodes. The programs in {@code compat/rocketmq} cover more, and run on RocketMQ too. */
@Tag("smoke")
class RocketMqIT {
    private static final int PATIENCE_MS = (int) PATIENCE.toMillis();

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static DefaultMQProducer producer;
    private final List<Runnable> shutdowns = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.ROCKETMQ, RunningCluster.KAFKA));
        client = cluster.connect();
        producer = started(new DefaultMQProducer("producers"));
    }

    @AfterEach
    void disconnect() {
        shutdowns.forEach(Runnable::run);
    }

    @AfterAll
    static void stop() {
        producer.shutdown();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldShareATopicWithOtherProtocols() throws Exception {
        create("shared");
        String compressed = "订单".repeat(2_000);
        producer.send(new Message("shared", "paid", "order-1", compressed.getBytes(UTF_8)));
        try (Producer own = client.newProducer()) {
            own.send(ProducerRecord.of("shared", "order-2".getBytes(UTF_8), "native".getBytes(UTF_8)))
                    .join();
        }

        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> kafka = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddress(1), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            kafka.assign(List.of(new TopicPartition("shared", 0)));
            kafka.poll(PATIENCE).forEach(records::add);
        }
        assertThat(records.get(0).key()).isEqualTo("order-1");
        assertThat(records.get(0).value()).isEqualTo(compressed);
        assertThat(records.get(0).headers().lastHeader("TAGS").value())
                .asString(UTF_8)
                .isEqualTo("paid");
        assertThat(receive(consumer("shared", "shared"), 2))
                .map(got -> got.getKeys() + " " + text(got))
                .containsExactly("order-1 " + compressed, "order-2 native");
    }

    @Test
    void shouldCreateATopicForSendsThatDoNotWaitAndThenAdministerIt() throws Exception {
        try (RocketMqSocket socket = new RocketMqSocket(cluster.rocketMqAddress(2), PATIENCE)) {
            List<String> bodies = List.of("first", "large".repeat(60_000), "last");
            for (String body : bodies) {
                socket.write(Request.send("managed", 3, body));
            }
            for (int offset = 0; offset < bodies.size(); offset++) {
                socket.next().confirmed();
            }
            for (int offset = 0; offset < bodies.size(); offset++) {
                assertThat(socket.pull("managed", "managers", 3, offset, PATIENCE)
                                .bodies())
                        .startsWith(bodies.get(offset));
            }

            Map<String, ?> topic = Map.of("topic", "managed", "writeQueueNums", 5);
            socket.ask(new Request(RequestCode.UPDATE_AND_CREATE_TOPIC, topic, ""))
                    .confirmed();
            socket.publish("managed", 4, "new");
            String stats = socket.ask(new Request(RequestCode.GET_TOPIC_STATS_INFO, topic, ""))
                    .confirmed()
                    .body();
            assertThat(TopicStatsTable.decode(stats.getBytes(UTF_8), TopicStatsTable.class)
                            .getOffsetTable()
                            .values())
                    .map(TopicOffset::getMaxOffset)
                    .containsExactlyInAnyOrder(0L, 0L, 0L, 3L, 1L);

            socket.ask(new Request(RequestCode.DELETE_TOPIC_IN_BROKER, topic, ""))
                    .confirmed();
            socket.ask(new Request(RequestCode.DELETE_TOPIC_IN_NAMESRV, topic, ""))
                    .confirmed();
            assertThat(socket.ask(new Request(RequestCode.GET_TOPIC_CONFIG, topic, ""))
                            .code())
                    .isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
            socket.ask(new Request(
                            RequestCode.DELETE_SUBSCRIPTIONGROUP,
                            Map.of("groupName", "absent", "cleanOffset", true),
                            ""))
                    .confirmed();
        }
    }

    @Test
    void shouldEndOnlyTheConnectionOfABadFrame() throws Exception {
        try (RocketMqSocket bad = new RocketMqSocket(cluster.rocketMqAddress(1), PATIENCE);
                RocketMqSocket other = new RocketMqSocket(cluster.rocketMqAddress(1), PATIENCE)) {
            assertThat(bad.ask(Request.send("any", 0, "x").with("properties", "x".repeat(300_000)))
                            .remark())
                    .contains("header of at most");
            assertThatThrownBy(bad::next).isInstanceOfAny(EOFException.class, SocketException.class);

            assertThat(other.ask(new Request(RequestCode.POP_MESSAGE, Map.of(), ""))
                            .remark())
                    .contains("does not support pop");
            assertThat(other.ask(Request.send("no name", 0, "x")).remark()).contains("name a topic");
            assertThat(other.ask(new Request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of(), ""))
                            .body())
                    .contains(cluster.rocketMqAddress(1));
        }
    }

    @Test
    void shouldFilterABatchByTagsAndBySql() throws Exception {
        create("filtered");
        List<Message> batch = Stream.of("5", "50", "7", "500")
                .map(text -> message("filtered", text))
                .toList();
        batch.forEach(message -> message.putUserProperty("amount", text(message)));
        producer.send(batch);
        DefaultMQPushConsumer byTags = consumer("by-tags", "filtered");
        byTags.subscribe("filtered", "7 || 500");
        DefaultMQPushConsumer bySql = consumer("by-sql", "filtered");
        bySql.subscribe("filtered", MessageSelector.bySql("amount > 10"));

        assertThat(receive(byTags, 2)).map(RocketMqIT::text).containsExactly("7", "500");
        assertThat(receive(bySql, 2)).map(RocketMqIT::text).containsExactly("50", "500");
    }

    @Test
    void shouldStoreTheLargestBatchInOnePiece() throws Exception {
        create("bulk");
        List<Message> batch = Stream.generate(() -> new Message("bulk", new byte[150]))
                .limit(10_000)
                .toList();
        batch.forEach(
                message -> "abcdefg".chars().forEach(name -> message.putUserProperty(Character.toString(name), "1")));

        for (MessageQueue queue : producer.fetchPublishMessageQueues("bulk")) {
            producer.send(batch, queue, PATIENCE.toMillis());
        }

        try (Reader reader = client.newReader(
                ReaderSettings.builder("bulk").from(Position.earliest()).build())) {
            List<ReceivedRecord> stored = Streams.stream(reader).toList();
            assertThat(stored).hasSize(30_000);
            assertThat(stored.stream().map(ReceivedRecord::appendTimeMs).distinct())
                    .hasSizeLessThanOrEqualTo(3);
        }
    }

    @Test
    void shouldKeepTheOrderThroughAllBrokersAndResumeAGroup() throws Exception {
        create("ordered");
        for (MessageQueue queue : producer.fetchPublishMessageQueues("ordered")) {
            producer.send(message("ordered", queue.getBrokerName()), queue);
        }
        DefaultMQPushConsumer first = consumer("ordered", "ordered");
        assertThat(receive(first, 3)).map(RocketMqIT::text).containsExactly("holdfast-a", "holdfast-b", "holdfast-c");
        first.shutdown();
        producer.send(message("ordered", "later"));

        awaitLag("ordered", 1);
        assertThat(receive(consumer("ordered", "ordered"), 1))
                .map(RocketMqIT::text)
                .containsExactly("later");
    }

    @Test
    void shouldRetryADelayedMessageAndKeepItAsADeadLetter() throws Exception {
        create("failing");
        Message poison = message("failing", "poison");
        poison.setDelayTimeLevel(1);
        String id = producer.send(poison).getMsgId();
        List<MessageExt> attempts = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer = consumer("failing", "failing");
        consumer.setMaxReconsumeTimes(1);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            attempts.addAll(messages);
            context.setDelayLevelWhenNextConsume(1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();

        MessageExt dead = receive(consumer("operators", "%DLQ%failing"), 1).get(0);

        assertThat(dead.getMsgId()).isEqualTo(id);
        assertThat(attempts).map(MessageExt::getReconsumeTimes).containsOnly(0, 1);
        assertThat(attempts.get(0).getStoreTimestamp())
                .isGreaterThanOrEqualTo(attempts.get(0).getBornTimestamp() + 1_000);
    }

    @Test
    void shouldDeliverOnlyCommittedHalfMessages() throws Exception {
        create("payments");
        TransactionMQProducer shop = transactional("payments");

        shop.sendMessageInTransaction(message("payments", "undecided"), UNKNOW);
        shop.sendMessageInTransaction(message("payments", "rolled back"), ROLLBACK_MESSAGE);
        shop.sendMessageInTransaction(message("payments", "committed"), COMMIT_MESSAGE);
        shop.sendMessageInTransaction(message("payments", "asked"), UNKNOW);

        assertThat(receive(consumer("payments", "payments"), 2))
                .map(RocketMqIT::text)
                .containsExactlyInAnyOrder("committed", "asked");
    }

    @Test
    void shouldPublishEachCommitOfAReusedObject() throws Exception {
        create("bookings");
        TransactionMQProducer shop = transactional("bookings");
        Message reused = message("bookings", "seat");

        for (LocalTransactionState outcome :
                List.of(UNKNOW, COMMIT_MESSAGE, ROLLBACK_MESSAGE, COMMIT_MESSAGE, COMMIT_MESSAGE)) {
            shop.sendMessageInTransaction(reused, outcome);
        }
        List<MessageExt> received = receive(consumer("bookings", "bookings"), 3);

        shop.sendMessageInTransaction(received.get(0), COMMIT_MESSAGE);
        await("the forwarded message", PATIENCE, () -> received.size() == 4);
        assertThat(received).map(MessageExt::getMsgId).containsOnly(reused.getTransactionId());
    }

    @Test
    void shouldTakeOnlyAnUnchangedObjectForADuplicate() throws Exception {
        CommandLineRun.run(
                0,
                "topic",
                "create",
                "deduplicated",
                "--partitions",
                "1",
                "--dedup-window",
                "1h",
                "--address",
                cluster.address(1));
        Message reused = message("deduplicated", "first");

        assertThat(producer.send(reused).getQueueOffset()).isZero();
        assertThat(producer.send(reused).getQueueOffset()).isZero();
        reused.setBody(new byte[1]);
        assertThat(producer.send(reused).getQueueOffset()).isOne();
        reused.setTags("other");
        assertThat(producer.send(reused).getQueueOffset()).isEqualTo(2);
    }

    @Test
    void shouldRecognizeARepeatedHalfMessageInATopicWithADedupWindow() throws Exception {
        CommandLineRun.run(0, "topic", "create", "retried", "--dedup-window", "1h", "--address", cluster.address(1));
        TransactionMQProducer shop = transactional("retrying");

        for (int attempt = 0; attempt < 2; attempt++) {
            Message half = message("retried", "undecided");
            MessageAccessor.putProperty(half, "UNIQ_KEY", "AB".repeat(16));
            shop.sendMessageInTransaction(half, UNKNOW);
        }

        assertThat(client.schedules().listPrepared("retried", "", 0).records()).hasSize(1);
    }

    @Test
    void shouldLetTheFirstSendChooseTheQueuesOfAWaitingConsumer() throws Exception {
        List<MessageExt> received = receive(consumer("early", "queues-1"), 0);
        DefaultMQProducer sender = started(new DefaultMQProducer("queues"));
        shutdowns.add(sender::shutdown);

        for (int queues : List.of(1, 16)) {
            sender.setDefaultTopicQueueNums(queues);
            sender.send(message("queues-" + queues, "first"));

            assertThat(sender.fetchPublishMessageQueues("queues-" + queues)).hasSize(3 * Math.min(queues, 8));
        }
        await("the first message", PATIENCE, () -> received.size() == 1);
    }

    @Test
    void shouldServeAnOrderedConsumerWhoseIdNamesManyServers() throws Exception {
        create("addressed");
        producer.send(message("addressed", "found"));
        DefaultMQPushConsumer consumer = consumer("addressed", "addressed");
        consumer.setInstanceName("holdfast-0.holdfast-nodes.messaging.svc.cluster.local:9876;".repeat(5));

        assertThat(receive(consumer, 1)).map(RocketMqIT::text).containsExactly("found");
    }

    @Test
    void shouldPassAReplyToItsCaller() throws Exception {
        create("quotes");
        CompletableFuture<Message> reply = new CompletableFuture<>();
        producer.request(
                message("quotes", "tea"),
                new RequestCallback() {
                    @Override
                    public void onSuccess(Message message) {
                        if (message != null) { // the client also reports that it has sent the request
                            reply.complete(message);
                        }
                    }

                    @Override
                    public void onException(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }
                },
                PATIENCE_MS);

        Message request = receive(consumer("quotes", "quotes"), 1).get(0);
        producer.send(MessageUtil.createReplyMessage(request, "3 euros".getBytes(UTF_8)));

        assertThat(reply.thenApply(RocketMqIT::text)).succeedsWithin(PATIENCE).isEqualTo("3 euros");
    }

    @Test
    void shouldRunTheProgramOfTheManual(@TempDir Path folder) throws Exception {
        create("orders");
        producer.send(message("orders", "open")); // the program waits only 3 s for a leader

        DocumentedSection.of("protocols/rocketmq.md", "Send and consume")
                .runJava(
                        folder,
                        "Orders",
                        List.of(DefaultMQProducer.class, Message.class, RPCHook.class),
                        cluster.rocketMqAddress(3));

        awaitLag("billing", 0);
    }

    @Test
    void shouldShowMembersAndNameTheirConflicts() throws IOException {
        create("left");
        List<RocketMqSocket> sockets = new ArrayList<>();
        try (Closer closer = Closer.create()) {
            for (int node = 1; node <= 3; node++) {
                for (String topic : List.of("left", "right")) {
                    RocketMqSocket socket = closer.register(socket(cluster, node));
                    socket.ask(Request.heartbeat("twin", topic, "mixed")).confirmed();
                    sockets.add(socket);
                }
            }
            sockets.get(0).ask(Request.commit("left", "mixed", 0, 0)).confirmed();
            sockets.get(0).publish("left", 0, "unread");

            awaitLag("mixed", 1);
            assertThat(CommandLineRun.run(1, "doctor", "--address", cluster.address(1)))
                    .contains("twin reads {left=*}, twin reads {right=*}", "share the client id twin");
            assertThatThrownBy(() -> client.consumerGroups().delete("mixed")).hasMessageContaining("RocketMQ");
        }
        await(
                "no members",
                PATIENCE,
                () -> client.consumerGroups().describe("mixed").members().isEmpty());
    }

    @Test
    void shouldPullPastAbortedAndDeletedRecords() throws IOException {
        client.topics().create("gaps", 1, 1);
        try (RocketMqSocket socket = socket(cluster, 1);
                Producer producer = client.newTransactionalProducer(
                        new TransactionSettings("gaps", PATIENCE),
                        ProducerSettings.builder().build())) {
            Transaction aborted = producer.beginTransaction();
            aborted.send(ProducerRecord.of("gaps", new byte[1], new byte[1])).join();
            assertThat(socket.pull("gaps", "gaps", 0, 0, Duration.ZERO).nextOffset())
                    .isZero();
            aborted.abort();
            RocketMqSocket.Pulled gap = socket.pull("gaps", "gaps", 0, 0, PATIENCE);
            assertThat(gap.bodies()).isEmpty();
            assertThat(gap.nextOffset()).isOne();

            socket.publish("gaps", 0, "deleted");
            client.topics().trim(io.holdfast.client.TopicPartition.of("gaps", 0), 1);
            assertThat(socket.pull("gaps", "gaps", 0, 0, Duration.ZERO).bodies())
                    .containsExactly("deleted");

            socket.publish("gaps", 0, "kept");
            client.topics().trim(io.holdfast.client.TopicPartition.of("gaps", 0), 2);
            Response moved = socket.ask(Request.pull("gaps", "gaps", 0, 0, Duration.ZERO));
            assertThat(moved.code()).isEqualTo(21);
            assertThat(socket.pull(
                                    "gaps",
                                    "gaps",
                                    0,
                                    moved.fields().get("nextBeginOffset").asLong(),
                                    Duration.ZERO)
                            .bodies())
                    .containsExactly("kept");
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepLocksAndOffsetsWhenEachNodeRestarts() throws IOException {
        try (EmbeddedCluster three = EmbeddedCluster.startWith(3, List.of(RunningCluster.ROCKETMQ))) {
            try (RocketMqSocket socket = socket(three, 1);
                    HoldfastClient admin = three.connect()) {
                socket.publish("locked", 0, "a");
                socket.ask(Request.pull("locked", "g", 0, 0, Duration.ZERO)
                                .with("sysFlag", 1)
                                .with("commitOffset", 1))
                        .confirmed();
                assertThat(socket.ask(locks(41, "first")).body()).contains("locked");
            }
            for (int node = 1; node <= 3; node++) {
                three.restart(node);
                try (RocketMqSocket socket = socket(three, node % 3 + 1)) {
                    assertThat(socket.ask(locks(41, "first")).confirmed().body())
                            .contains("locked");
                    assertThat(socket.ask(locks(41, "second")).confirmed().body())
                            .doesNotContain("locked");
                    assertThat(socket.committed("locked", "g", 0)).isOne();
                }
            }
            try (RocketMqSocket socket = socket(three, 1)) {
                socket.ask(locks(42, "first")).confirmed();
                assertThat(socket.ask(locks(41, "second")).body()).contains("locked");
            }
            three.passed();
        }
    }

    private static Request locks(int code, String member) {
        return new Request(
                code,
                Map.of(),
                "{\"consumerGroup\":\"g\",\"clientId\":\"" + member
                        + "\",\"mqSet\":[{\"topic\":\"locked\",\"queueId\":0}]}");
    }

    private static RocketMqSocket socket(RunningCluster of, int node) throws IOException {
        return new RocketMqSocket(of.rocketMqAddress(node), PATIENCE);
    }

    private static void awaitLag(String group, long lag) {
        await(
                "a lag of " + lag,
                PATIENCE,
                () -> client.consumerGroups().describe(group).partitions().stream()
                        .map(ConsumerGroupDescription.Partition::lag)
                        .toList()
                        .equals(List.of(lag)));
    }

    private static void create(String topic) {
        client.topics().create(topic, 1, 3);
    }

    /** The argument of a send is its outcome. */
    private TransactionMQProducer transactional(String group) throws MQClientException {
        TransactionMQProducer shop = new TransactionMQProducer(group);
        shop.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object outcome) {
                return (LocalTransactionState) outcome;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return text(message).equals("asked") ? COMMIT_MESSAGE : UNKNOW;
            }
        });
        shutdowns.add(started(shop)::shutdown);
        return shop;
    }

    private static <T extends DefaultMQProducer> T started(T sender) throws MQClientException {
        sender.setNamesrvAddr(cluster.rocketMqAddress(1));
        sender.setSendMsgTimeout(PATIENCE_MS);
        sender.setMqClientApiTimeout(PATIENCE_MS);
        sender.start();
        return sender;
    }

    private DefaultMQPushConsumer consumer(String group, String topic) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(cluster.rocketMqAddress(2));
        consumer.setMqClientApiTimeout(PATIENCE_MS);
        consumer.setAwaitTerminationMillisWhenShutdown(PATIENCE.toMillis());
        consumer.subscribe(topic, "*");
        shutdowns.add(consumer::shutdown);
        return consumer;
    }

    /** Starts the consumer as an ordered one. */
    private static List<MessageExt> receive(DefaultMQPushConsumer consumer, int count) throws MQClientException {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            received.addAll(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        await(count + " messages", PATIENCE, () -> received.size() >= count);
        return received;
    }

    /** The text is the body and the tag. */
    private static Message message(String topic, String text) {
        return new Message(topic, text, text.getBytes(UTF_8));
    }

    private static String text(Message message) {
        return new String(message.getBody(), UTF_8);
    }
}
