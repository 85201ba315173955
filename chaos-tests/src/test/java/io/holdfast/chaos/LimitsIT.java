package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.WriteOutcome;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.testing.HoldfastExtension;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Limits count the bytes that a client sends, and the memory that decoded records need. */
class LimitsIT {
    private static final int RECORD_MAX = 1 << 20;
    private static final int BATCH_MAX = 2 << 20;

    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    private static HoldfastClient client;

    @BeforeAll
    static void start() {
        client = HOLDFAST.client();
        client.topics().create("limits", 1, 1);
    }

    // ---- batches that are larger than they look

    @ParameterizedTest
    @EnumSource(Compression.class)
    void shouldLimitABatchByItsSizeAsItIsSent(Compression compression) {
        byte[] half = new byte[BATCH_MAX / 2 - 100];
        assertThat(append(batch(compression, List.of(), half, half)).hasStored())
                .isTrue();
        assertThat(append(batch(compression, List.of(), new byte[RECORD_MAX])).hasStored())
                .isTrue();
        for (ByteBuffer larger : List.of(
                batch(compression, List.of(), half, half, new byte[200]),
                batch(compression, List.of(), new byte[RECORD_MAX + 1]))) {
            if (compression == Compression.NONE) {
                assertTooLarge(append(larger));
            } else {
                assertThat(append(larger).hasStored()).isTrue();
            }
        }
        assertTooLarge(append(batch(compression, List.of(), new byte[4 << 20]))); // more than a read returns
    }

    @Test
    void shouldRefuseMillionsOfHeaders() {
        List<RecordHeader> headers = Collections.nCopies(900_000, new RecordHeader("", null));
        assertTooLarge(append(batch(Compression.GZIP, headers, new byte[0])));
    }

    @Test
    void shouldRefuseRecordsThatCannotBeDecoded() {
        byte[] bytes = batch(Compression.NONE, List.of(), "one".getBytes(UTF_8), "two".getBytes(UTF_8))
                .array();
        ByteBuffer lies = ByteBuffer.wrap(bytes);
        lies.put(61, (byte) 100); // the first record's length
        lies.putInt(17, io.holdfast.record.RecordBatch.computeCrc(lies));

        ItemError error = append(lies).getError();

        assertThat(error.getReason()).isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_INVALID_BATCH);
        assertThat(error.getOutcome()).isEqualTo(io.holdfast.v1.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
    }

    private static void assertTooLarge(PublishStreamResponse response) {
        assertThat(response.getError().getReason()).isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_RECORD_TOO_LARGE);
        assertThat(response.getError().getOutcome()).isEqualTo(io.holdfast.v1.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
    }

    // ---- limits of topics

    @Test
    void shouldAcceptLargerRecordsIfTheTopicSaysSo() {
        client.topics()
                .create("wide", TopicConfig.builder().maxMessageBytes(1_600_000).build());
        byte[] value = new byte[1_500_000];
        try (Producer producer = client.newProducer()) {
            assertThat(producer.send(ProducerRecord.of("wide", null, value))).succeedsWithin(TestCluster.PATIENCE);
        }
        assertThat(publish("wide", value.length).getResults(0).hasOffset()).isTrue();
        assertThatThrownBy(() -> publish("wide", 1_600_001)).hasMessageContaining("the limit is 1600000");
    }

    @Test
    void shouldRefuseOnlyTheRecordThatIsTooLargeForItsTopic() {
        client.topics()
                .create("narrow", TopicConfig.builder().maxMessageBytes(1000).build());
        try (Producer producer = client.newProducer()) {
            List<CompletableFuture<RecordPosition>> sent = Stream.of(600, 600, 1001, 600)
                    .map(bytes -> producer.send(ProducerRecord.of("narrow", new byte[1], new byte[bytes])))
                    .toList();
            assertThatThrownBy(producer::flush).hasMessageContaining("maximum message size");
            assertThat(sent)
                    .extracting(CompletableFuture::isCompletedExceptionally)
                    .containsExactly(false, false, true, false);
        }
        assertThatThrownBy(() -> publish("narrow", 990)).hasMessageContaining("maximum message size");
    }

    private static PublishResponse publish(String topic, int bytes) {
        return LogServiceGrpc.newBlockingStub(HOLDFAST.channel())
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .addRecords(Record.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                        .build());
    }

    // ---- records that a client refuses itself

