package io.holdfast.chaos.clients;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The Java client loses nothing in silence when a program forgets a close or a result, is interrupted, or passes odd arguments. */
class CarelessJavaIT {
    private static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();
    private static final ProducerSettings LINGERING =
            ProducerSettings.builder().linger(Duration.ofHours(1)).build();
    private static final Logger CLIENT_LOG = (Logger) LoggerFactory.getLogger("io.holdfast.client");

    private static EmbeddedCluster cluster;
    private static int topics;

    private final String topic = "t" + topics++;
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
        }
    };
    private HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(1, List.of());
    }

    @BeforeEach
    void connect() {
        appender.start();
        CLIENT_LOG.addAppender(appender);
        client = cluster.connect();
        client.topics()
                .create(topic, TopicConfig.builder().subjects(List.of(topic)).build());
    }

    @AfterEach
    void disconnect() {
        client.close();
        CLIENT_LOG.detachAppender(appender);
    }

    @AfterAll
    static void stop() {
        cluster.passed();
        cluster.close();
    }

    /** Sends a record and a message, and closes nothing. */
    static final class Forgetful {
        public static void main(String[] arguments) {
            HoldfastClient client = HoldfastClient.connect(arguments[0]);
            ProducerSettings lingering =
                    ProducerSettings.builder().linger(Duration.ofHours(1)).build();
            client.newProducer(lingering).send(ProducerRecord.of(arguments[1], null, "record".getBytes(UTF_8)));
            client.subjects().publish(Message.of(arguments[1], "message"));
        }
    }

    // After https://github.com/apache/pulsar/issues/12197, with no close at all
    @Test
    void shouldSendTheRecordsOfAProgramThatEnds(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Forgetful.class.getName(),
                        cluster.address(1),
                        topic)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(program.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            program.destroyForcibly();
        }

        if (!Files.readString(output).contains("records may be lost")) { // a busy machine can need too long
            assertThat(stored()).containsExactlyInAnyOrder("record", "message");
        }
    }

    @Test
    void shouldLogFailuresThatNothingWaitsFor() {
        client.newProducer().send(record("refused").withSubject("foreign"));
        client.subjects().publish(Message.of("homeless", "refused").withDelay(Duration.ofHours(1)));

        awaitWarning("a record may not have been stored");
        awaitWarning("a message may not have been published");
        assertThatThrownBy(client::close)
                .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(1));
    }

    @Test
    void shouldLogWhyAWorkerFailsOrStops() {
        send("job");
        client.newQueueWorker(queue(), 1, job -> {
            throw new IOException("the bank is closed");
        });
        awaitWarning("the handler of a worker has failed");

        client.topics().delete(topic);

        awaitWarning("a worker of a queue group stops");
    }

    @Test
    void shouldLogAnOutage() {
        cluster.stop(1);
        try {
            awaitWarning("the client has no connection");
        } finally {
            cluster.start(1);
            cluster.awaitReady(1);
        }
    }

    @Test
    void shouldWarnOfProducersThatStayOpen() {
        IntStream.range(0, 200).forEach(i -> client.newProducer().close());
        assertThat(warnings).noneMatch(warning -> warning.contains("close producers"));

        IntStream.range(0, 100).forEach(i -> client.newProducer());

        awaitWarning("close producers after use");
    }

    // https://github.com/apache/pulsar/issues/8264
    @Test
    void shouldCopyAnArrayThatTheCallerUsesAgain() {
        Producer producer = client.newProducer();
        byte[] buffer = new byte[3];
        List<String> sent = new ArrayList<>();
        for (int i = 100; i < 500; i++) {
            sent.add(Integer.toString(i));
            System.arraycopy(Integer.toString(i).getBytes(UTF_8), 0, buffer, 0, buffer.length);
            if (i % 2 == 0) {
                producer.send(ProducerRecord.of(topic, null, buffer));
            } else {
                client.subjects().publish(Message.of(topic, buffer));
            }
            Arrays.fill(buffer, (byte) '-');
        }
        producer.flush();
        client.subjects().flush();

        assertThat(stored()).containsExactlyInAnyOrderElementsOf(sent);
    }

    // https://github.com/apache/pulsar/pull/5643
    @Test
    void shouldCloseInOrderOnAnInterruptedThread() {
        Producer producer = client.newProducer(LINGERING);
        producer.send(record("last"));
        closeInterrupted(producer::close);
        assertThat(stored()).containsExactly("last");

        GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of(topic, topic));
        assertThat(consumer.poll(PATIENCE)).hasSize(1);
        closeInterrupted(consumer::close);
        assertThat(client.consumerGroups().describe(topic).members()).isEmpty();
    }

    private static void closeInterrupted(Runnable close) {
        Thread.currentThread().interrupt();
        try {
            close.run();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    // https://github.com/apache/kafka/pull/11111
    @Test
    void shouldTakeTheLongestDurationAsNoTimeout() {
        try (HoldfastClient patient = HoldfastClient.connect(ClientSettings.builder(cluster.address(1))
                .connectTimeout(FOR_EVER)
                .requestTimeout(FOR_EVER)
                .build())) {
            Producer producer = patient.newProducer(
                    ProducerSettings.builder().deliveryTimeout(FOR_EVER).build());
            producer.send(record("one").withTimeToLive(FOR_EVER), FOR_EVER);
            producer.flush(FOR_EVER);
            producer.close();
            GroupConsumer consumer = patient.newGroupConsumer(GroupConsumerSettings.builder(topic, topic)
                    .pollTimeout(FOR_EVER)
                    .commitEvery(FOR_EVER)
                    .build());
            QueueConsumer worker = patient.newQueueConsumer(
                    queue().toBuilder().pollTimeout(FOR_EVER).build());

            assertThat(patient.newReader(ReaderSettings.of(topic)).poll(FOR_EVER))
                    .isNotNull();
            assertThat(consumer.poll(FOR_EVER)).hasSize(1);
            assertThat(worker.poll(FOR_EVER)).isNotNull();
            consumer.commit(FOR_EVER);
            consumer.close(FOR_EVER);
            worker.close(FOR_EVER);
        }
    }

    @Test
    void shouldRefuseArgumentsWithWhichNothingWouldArrive() {
        assertThatIllegalArgumentException().isThrownBy(() -> client.newQueueWorker(queue(), 0, job -> {}));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> queue().toBuilder().prefetch(0).build());
    }

    @Test
    void shouldUseTheLastValueOfARecordThatServesAsATemplate() {
        String unique = topic + "-unique";
        client.topics()
                .create(
                        unique,
                        TopicConfig.builder().dedupWindow(Duration.ofHours(1)).build());
        Producer producer = client.newProducer();
        ProducerRecord first = ProducerRecord.of(unique, null, null).withMessageId("a");
        Message message = Message.of(unique, "").withMessageId("c");
        producer.send(first).join();
        client.subjects().publish(message).join();

        assertThat(producer.send(first.withMessageId("b")).join().duplicate()).isFalse();
        assertThat(client.subjects()
                        .publish(message.withMessageId("d"))
                        .join()
                        .orElseThrow()
                        .duplicate())
                .isFalse();
    }

    @Test
    void shouldDelayARecordAndAMessage() {
        Producer producer = client.newProducer();
        producer.send(record("later").withDelay(Duration.ofHours(1))).join();
        client.subjects()
                .publish(Message.of(topic, "later").withDelay(Duration.ofHours(1)))
                .join();
        producer.send(record("soon").withDelay(Duration.ofMillis(100))).join();

        await("the record that is due", PATIENCE, () -> !stored().isEmpty());
        assertThat(stored()).containsExactly("soon");
    }

    @Test
    void shouldNotFailTheJobsOfOtherThreadsAtClose() throws Exception {
        send("other", "own");
        ExecutorService other = Executors.newSingleThreadExecutor();
        try (QueueConsumer consumer = client.newQueueConsumer(queue())) {
            other.submit(() -> consumer.poll(PATIENCE)).get();
            consumer.poll(PATIENCE);
        } finally {
            other.shutdown();
        }

        Map<String, Integer> failures = new HashMap<>();
        QueueConsumer next = client.newQueueConsumer(queue());
        while (failures.size() < 2) {
            QueueDelivery job = Objects.requireNonNull(next.poll(PATIENCE));
            failures.put(text(job.record()), job.failureCount());
        }
        assertThat(failures).isEqualTo(Map.of("other", 0, "own", 1));
    }

    @Test
    void shouldSettleOtherJobsBesideAnOddSettlement() throws Exception {
        send("overdue", "wordy", "good");
        QueueConsumer consumer = client.newQueueConsumer(queue());
        List<QueueDelivery> jobs =
                IntStream.range(0, 3).mapToObj(i -> consumer.poll(PATIENCE)).toList();

        assertThatIllegalArgumentException().isThrownBy(() -> jobs.get(0).retry(FOR_EVER, ""));
        CompletableFuture.allOf(
                        jobs.get(0).retry(Duration.ofSeconds(-1), ""),
                        jobs.get(1).reject("x".repeat(40 << 20)),
                        jobs.get(2).accept())
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldReturnNoBufferedRecordThatTheNextOwnerHasFinished() {
        send("first");
        GroupConsumerSettings settings = GroupConsumerSettings.of(topic, topic);
        GroupConsumer slow = client.newGroupConsumer(
                settings.toBuilder().pollTimeout(Duration.ofMillis(500)).build());
        assertThat(slow.poll(PATIENCE)).hasSize(1);
        send("buffered");
        try (GroupConsumer next = client.newGroupConsumer(settings)) {
            await(
                    "the last record",
                    PATIENCE,
                    () -> next.poll(PATIENCE).stream().anyMatch(one -> one.offset() == 1));
            next.commit();
        }
        send("new");

        assertThat(slow.poll(PATIENCE)).map(CarelessJavaIT::text).containsExactly("new");
        awaitWarning("a consumer has lost");
    }

    // https://github.com/confluentinc/librdkafka/issues/1802 and https://github.com/apache/kafka/pull/22538
    @Test
    void shouldKeepAPauseAndReportItsLagWhileMembersChange() {
        send("first");
        GroupConsumerSettings settings = GroupConsumerSettings.of(topic, topic);
        GroupConsumer consumer = client.newGroupConsumer(settings);
        assertThat(consumer.poll(PATIENCE)).hasSize(1);
        consumer.commit();
        consumer.pause(consumer.assignment());
        consumer.pause(consumer.assignment());
        send("second", "third");
        try (GroupConsumer visitor = client.newGroupConsumer(settings)) {
            await(
                    "two members",
                    PATIENCE,
                    () -> client.consumerGroups().describe(topic).members().size() == 2);
            assertThat(visitor.lag().values()).containsExactly(2L);
        }

        assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
        assertThat(consumer.lag()).containsOnlyKeys(consumer.assignment());
        consumer.resume(consumer.assignment());
        assertThat(consumer.poll(PATIENCE).get(0).offset()).isEqualTo(1);
    }

    private QueueSettings queue() {
        return QueueSettings.of(topic, "workers");
    }

    private ProducerRecord record(String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8));
    }

    private void send(String... values) {
        try (Producer producer = client.newProducer()) {
            Arrays.stream(values).forEach(value -> producer.send(record(value)).join());
        }
    }

    private List<String> stored() {
        List<String> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> values.add(text(record)));
        }
        return values;
    }

    private static String text(ReceivedRecord record) {
        return new String(Objects.requireNonNull(record.value()), UTF_8);
    }

    private void awaitWarning(String text) {
        await(text, PATIENCE, () -> warnings.stream().anyMatch(warning -> warning.contains(text)));
    }
}
