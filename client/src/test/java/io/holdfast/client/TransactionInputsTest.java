package io.holdfast.client;

import static io.holdfast.client.TransactionTest.assertFails;
import static io.holdfast.client.WriteOutcome.NOT_APPLIED;
import static io.holdfast.client.WriteOutcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group consumer whose offsets transactions commit. Each poll returns one chunk, which is too large to be combined. */
class TransactionInputsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int CHUNKS = 5;
    private static final int CHUNK_RECORDS = 100;

    private volatile boolean assigned = true;
    private ScriptedNode node;
    private HoldfastClient client;
    private Producer producer;
    private GroupConsumer consumer;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedNode();
        node.heartbeat = (request, to) -> {
            to.onNext(
                    assigned
                            ? node.assignment()
                            : node.assignment().toBuilder().clearAssigned().build());
            to.onCompleted();
        };
        node.read = (request, to) -> {
            for (long i = request.getOpen().getStart().getOffset() / CHUNK_RECORDS;
                    request.hasOpen() && i < CHUNKS;
                    i++) {
                to.onNext(ReadStreamResponse.newBuilder().setResponse(chunk(i)).build());
            }
        };
        client = HoldfastClient.connect(node.address());
        producer = client.newTransactionalProducer("id");
        consumer = client.newGroupConsumer(GroupConsumerSettings.builder("g", "t")
                .commitEvery(Duration.ZERO)
                .build());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    /** A batch that ends with the chunk. The consumer skips the records before its position. */
    private static ReadResponse chunk(long number) {
        long end = (number + 1) * CHUNK_RECORDS;
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        for (long i = 0; i < end; i++) {
            batch.add(new LogRecord(0, null, new byte[1], List.of()));
        }
        return ReadResponse.newBuilder()
                .setBatches(ByteString.copyFrom(batch.build()))
                .addBatchAppendTimesMs(0)
                .setNextOffset(end)
                .build();
    }

    private void assertPolls(long chunk) {
        assertThat(consumer.poll(LONG))
                .extracting(ReceivedRecord::offset)
                .hasSize(CHUNK_RECORDS)
                .startsWith(chunk * CHUNK_RECORDS);
    }

    private Transaction withOffsets() {
        Transaction transaction = producer.beginTransaction();
        transaction.commitOffsets(consumer);
        return transaction;
    }

    @Test
    void shouldReadTheInputsOfAnAbortedTransactionAgain() {
        assertPolls(0);
        withOffsets().commit();
        try (Transaction transaction = producer.beginTransaction()) {
            assertPolls(1);
            assertPolls(2);
            transaction.commitOffsets(consumer);
        }

        assertPolls(1);
        producer.beginTransaction().abort(); // before it has the offsets
        assertPolls(1);
        consumer.close();

        assertThat(node.committed)
                .extracting(request -> request.getTransaction().getEpoch() + ": "
                        + request.getOffsets(0).getOffset())
                .containsExactly("1: 100", "2: 300");
    }

    @Test
    void shouldLetAnotherTransactionTakeTheSameRecords() {
        assertPolls(0);
        withOffsets().abort();

        withOffsets().commit();

        assertPolls(1);
        assertThat(consumer.committed(TopicPartition.of("t", 0))).isEqualTo(CHUNK_RECORDS);
    }

    @Test
    void shouldNotSkipTheInputsOfAFirstTransactionThatNeverGotTheOffsets() {
        assertPolls(0);
        producer.beginTransaction().abort();
        assertPolls(1);

        try (Transaction transaction = producer.beginTransaction()) {
            assertFails(() -> transaction.commitOffsets(consumer), ErrorReason.UNAVAILABLE, NOT_APPLIED);
        }

        assertPolls(0);
        assertThat(node.committed).isEmpty();
    }

    @Test
    void shouldNotSkipTheInputsOfAProducerThatWasReplaced() {
        producer.beginTransaction();
        assertPolls(0);
        producer.close();
        producer = client.newTransactionalProducer("id");

        try (Transaction transaction = producer.beginTransaction()) {
            assertPolls(1);
            assertFails(() -> transaction.commitOffsets(consumer), ErrorReason.UNAVAILABLE, NOT_APPLIED);
        }

        assertPolls(0);
        assertThat(node.committed).isEmpty();
        withOffsets().commit();
    }

    @Test
    void shouldNotSkipTheInputsOfAPollThatNoTransactionFollowed() {
        assertPolls(0);
        withOffsets().commit();
        assertPolls(1); // the application catches an exception of its own
        assertPolls(2);

        try (Transaction transaction = producer.beginTransaction()) {
            assertFails(() -> transaction.commitOffsets(consumer), ErrorReason.INVALID_REQUEST, NOT_APPLIED);
        }

        assertPolls(1);
        assertThat(node.committed).hasSize(1);
    }

    @Test
    void shouldPollOnlyWhenTheOutcomeIsKnown() {
        assertPolls(0);
        Transaction transaction = withOffsets();
        assertThatThrownBy(() -> consumer.poll(LONG)).isInstanceOf(IllegalStateException.class);
        node.coordinator.refuseNext(ErrorReason.INTERNAL, UNKNOWN);
        node.coordinator.refuseNext(ErrorReason.INTERNAL, UNKNOWN);
        node.coordinator.refuseNext(ErrorReason.TRANSACTION_EXPIRED, NOT_APPLIED);
        assertFails(transaction::commit, ErrorReason.INTERNAL, UNKNOWN);

        assertFails(() -> consumer.poll(LONG), ErrorReason.INTERNAL, UNKNOWN);
        assertPolls(0);

        assertFails(transaction::commit, ErrorReason.TRANSACTION_EXPIRED, NOT_APPLIED);
    }

    /** The next owner processes them, too. */
    @Test
    void shouldNotCommitAfterItHasLostUncommittedRecords() {
        assertPolls(0);
        assigned = false;
        while (!consumer.assignment().isEmpty()) {
            consumer.poll(Duration.ofMillis(10));
        }
        Transaction transaction = producer.beginTransaction();

        assertFails(() -> transaction.commitOffsets(consumer), ErrorReason.OWNERSHIP_LOST, NOT_APPLIED);
        assertFails(transaction::commit, ErrorReason.OWNERSHIP_LOST, NOT_APPLIED);

        assigned = true;
        assertPolls(0);
        withOffsets().commit();
    }

    @Test
    void shouldRefuseAConsumerThatCommitsByItself() {
        consumer = client.newGroupConsumer(GroupConsumerSettings.of("other", "t"));

        assertThatThrownBy(this::withOffsets)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("commitEvery");
    }
}