    @ParameterizedTest
    @EnumSource(
            value = Compression.class,
            names = {"NONE", "ZSTD"})
    void shouldTakeRecordsUpToTheLimitAndRefuseLargerOnesAlone(Compression compression) {
        byte[] noise = new byte[8 << 20];
        new Random(1).nextBytes(noise);
        byte[] key = "key".getBytes(UTF_8);
        List<RecordHeader> headers = List.of(new RecordHeader("näme", new byte[100]));
        int others = 3 + "näme".getBytes(UTF_8).length + 100;
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(compression).build())) {
            List<CompletableFuture<RecordPosition>> stored = new ArrayList<>();
            List<CompletableFuture<RecordPosition>> refused = new ArrayList<>();
            for (byte[] content : List.of(noise, new byte[noise.length])) {
                for (int size : new int[] {RECORD_MAX - 1, RECORD_MAX, RECORD_MAX + 1, 2 << 20, 5 << 20, 8 << 20}) {
                    List<CompletableFuture<RecordPosition>> fate = size <= RECORD_MAX ? stored : refused;
                    fate.add(producer.send(record(null, Arrays.copyOf(content, size), List.of())));
                    fate.add(producer.send(record(key, Arrays.copyOf(content, size - others), headers)));
                    stored.add(producer.send(record(null, "neighbour".getBytes(UTF_8), List.of())));
                }
            }
            assertThat(refused)
                    .hasSize(16)
                    .allSatisfy(one ->
                            assertThat(one).as("refused before it is sent").isCompletedExceptionally());
            assertThat(stored).hasSize(20).allSatisfy(one -> assertThat(one).succeedsWithin(Duration.ofSeconds(30)));
            for (CompletableFuture<RecordPosition> one : refused) {
                HoldfastException why = (HoldfastException)
                        one.handle((ok, failure) -> failure instanceof CompletionException e ? e.getCause() : failure)
                                .join();
                assertThat(why.reason()).isEqualTo(ErrorReason.RECORD_TOO_LARGE);
                assertThat(why.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
            }
        }
    }

    private static ProducerRecord record(byte[] key, byte[] value, List<RecordHeader> headers) {
        return new ProducerRecord("limits", 0, key, value, headers, 1);
    }

    // ---- records that are a thousand times as large when they are decoded

    @Test
    void shouldServeWellCompressedRecordsInBoundedAnswers() throws Exception {
        int count = 300;
        client.topics().create("compressed", 1, 1);
        byte[] value = new byte[900 << 10];
        Arrays.fill(value, (byte) 'x');
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(Compression.ZSTD).build())) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of("compressed", null, value)).join();
            }
        }
        assertThat(readAll(0)).isEqualTo(count);
        assertThat(readAll(Integer.MAX_VALUE)).isEqualTo(count);
        assertThat(leaseAll()).isEqualTo(count);
        assertThat(readSlowly()).isEqualTo(count);
    }

    /** With a stock channel, which takes answers of 4 MiB. */
    private static int readAll(long bytesMax) {
        int records = 0;
        long next = 0;
        while (true) {
            ReadResponse response = LogServiceGrpc.newBlockingStub(HOLDFAST.channel())
                    .read(ReadRequest.newBuilder()
                            .setPartition(TopicPartition.newBuilder().setTopic("compressed"))
                            .setStart(Start.newBuilder().setOffset(next))
                            .setBytesMax(bytesMax)
                            .build());
            if (response.getRecordsCount() == 0) {
                return records;
            }
            records += response.getRecordsCount();
            next = response.getNextOffset();
        }
    }

    private static int leaseAll() {
        var queues = QueueServiceGrpc.newBlockingStub(HOLDFAST.channel());
        int records = 0;
        while (true) {
            PollResponse response = queues.poll(PollRequest.newBuilder()
                    .setTopic("compressed")
                    .setGroup("workers")
                    .setMember("m")
                    .setRecordsMax(1000)
                    .setBytesMax(4 << 20)
                    .setCreateWith(QueueConfig.getDefaultInstance())
                    .build());
            if (response.getDeliveriesCount() == 0) {
                return records;
            }
            records += response.getDeliveriesCount();
            SettleRequest.Builder settle =
                    SettleRequest.newBuilder().setTopic("compressed").setGroup("workers");
            response.getDeliveriesList()
                    .forEach(delivery -> settle.addSettlements(Settlement.newBuilder()
                            .setLeaseToken(delivery.getLeaseToken())
                            .setOutcome(Outcome.OUTCOME_ACCEPT)));
            queues.settle(settle.build());
        }
    }

    /** What the reader fetches ahead does not grow when it is decoded. */
    private static int readSlowly() throws Exception {
        long before = usedHeap();
        try (Reader reader = client.newReader(ReaderSettings.of("compressed"))) {
            ReceivedRecord first = reader.poll(Duration.ofSeconds(20));
            assertThat(first).isNotNull();
            TimeUnit.SECONDS.sleep(1); // by now the node could have sent everything
            assertThat(usedHeap() - before).isLessThan(100L << 20);
            int records = 1;
            for (ReceivedRecord record : reader) {
                assertThat(record.value()).hasSize(900 << 10);
                records++;
            }
            return records;
        }
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    // ---- helpers

    private static ByteBuffer batch(Compression compression, List<RecordHeader> headers, byte[]... values) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression);
        for (byte[] value : values) {
            builder.add(new LogRecord(1, null, value, headers));
        }
        return builder.build();
    }

    private static PublishStreamResponse append(ByteBuffer batch) {
        CompletableFuture<PublishStreamResponse> answer = new CompletableFuture<>();
        StreamObserver<PublishStreamRequest> stream = LogServiceGrpc.newStub(HOLDFAST.channel())
                .publishStream(new StreamObserver<>() {
                    @Override
                    public void onNext(PublishStreamResponse response) {
                        answer.complete(response);
                    }

                    @Override
                    public void onError(Throwable t) {
                        answer.completeExceptionally(t);
                    }

                    @Override
                    public void onCompleted() {}
                });
        stream.onNext(PublishStreamRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic("limits"))
                .setBatch(ByteString.copyFrom(batch.duplicate()))
                .build());
        stream.onCompleted();
        return answer.orTimeout(20, TimeUnit.SECONDS).join();
    }
}
