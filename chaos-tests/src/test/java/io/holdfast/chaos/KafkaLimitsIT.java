package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Position;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.DescribeProducerRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LogServiceGrpc.LogServiceBlockingStub;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Clients that are silent for long, do not read, or send what no client sends. */
class KafkaLimitsIT extends KafkaCluster {
    private static final short METADATA_VERSION = 8;
    /** Of requests about offsets, and of Produce. */
    private static final short VERSION = 3;

    private static final short FETCH_VERSION = 4;
    private static final int UNREAD_BYTES_MAX = 256 << 20;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(1, List.of("producers.idle-expiry=1s", "raft.checkpoint-interval=1s"));
    }

    /** Partitions forget producers that are silent for a day; here, for a second. */
    @Test
    void shouldAcceptAProducerThatWasForgotten() throws Exception {
        client.topics().create("idle", 1, 1);
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("idle", "early-" + i)).get();
            }
            TestCluster.await("the producer to be forgotten", TestCluster.PATIENCE, () -> !isProducerKnown("idle"));
            assertThat(producer.send(new ProducerRecord<>("idle", "late")).get().offset())
                    .isEqualTo(5);
            assertThat(producer.send(new ProducerRecord<>("idle", "later"))
                            .get()
                            .offset())
                    .isEqualTo(6);
        }
        assertThat(client.topics().offsets("idle", Position.latest())).containsExactly(7L);
    }

    /** Whether the partition remembers who sent its first batch. */
    private static boolean isProducerKnown(String topic) {
        LogServiceBlockingStub node = LogServiceGrpc.newBlockingStub(cluster.channel(1));
        TopicPartition partition = TopicPartition.newBuilder().setTopic(topic).build();
        ByteBuffer first = node.read(ReadRequest.newBuilder()
                        .setPartition(partition)
                        .setStart(Start.newBuilder().setOffset(0))
                        .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                        .setBytesMax(1)
                        .build())
                .getBatches()
                .asReadOnlyByteBuffer();
        return node.describeProducer(DescribeProducerRequest.newBuilder()
                        .setPartition(partition)
                        .setProducerId(new RecordBatch(first).producerId())
                        .build())
                .getKnown();
    }

    /** A request for all topics, with its length. */
    private static ByteBuffer metadataRequest(int correlationId) {
        return KafkaSocket.request(
                new MetadataRequestData().setTopics(null), METADATA_VERSION, correlationId, "x".repeat(30_000));
    }

    /** The node stops reading from a client that does not read, and answers everything when it does. */
    @Test
    void shouldKeepLittleForAClientThatDoesNotRead() throws Exception {
        for (int i = 0; i < 20; i++) { // so that responses are not small
            client.topics().create("unread-" + i + "-".repeat(200), 10, 1);
        }
        int sent = 0;
        try (KafkaSocket connection = KafkaSocket.to(cluster, 1)) {
            SocketChannel socket = connection.channel();
            socket.configureBlocking(false);
            ByteBuffer request = metadataRequest(sent);
            long bytes = 0;
            long stalledSince = System.nanoTime();
            while (System.nanoTime() - stalledSince < 2_000_000_000L) {
                int written = socket.write(request);
                if (written > 0) {
                    stalledSince = System.nanoTime();
                    bytes += written;
                    assertThat(bytes).as("bytes that the node takes").isLessThan(UNREAD_BYTES_MAX);
                }
                if (!request.hasRemaining()) {
                    sent++;
                    request = metadataRequest(sent);
                }
            }
            assertThat(client.topics().list()).as("others are served").isNotEmpty();
            socket.configureBlocking(true);
            for (int i = 0; i < sent; i++) {
                assertThat(connection.receiveFrame().getInt()).isEqualTo(i);
            }
        }
        assertThat(sent).isPositive();
    }

    @Test
    void shouldFreeTheBuffersOfFetchesThatAreSentRefusedOrNeverRead() throws Exception {
        client.topics().create("buffers", 1, 1);
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (int i = 0; i < 6; i++) {
                producer.send(new ProducerRecord<>("buffers", "x".repeat(400_000)))
                        .get();
            }
        }
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            assertThat(fetched(socket, 0).records().sizeInBytes()).isGreaterThan(800_000);
            assertThat(fetched(socket, 6).records().sizeInBytes())
                    .as("after a wait")
                    .isZero();
            assertThat(fetched(socket, 7).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
            awaitNoBuffers(); // also the one of the read ahead, which nobody takes

            socket.send(FETCH_VERSION, Collections.nCopies(60, fetch(4)).toArray(FetchRequestData[]::new));
            TestCluster.await("a response that waits", TestCluster.PATIENCE, () -> bufferBytes() > 0);
        }
        awaitNoBuffers();
    }

    private static FetchRequestData fetch(long offset) {
        FetchPartition partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
        return new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(10)
                .setTopics(List.of(new FetchTopic().setTopic("buffers").setPartitions(List.of(partition))));
    }

    private static FetchResponseData.PartitionData fetched(KafkaSocket socket, long offset) throws IOException {
        socket.send(FETCH_VERSION, fetch(offset));
        return socket.receive(FETCH_VERSION, new FetchResponseData())
                .responses()
                .get(0)
                .partitions()
                .get(0);
    }

    private static double bufferBytes() {
        return cluster.metric(1, "holdfast_read_buffer_bytes");
    }

    private static void awaitNoBuffers() {
        TestCluster.await("free buffers", TestCluster.PATIENCE, () -> bufferBytes() == 0);
    }

    /** kafkajs does this to start at the beginning or the end of a topic again. */
    @Test
    void shouldForgetAnOffsetWhenANegativeOneIsCommitted() throws Exception {
        client.topics().create("again", 1, 1);
        var committed = new org.apache.kafka.common.TopicPartition("again", 0);
        try (Admin admin = Admin.create(settings(Map.of()))) {
            admin.alterConsumerGroupOffsets("readers", Map.of(committed, new OffsetAndMetadata(5)))
                    .all()
                    .get();
            assertThat(commit("readers", "again", -2)).isZero();
            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEmpty();
        }
    }

    /** Commits an offset as no member of the group, and returns the error code. */
    private static short commit(String group, String topic, long offset) throws IOException {
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, commitRequest(group, topic, offset));
            return commitError(socket);
        }
    }

    private static OffsetCommitRequestData commitRequest(String group, String topic, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)))));
    }

    private static short commitError(KafkaSocket socket) throws IOException {
        return socket.receive(VERSION, new OffsetCommitResponseData())
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode();
    }

    /** A consumer commits when it loses its partitions, and joins again without waiting for the result. */
    @Test
    void shouldCommitBeforeLaterRequestsOfTheConnectionChangeTheGroup() throws Exception {
        client.topics().create("revoked", 1, 1);
        try (Admin admin = Admin.create(settings(Map.of()));
                KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            var partition = new org.apache.kafka.common.TopicPartition("revoked", 0);
            admin.alterConsumerGroupOffsets("movers", Map.of(partition, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            JoinGroupRequestData join = new JoinGroupRequestData()
                    .setGroupId("movers")
                    .setProtocolType("consumer")
                    .setSessionTimeoutMs(60_000)
                    .setRebalanceTimeoutMs(60_000);
            join.protocols().add(new JoinGroupRequestProtocol().setName("range"));

            socket.send(VERSION, commitRequest("movers", "revoked", 2), commitRequest("movers", "revoked", 3), join);

            assertThat(commitError(socket)).isZero();
            assertThat(commitError(socket)).isZero();
            assertThat(socket.receive(VERSION, new JoinGroupResponseData()).errorCode())
                    .isZero();
        }
    }

    /** With acks=0, a producer closes its connection as soon as it has written the last request. */
    @Test
    void shouldStoreRecordsThatArrivedBeforeTheirConnectionClosed() throws Exception {
        client.topics().create("unconfirmed", 1, 1);
        ProduceRequestData produce = produceRequest("unconfirmed", batch()).setAcks((short) 0);
        for (int connection = 0; connection < 10; connection++) {
            try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
                socket.send(VERSION, Collections.nCopies(50, produce).toArray(ProduceRequestData[]::new));
            }
        }
        TestCluster.await(
                "all records",
                TestCluster.PATIENCE,
                () -> client.topics().offsets("unconfirmed", Position.latest()).equals(List.of(500L)));
    }

    @Test
    void shouldCloseTheConnectionIfItRefusesABatchThatWantsNoAnswer() throws Exception {
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, produceRequest("missing", batch()).setAcks((short) 0));

            assertThatThrownBy(socket::receiveFrame).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void shouldKeepRecordsForAShareGroupBeforeItsFirstFetch() throws Exception {
        client.topics()
                .create(
                        "awaited",
                        TopicConfig.builder().settled(SettledRetention.INTEREST).build());
        client.consumerGroups()
                .create("sharers", ConsumerGroupConfig.builder().build()); // gives the name a coordinator

        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(
                    (short) 1,
                    new ShareGroupHeartbeatRequestData()
                            .setGroupId("sharers")
                            .setMemberId("member")
                            .setSubscribedTopicNames(List.of("awaited")));
            socket.receiveFrame();
        }

        assertThat(client.queueGroups().list("awaited")).hasSize(1);
    }

    @Test
    void shouldForgetMembersOfShareGroupsWhoseTextsTakeMuchMemory() throws Exception {
        client.consumerGroups().create("wordy", ConsumerGroupConfig.builder().build()); // gives the name a coordinator
        ShareGroupHeartbeatRequestData request = new ShareGroupHeartbeatRequestData()
                .setGroupId("wordy")
                .setRackId("r".repeat(30_000))
                .setSubscribedTopicNames(List.of());

        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            for (int member = 0; member < 1_000; member++) {
                assertThat(errorOf(socket, request.setMemberId("m" + member))).isEqualTo(Errors.NONE);
            }

            request.setSubscribedTopicNames(null);
            assertThat(errorOf(socket, request)).isEqualTo(Errors.NONE);
            assertThat(errorOf(socket, request.setMemberId("m0"))).isEqualTo(Errors.NOT_COORDINATOR);
        }
    }

    private static Errors errorOf(KafkaSocket socket, ShareGroupHeartbeatRequestData request) throws IOException {
        socket.send((short) 1, request);
        ByteBuffer body = socket.receiveFrame().position(Integer.BYTES + 1); // after a header without tagged fields
        return Errors.forCode(new ShareGroupHeartbeatResponseData(new ByteBufferAccessor(body), (short) 1).errorCode());
    }

    private static ByteBuffer batch() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[] {1}))
                .buffer();
    }

    private static ProduceRequestData produceRequest(String topic, ByteBuffer batch) {
        ProduceRequestData produce = new ProduceRequestData().setAcks((short) -1);
        produce.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(
                                List.of(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch)))));
        return produce;
    }

    /** Producers repeat a batch after CORRUPT_MESSAGE, until they time out. */
    @Test
    void shouldAskForABatchAgainOnlyIfItWasDamagedOnTheWay() throws Exception {
        client.topics().create("checked", 1, 1);
        int recordLengthAt = RecordBatch.HEADER_BYTES;
        ByteBuffer damaged = batch().put(recordLengthAt, (byte) 100);
        assertThat(produceError("checked", damaged)).isEqualTo(Errors.CORRUPT_MESSAGE);

        RecordBatch.assign(damaged, RecordBatch.NO_PRODUCER, 0, 0); // computes the checksum
        assertThat(produceError("checked", damaged)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(client.topics().offsets("checked", Position.latest())).containsExactly(0L);
    }

    private static Errors produceError(String topic, ByteBuffer batch) throws IOException {
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, produceRequest(topic, batch));
            return produceError(socket);
        }
    }

    private static Errors produceError(KafkaSocket socket) throws IOException {
        return Errors.forCode(socket.receive(VERSION, new ProduceResponseData())
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode());
    }

    /** franz-go and sarama fill a request with all batches that wait, up to Kafka's limit. */
    @Test
    void shouldStoreSeveralLargeRequestsThatArriveAtOnce() throws Exception {
        int partitions = 8;
        client.topics().create("burst", partitions, 1);
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1_000_000]))
                .buffer();
        TopicProduceData topic = new TopicProduceData().setName("burst");
        for (int p = 0; p < partitions; p++) {
            topic.partitionData()
                    .add(new PartitionProduceData().setIndex(p).setRecords(MemoryRecords.readableRecords(batch)));
        }
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        request.topicData().add(topic);
        try (KafkaSocket first = KafkaSocket.to(cluster, 1);
                KafkaSocket second = KafkaSocket.to(cluster, 1)) {
            first.send(VERSION, request);
            second.send(VERSION, request);
            for (KafkaSocket socket : List.of(first, second)) {
                assertThat(socket.receive(VERSION, new ProduceResponseData())
                                .responses()
                                .iterator()
                                .next()
                                .partitionResponses())
                        .hasSize(partitions)
                        .allMatch(one -> one.errorCode() == 0);
            }
        }
        assertThat(client.topics().offsets("burst", Position.latest())).containsOnly(2L);
    }

    /** kafkajs goes on with its sequence, whatever the error says. */
    @Test
    void shouldResumeAnUnknownProducerButNotBehindARefusedBatch() throws Exception {
        client.topics().create("resumed", 1, 1);
        ByteBuffer damaged = idempotent(7).put(RecordBatch.HEADER_BYTES, (byte) 100);
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, produceRequest("resumed", damaged), produceRequest("resumed", idempotent(8)));
            assertThat(produceError(socket)).isEqualTo(Errors.CORRUPT_MESSAGE);
            assertThat(produceError(socket)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

            socket.send(VERSION, produceRequest("resumed", idempotent(7)), produceRequest("resumed", idempotent(8)));
            assertThat(produceError(socket)).isEqualTo(Errors.NONE);
            assertThat(produceError(socket)).isEqualTo(Errors.NONE);
        }
        assertThat(client.topics().offsets("resumed", Position.latest())).containsExactly(2L);
    }

    @Test
    void shouldAskForAllBatchesAgainThatFollowATemporaryRefusal() throws Exception {
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, produceRequest("late", idempotent(0)));
            assertThat(produceError(socket)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            client.topics().create("late", 1, 1);

            socket.send(VERSION, produceRequest("late", idempotent(1)));
            assertThat(produceError(socket)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

            socket.send(VERSION, produceRequest("late", idempotent(0)), produceRequest("late", idempotent(1)));
            assertThat(produceError(socket)).isEqualTo(Errors.NONE);
            assertThat(produceError(socket)).isEqualTo(Errors.NONE);
        }
    }

    private static ByteBuffer idempotent(int sequence) {
        ByteBuffer batch = batch();
        RecordBatch.assign(batch, 77, 0, sequence);
        return batch;
    }

    /** Kafka's limits count compressed bytes, and do not count headers. */
    @Test
    void shouldStoreASmallBatchOfManyLargeRecordsOnceAndInOrder() throws Exception {
        client.topics().create("packed", 1, 1);
        Header[] headers =
                Collections.nCopies(20, new RecordHeader("h", new byte[0])).toArray(Header[]::new);
        SimpleRecord[] records = new SimpleRecord[5000];
        Arrays.setAll(records, i -> new SimpleRecord(1, null, new byte[i == 9 ? 3_000_000 : i], headers));
        ByteBuffer batch = MemoryRecords.withIdempotentRecords(
                        Compression.zstd().build(), 78, (short) 0, 0, records)
                .buffer();
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, produceRequest("packed", batch), produceRequest("packed", batch));
            assertThat(produceError(socket)).isEqualTo(Errors.NONE);
            assertThat(produceError(socket)).isEqualTo(Errors.NONE);
        }
        List<Integer> sizes = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of("packed"))) {
            reader.forEach(record -> sizes.add(record.value().length));
        }
        assertThat(sizes)
                .isEqualTo(Arrays.stream(records)
                        .map(one -> one.value().remaining())
                        .toList());
    }

    @Test
    void shouldShowOneLeaderEpochUntilATopicIsCreatedAgain() throws Exception {
        client.topics().create("epochs", 1, 1);
        send("epochs", 3);
        var partition = new org.apache.kafka.common.TopicPartition("epochs", 0);
        try (Admin admin = Admin.create(settings(Map.of()));
                KafkaConsumer<String, String> consumer = consumer(Map.of("group.id", "epochs"))) {
            assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                            .partitionResult(partition)
                            .get()
                            .leaderEpoch())
                    .contains(0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, new OffsetAndMetadata(1, Optional.of(0), "")); // the consumer validates it
            assertThat(poll(consumer, 2)).containsExactly("value-1", "value-2");
            consumer.commitSync();
            assertThat(consumer.committed(Set.of(partition)).get(partition).leaderEpoch())
                    .contains(0);
        }
        assertThat(endOfFirstEpoch("epochs")).isEqualTo(3);

        client.topics().delete("epochs");
        client.topics().create("epochs", 1, 1);
        send("epochs", 2);
        assertThat(endOfFirstEpoch("epochs")).isZero();
    }

    private static long endOfFirstEpoch(String topic) throws IOException {
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(0))));
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, request);
            return socket.receive(VERSION, new OffsetForLeaderEpochResponseData())
                    .topics()
                    .find(topic)
                    .partitions()
                    .get(0)
                    .endOffset();
        }
    }

    /** Each lookup by time reads at least one batch. */
    @Test
    void shouldSearchAPartitionOnlyOnceForARequest() throws Exception {
        client.topics().create("searched", 1, 1);
        assertThat(produceError("searched", batch())).isEqualTo(Errors.NONE);
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName("searched")
                        .setPartitions(Collections.nCopies(3, new ListOffsetsPartition()))));
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(VERSION, request);
            assertThat(socket.receive(VERSION, new ListOffsetsResponseData())
                            .topics()
                            .get(0)
                            .partitions())
                    .extracting(one -> Errors.forCode(one.errorCode()))
                    .containsExactlyInAnyOrder(Errors.NONE, Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);
        }
    }

    /** The client then asks again, in the newest version that the response names. */
    @Test
    void shouldTellANewerClientWhichVersionsThereAre() throws Exception {
        byte[] version99 = {0, 0, 0, 11, 0, 18, 0, 99, 0, 0, 0, 1, 0, 0, 0};
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.channel().write(ByteBuffer.wrap(version99));
            ApiVersionsResponseData response = socket.receive((short) 0, new ApiVersionsResponseData());
            assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
            assertThat(response.apiKeys().find(response.apiKey())).isNotNull();
        }
    }

    /** Nothing is allocated for a length that no request has, and the connection ends. */
    @Test
    void shouldCloseTheConnectionOfWhoeverSendsNonsense() throws Exception {
        byte[][] nonsense = {
            {0x7f, -1, -1, -1, 0, 3}, // 2 GB
            {-1, -1, -1, -1, 0, 3},
            {0, 0, 0, 0},
            {0, 0, 0, 3, 0, 3, 0}, // a header that ends early
            {0, 0, 0, 10, 0, 3, 0, 8, 0, 0, 0, 1, 0x7f, -1}, // a client id that is longer than the request
            "GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII)
        };
        for (byte[] bytes : nonsense) {
            try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
                socket.channel().write(ByteBuffer.wrap(bytes));
                assertThat(socket.channel().socket().getInputStream().read()).isEqualTo(-1);
            }
        }
        assertThat(client.topics().list()).isNotNull();
    }
}
