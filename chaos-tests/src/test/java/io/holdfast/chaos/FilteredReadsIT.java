package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.grpc.Channel;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Reads with filters of subjects, and last values. */
class FilteredReadsIT extends HealthyCluster {
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of());
    }

    @Test
    void shouldAnswerAlikeWithAndWithoutAnIndex() {
        create("devices", 3);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 2_000; i++) {
                producer.send(record("devices", "devices." + i % 20 + ".s" + i % 50, Integer.toString(i)));
            }
        }
        try (Producer producer = client.newTransactionalProducer("aborts");
                Transaction transaction = producer.beginTransaction()) {
            transaction.send(record("devices", "devices.7.s7", "aborted")).join();
            transaction.abort();
        }
        TestCluster.await(
                "the abort",
                PATIENCE,
                () -> client.topics().offsets("devices", Position.latest()).get(0) > 2_000);
        checkDevices();

        client.topics().update("devices", config -> config.subjects("devices.>"));
        TestCluster.await(
                "an index on each node",
                PATIENCE,
                () -> IntStream.rangeClosed(1, 3)
                        .allMatch(node ->
                                hasIndex(node) && cluster.metric(node, "holdfast_subjects_index_lag_records") == 0));
        checkDevices();

        client.topics().delete("devices");
        TestCluster.await(
                "no index", PATIENCE, () -> IntStream.rangeClosed(1, 3).noneMatch(FilteredReadsIT::hasIndex));
    }

    private static void checkDevices() {
        List<String> expected = IntStream.range(0, 2_000)
                .filter(i -> i % 100 == 7)
                .mapToObj(Integer::toString)
                .toList();
        ReaderSettings settings = ReaderSettings.builder("devices")
                .subjects("devices.7.s7", "*.7.none")
                .bytesAheadMax(200)
                .build();
        try (Reader reader = client.newReader(settings)) {
            List<String> values = new ArrayList<>();
            reader.forEach(record -> values.add(text(record)));
            assertThat(values).isEqualTo(expected);
        }

        List<Long> last = new ArrayList<>();
        ReadLastValuesRequest.Builder request = ReadLastValuesRequest.newBuilder()
                .setPartition(partition("devices"))
                .addSubjects("devices.7.*")
                .setPageSize(2);
        int pages = 0;
        do {
            ReadLastValuesResponse page = log(1 + pages++ % 3).readLastValues(request.build());
            page.getRecordsList().forEach(record -> last.add(record.getOffset()));
            assertThat(page.getNextOffset()).isEqualTo(2_001);
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        assertThat(last).as("of s17, s27, s37, s47 and s7").containsExactly(1_967L, 1_927L, 1_987L, 1_947L, 1_907L);
    }

    @Test
    void shouldWaitWhileOnlyOtherRecordsArrive() throws Exception {
        create("alarms", 1);
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(partition("alarms"))
                .setStart(Start.newBuilder().setOffset(0))
                .addSubjects("alarms.fire")
                .setWait(com.google.protobuf.Duration.newBuilder().setSeconds(PATIENCE.toSeconds()))
                .build();
        ReaderSettings settings = ReaderSettings.builder("alarms")
                .subjects("alarms.fire")
                .follow(true)
                .build();
        try (Producer producer = client.newProducer();
                Reader reader = client.newReader(settings)) {
            producer.send(record("alarms", "alarms.test", "0")).join();
            Future<ReadResponse> read = LogServiceGrpc.newFutureStub(
                            cluster.channel(cluster.leaderOf(client, "alarms", 0)))
                    .withDeadlineAfter(PATIENCE)
                    .read(request);

            producer.send(record("alarms", "alarms.test", "1")).join();
            producer.send(record("alarms", "alarms.fire", "2")).join();

            assertThat(read.get().getRecordsList())
                    .extracting(StoredRecord::getOffset)
                    .containsExactly(2L);
            assertThat(reader.poll(PATIENCE)).extracting(FilteredReadsIT::text).isEqualTo("2");
        }
    }

    @Test
    void shouldKeepResponsesWithinTheirSizeAlthoughTheyRepeatTheSubjects() {
        create("lengthy", 1);
        String stem = "s".repeat(500) + ".";
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 1_000; i++) {
                producer.send(record("lengthy", stem + i, "v".repeat(2_500)).withReplyTo(stem + i));
            }
        }
        Channel leader = cluster.channel(cluster.leaderOf(client, "lengthy", 0));

        PollResponse leased = QueueServiceGrpc.newBlockingStub(leader)
                .withDeadlineAfter(PATIENCE)
                .poll(PollRequest.newBuilder()
                        .setTopic("lengthy")
                        .setGroup("g")
                        .setMember("m")
                        .setCreateWith(QueueConfig.newBuilder()
                                .setStart(Start.newBuilder().setEarliest(true)))
                        .setRecordsMax(1_000)
                        .setBytesMax(100_000)
                        .setWait(com.google.protobuf.Duration.newBuilder().setSeconds(PATIENCE.toSeconds()))
                        .build());
        ReadLastValuesResponse page = LogServiceGrpc.newBlockingStub(leader)
                .withDeadlineAfter(PATIENCE)
                .withMaxInboundMessageSize(8 << 20)
                .readLastValues(ReadLastValuesRequest.newBuilder()
                        .setPartition(partition("lengthy"))
                        .build());

        assertSoftly(softly -> {
            softly.assertThat(leased.getSerializedSize()).isBetween(4_000, 105_000);
            softly.assertThat(page.getSerializedSize())
                    .as("gRPC's default limit")
                    .isBetween(1 << 20, 4 << 20);
        });
    }

    @Test
    @OnlyOnRatis
    void shouldReadAHibernatedPartition() throws Exception {
        try (EmbeddedCluster node = EmbeddedCluster.startWith(1, List.of("partitions.hibernate-after=1s"));
                HoldfastClient own = node.connect()) {
            own.topics().create("quiet", 1, 1);
            try (Producer producer = own.newProducer()) {
                for (int i = 0; i < 1_000; i++) {
                    producer.send(record("quiet", "quiet." + i % 500, Integer.toString(i)));
                }
            }
            BooleanSupplier hibernates = () -> node.replicas(own, 1, "quiet").values().stream()
                    .anyMatch(replica -> replica.role() == ReplicaRole.HIBERNATED);
            TestCluster.await("hibernation", PATIENCE, hibernates);
            own.topics().update("quiet", config -> config.subjects("quiet.>"));
            TestCluster.await(
                    "the index",
                    PATIENCE,
                    () -> Files.exists(node.dataDirectory(1).resolve("subjects"))
                            && node.metric(1, "holdfast_subjects_index_lag_records") == 0
                            && hibernates.getAsBoolean());
            LogServiceGrpc.LogServiceBlockingStub log =
                    LogServiceGrpc.newBlockingStub(node.channel(1)).withDeadlineAfter(PATIENCE);

            ReadResponse read = log.read(ReadRequest.newBuilder()
                    .setPartition(partition("quiet"))
                    .addSubjects("*.7")
                    .build());
            ReadLastValuesResponse last = log.readLastValues(ReadLastValuesRequest.newBuilder()
                    .setPartition(partition("quiet"))
                    .addSubjects("*.7")
                    .build());

            assertThat(read.getRecordsList()).map(StoredRecord::getOffset).containsExactly(7L, 507L);
            assertThat(last.getRecordsList()).map(StoredRecord::getOffset).containsExactly(507L);
            node.passed();
        }
    }

    @Test
    void shouldFilterOnTheCommandLine() {
        create("orders", 1);
        try (Producer producer = client.newProducer()) {
            producer.send(record("orders", "orders.eu", "Paris"));
            producer.send(record("orders", "orders.us", "Boston"));
        }
        String address = cluster.address(1);

        assertThat(CommandLineRun.run(0, "consume", "orders", "-a", address, "--subjects", "*.eu"))
                .contains("Paris")
                .doesNotContain("Boston");
        assertThat(CommandLineRun.run(2, "consume", "orders", "-a", address, "--subjects", "*.eu", "--group", "g"))
                .isEmpty();
    }

    @Test
    void shouldRefuseInvalidRequests() {
        create("refusing", 1);
        ReadRequest.Builder read = ReadRequest.newBuilder().setPartition(partition("refusing"));

        assertThatThrownBy(() -> log(1).read(read.clone().addSubjects("a.>.b").build()))
                .hasMessageContaining("use > only as the last token");
        assertThatThrownBy(() -> log(1).read(read.clone()
                        .addSubjects("a")
                        .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                        .build()))
                .hasMessageContaining("batches cannot be filtered");
        ReadLastValuesRequest page = ReadLastValuesRequest.newBuilder()
                .setPartition(partition("refusing"))
                .setPageToken("AAAA")
                .build();
        IntStream.rangeClosed(1, 3)
                .forEach(node -> assertThatThrownBy(() -> log(node).readLastValues(page))
                        .hasMessageContaining("pass the next_page_token"));
    }

    private static void create(String topic, int replicas) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder().partitions(1).replicas(replicas).build());
    }

    private static boolean hasIndex(int node) {
        return Files.exists(cluster.dataDirectory(node).resolve("subjects"));
    }

    private static LogServiceGrpc.LogServiceBlockingStub log(int node) {
        return LogServiceGrpc.newBlockingStub(cluster.channel(node)).withDeadlineAfter(PATIENCE);
    }

    private static TopicPartition partition(String topic) {
        return TopicPartition.newBuilder().setTopic(topic).build();
    }

    private static ProducerRecord record(String topic, String subject, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(StandardCharsets.UTF_8))
                .withSubject(subject);
    }

    private static String text(ReceivedRecord record) {
        return new String(record.value(), StandardCharsets.UTF_8);
    }
}
