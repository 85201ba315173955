package io.holdfast.client;

import static io.holdfast.client.WriteOutcome.APPLIED;
import static io.holdfast.client.WriteOutcome.NOT_APPLIED;
import static io.holdfast.client.WriteOutcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.StreamObserver;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a transactional producer sends, and what it says of a transaction's fate. */
class TransactionTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final ProducerRecord RECORD = ProducerRecord.of("t", null, new byte[1]);

    private final BlockingQueue<PublishStreamRequest> published = new LinkedBlockingQueue<>();
    private ScriptedNode node;
    private HoldfastClient client;
    private Producer producer;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedNode();
        node.publish = (request, to) -> {
            published.add(request);
            store(request, to);
        };
        client = HoldfastClient.connect(node.address());
        producer = client.newTransactionalProducer("id");
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    static void store(PublishStreamRequest request, StreamObserver<PublishStreamResponse> to) {
        to.onNext(PublishStreamResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setStored(BatchStored.getDefaultInstance())
                .build());
    }

    static void refuse(PublishStreamRequest request, StreamObserver<PublishStreamResponse> to, ErrorReason reason) {
        to.onNext(PublishStreamResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setError(ScriptedNode.error(reason, NOT_APPLIED))
                .build());
    }

    static void assertFails(ThrowingCallable call, ErrorReason reason, WriteOutcome outcome) {
        assertThatThrownBy(call).isInstanceOfSatisfying(HoldfastException.class, failure -> {
            assertThat(failure.reason()).isEqualTo(reason);
            assertThat(failure.outcome()).isEqualTo(outcome);
        });
    }

    private Transaction withRecord() {
        Transaction transaction = producer.beginTransaction();
        transaction.send(RECORD);
        return transaction;
    }

    /** Producer id, epoch and sequence of each batch, without repetitions. */
    private List<String> orders() {
        assertThat(published).allSatisfy(request -> {
            assertThat(request.getTransaction().getProducerId())
                    .isEqualTo(request.getSequence().getProducerId());
            assertThat(request.getTransaction().getEpoch())
                    .isEqualTo(request.getSequence().getEpoch());
        });
        return published.stream()
                .map(PublishStreamRequest::getSequence)
                .map(one -> one.getProducerId() + "/" + one.getEpoch() + "/" + one.getFirstSequence())
                .distinct()
                .toList();
    }

    @Test
    void shouldStartTheSequencesOfEachTransactionAtZero() {
        for (int i = 0; i < 2; i++) {
            try (Transaction transaction = producer.beginTransaction()) {
                producer.send(RECORD).join();
                producer.send(RECORD);
                transaction.commit();
            }
        }

        assertThat(orders()).containsExactly("100/1/0", "100/1/1", "100/2/0", "100/2/1");
        assertThat(node.coordinator.calls).containsExactly("open 0", "commit 1", "commit 2");
    }

    @Test
    void shouldNotLingerAtTheCommit() {
        producer = client.newTransactionalProducer(
                TransactionSettings.of("id"),
                ProducerSettings.builder().linger(Duration.ofHours(1)).build());
        Transaction transaction = producer.beginTransaction();
        CompletableFuture<RecordPosition> sent = transaction.send(RECORD);

        transaction.commit();

        assertThat(sent).succeedsWithin(LONG);
    }

    @Test
    void shouldMakeNoCallForAnEmptyTransaction() {
        producer.beginTransaction().commit();
        producer.beginTransaction().abort();

        assertThat(node.coordinator.calls).containsExactly("open 0");
    }

    @Test
    void shouldSendOnlyInTheOpenTransaction() {
        assertFails(() -> producer.send(RECORD), ErrorReason.TRANSACTION_NOT_OPEN, NOT_APPLIED);
        Transaction first = withRecord();
        assertThatThrownBy(producer::beginTransaction).isInstanceOf(IllegalStateException.class);
        first.commit();
        assertFails(() -> producer.send(RECORD), ErrorReason.TRANSACTION_NOT_OPEN, NOT_APPLIED);
        Transaction second = withRecord();

        assertFails(() -> first.send(RECORD), ErrorReason.TRANSACTION_NOT_OPEN, NOT_APPLIED);
        assertFails(first::abort, ErrorReason.TRANSACTION_NOT_OPEN, APPLIED);

        second.commit();
        assertThat(orders()).containsExactly("100/1/0", "100/2/0");
    }

    @Test
    void shouldNotSendTheBatchesOfAnAbortedTransactionInTheNextOne() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            if (request.getTransaction().getEpoch() == 2) {
                refuse(published.element(), to, ErrorReason.PRODUCER_FENCED); // the late answer
                store(request, to);
            }
        };
        CompletableFuture<RecordPosition> unanswered;
        try (Transaction transaction = producer.beginTransaction()) {
            unanswered = transaction.send(RECORD);
            published.add(published.poll(LONG.toSeconds(), TimeUnit.SECONDS));
        }

        withRecord().commit();

        assertThat(unanswered).failsWithin(LONG).withThrowableThat().withMessageContaining("aborted");
        assertThat(orders()).containsExactly("100/1/0", "100/2/0");
        assertThat(node.coordinator.calls).containsExactly("open 0", "abort 1", "commit 2");
    }

    @Test
    void shouldAbortInsteadOfCommittingIfARecordHasFailed() {
        node.publish = (request, to) -> refuse(request, to, ErrorReason.PERMISSION_DENIED);
        assertFails(withRecord()::commit, ErrorReason.PERMISSION_DENIED, NOT_APPLIED);

        node.publish = TransactionTest::store;
        Transaction thrown = withRecord();
        assertFails(
                () -> thrown.send(ProducerRecord.of("t", 5, null, null)), ErrorReason.PARTITION_NOT_FOUND, NOT_APPLIED);
        assertFails(thrown::commit, ErrorReason.PARTITION_NOT_FOUND, NOT_APPLIED);

        withRecord().commit();
        assertThat(node.coordinator.calls).containsExactly("open 0", "abort 1", "abort 2", "commit 3");
    }

    @Test
    void shouldKeepItsEpochWhenKeysMove() {
        node.publish = (request, to) -> {
            published.add(request);
            if (request.getSequence().getFirstSequence() == 1 && request.getKeysVersion() == 0) {
                node.moveKeys();
                refuse(request, to, ErrorReason.KEYS_MOVED);
            } else {
                store(request, to);
            }
        };
        Transaction transaction = producer.beginTransaction();
        transaction.send(RECORD).join();
        transaction.send(ProducerRecord.of("t", new byte[1], new byte[1]));

        transaction.commit();

        assertThat(orders()).containsExactly("100/1/0", "100/1/1");
        assertThat(published).allMatch(PublishStreamRequest::hasKeysVersion);
    }

    @Test
    void shouldTakeTheCoordinatorsWordAfterAnUnansweredCommit() {
        node.coordinator.refuseNext(ErrorReason.UNAVAILABLE, UNKNOWN);
        node.coordinator.refuseNext(ErrorReason.TRANSACTION_EXPIRED, NOT_APPLIED);
        assertFails(withRecord()::commit, ErrorReason.TRANSACTION_EXPIRED, NOT_APPLIED);

        Transaction next = withRecord();
        node.coordinator.refuseNext(ErrorReason.UNAVAILABLE, UNKNOWN);
        node.coordinator.refuseNext(ErrorReason.PRODUCER_FENCED, APPLIED);
        next.commit();

        assertFails(producer::beginTransaction, ErrorReason.PRODUCER_FENCED, NOT_APPLIED);
        assertThat(node.coordinator.calls)
                .containsExactly("open 0", "commit 1", "commit 1", "abort 1", "commit 2", "commit 2");
    }

    @Test
    void shouldNeverAbortACommitWhoseOutcomeIsUnknown() {
        Transaction transaction = withRecord();
        node.coordinator.refuseNext(ErrorReason.INTERNAL, UNKNOWN);
        node.coordinator.refuseNext(ErrorReason.PERMISSION_DENIED, NOT_APPLIED);
        assertFails(transaction::commit, ErrorReason.INTERNAL, UNKNOWN);

        assertFails(transaction::abort, ErrorReason.TRANSACTION_NOT_OPEN, UNKNOWN);
        transaction.close();
        assertFails(producer::beginTransaction, ErrorReason.PERMISSION_DENIED, UNKNOWN);
        withRecord().commit();
        transaction.commit();

        assertThat(node.coordinator.calls).containsExactly("open 0", "commit 1", "commit 1", "commit 1", "commit 2");
    }

    @Test
    void shouldRepeatAFailedAbortBeforeTheNextTransaction() {
        Transaction transaction = withRecord();
        node.coordinator.refuseNext(ErrorReason.INTERNAL, UNKNOWN);
        assertFails(transaction::abort, ErrorReason.INTERNAL, NOT_APPLIED);

        withRecord().commit();

        assertThat(node.coordinator.calls).containsExactly("open 0", "abort 1", "abort 1", "commit 2");
    }

    @Test
    void shouldOpenAnIdAgainThatWasRemoved() {
        node.coordinator.refuseNext(ErrorReason.TRANSACTION_NOT_FOUND, NOT_APPLIED);
        assertFails(withRecord()::commit, ErrorReason.TRANSACTION_NOT_FOUND, NOT_APPLIED);

        withRecord().commit();

        assertThat(node.coordinator.calls).containsExactly("open 0", "commit 1", "open 1", "commit 2");
        assertThat(orders()).containsExactly("100/1/0", "200/2/0");
    }

    @Test
    void shouldAbortWhenTheProducerCloses() {
        Transaction transaction = withRecord();

        producer.close();

        assertFails(transaction::commit, ErrorReason.TRANSACTION_NOT_OPEN, NOT_APPLIED);
        assertThat(node.coordinator.calls).containsExactly("open 0", "abort 1");
    }
}
