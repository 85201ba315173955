package io.holdfast.client;

import static io.holdfast.client.TransactionTest.assertFails;
import static io.holdfast.client.WriteOutcome.NOT_APPLIED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One record of a queue group is leased, and a transaction accepts it. */
class TransactionAcceptsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final QueueSettings QUEUE = QueueSettings.of("t", "g");

    /** What the consumer has settled by itself. */
    private final BlockingQueue<Outcome> outside = new LinkedBlockingQueue<>();

    private ScriptedNode node;
    private HoldfastClient client;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedNode();
        node.publish = TransactionTest::store;
        AtomicBoolean leased = new AtomicBoolean();
        node.receive = (request, to) -> {
            if (request.hasCredit() && leased.compareAndSet(false, true)) {
                to.onNext(ReceiveResponse.newBuilder()
                        .setPoll(PollResponse.newBuilder()
                                .addDeliveries(Delivery.newBuilder()
                                        .setLeaseToken(ByteString.copyFromUtf8("lease"))
                                        .setLease(Durations.fromHours(1))
                                        .setRecord(StoredRecord.newBuilder().setRecord(Record.getDefaultInstance()))))
                        .build());
            }
            if (request.hasSettle()) {
                SettleResponse.Builder response = SettleResponse.newBuilder();
                request.getSettle().getSettlementsList().forEach(settlement -> {
                    outside.add(settlement.getOutcome());
                    response.addResults(SettleResult.getDefaultInstance());
                });
                to.onNext(ReceiveResponse.newBuilder().setSettled(response).build());
            }
        };
        client = HoldfastClient.connect(node.address());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private void refuseFirstSettlement(ErrorReason reason) {
        AtomicBoolean first = new AtomicBoolean(true);
        node.settleResult = () -> first.getAndSet(false)
                ? SettleResult.newBuilder()
                        .setError(ScriptedNode.error(reason, NOT_APPLIED))
                        .build()
                : SettleResult.getDefaultInstance();
    }

    private QueueWorker worker() {
        return client.newTransactionalWorker(
                QUEUE,
                TransactionSettings.of("id"),
                1,
                (record, results) -> results.send(ProducerRecord.of("t", null, record.value())));
    }

    @Test
    void shouldLeaveARecordToTheTransactionThatHasIt() {
        refuseFirstSettlement(ErrorReason.NOT_LEADER);
        QueueConsumer consumer = client.newQueueConsumer(QUEUE);
        QueueDelivery delivery = consumer.poll(LONG);
        Producer producer = client.newTransactionalProducer("id");

        try (Transaction transaction = producer.beginTransaction()) {
            transaction.accept(delivery);
        }
        try (Transaction transaction = producer.beginTransaction()) {
            assertFails(() -> transaction.accept(delivery), ErrorReason.LEASE_LOST, NOT_APPLIED);
        }
        consumer.close();

        assertThat(node.settled)
                .hasSizeGreaterThanOrEqualTo(2)
                .allMatch(request -> request.getTransaction().getEpoch() == 1);
        assertThat(outside).isEmpty();
    }

    @Test
    void shouldReleaseARecordThatTheAbortedTransactionDidNotGet() throws Exception {
        refuseFirstSettlement(ErrorReason.TRANSACTION_EXPIRED);
        QueueDelivery delivery = client.newQueueConsumer(QUEUE).poll(LONG);
        Transaction transaction = client.newTransactionalProducer("id").beginTransaction();

        assertFails(() -> transaction.accept(delivery), ErrorReason.TRANSACTION_EXPIRED, NOT_APPLIED);
        assertFails(transaction::commit, ErrorReason.TRANSACTION_EXPIRED, NOT_APPLIED);

        assertThat(outside.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Outcome.OUTCOME_RELEASE);
    }

    @Test
    void shouldAcceptTheRecordOfAWorkerWithItsResult() throws Exception {
        QueueWorker worker = worker();

        assertThat(node.settled
                        .poll(LONG.toSeconds(), TimeUnit.SECONDS)
                        .getTransaction()
                        .getId())
                .isEqualTo("id-0");
        worker.close();

        assertThat(node.coordinator.calls).containsExactly("open 0", "commit 1");
        assertThat(outside).isEmpty();
    }

    /** Otherwise the record would never become a dead letter. */
    @Test
    void shouldCountAFailureIfTheResultOfAWorkerIsRefused() throws Exception {
        node.publish = (request, to) -> TransactionTest.refuse(request, to, ErrorReason.RECORD_TOO_LARGE);
        QueueWorker worker = worker();

        assertThat(outside.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Outcome.OUTCOME_RETRY);
        worker.close();

        assertThat(node.coordinator.calls).containsExactly("open 0", "abort 1");
        assertThat(node.settled).isEmpty();
        assertThat(outside).isEmpty();
    }

    @Test
    void shouldStopAWorkerThatIsFenced() throws Exception {
        node.publish = (request, to) -> {
            node.coordinator.refuseNext(ErrorReason.PRODUCER_FENCED, NOT_APPLIED);
            TransactionTest.refuse(request, to, ErrorReason.PRODUCER_FENCED);
        };
        QueueWorker worker = worker();

        assertThat(outside.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Outcome.OUTCOME_RELEASE);
        worker.close();

        assertThat(worker.failure().reason()).isEqualTo(ErrorReason.PRODUCER_FENCED);
    }
}
