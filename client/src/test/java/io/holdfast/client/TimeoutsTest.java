package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.holdfast.v1.BatchStored;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.PublishStreamResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A call with a timeout of its own ends while the node does not answer, and leaves its object usable. */
@Timeout(120)
class TimeoutsTest {
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ProducerSettings PATIENT =
            ProducerSettings.builder().deliveryTimeout(HOUR).memoryBytesMax(1).build();
    private static final ProducerRecord RECORD = ProducerRecord.of("t", null, new byte[1]);

    private ScriptedNode node;
    private HoldfastClient client;

    @BeforeEach
    void start() throws IOException {
        node = new ScriptedNode();
        client = HoldfastClient.connect(
                ClientSettings.builder(node.address()).requestTimeout(HOUR).build());
    }

    @AfterEach
    void stop() {
        client.close(Duration.ZERO);
        node.close();
    }

    @Test
    void shouldStoreARecordAfterASendAndAFlushHaveTimedOut() throws InterruptedException {
        BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
        node.publish = (request, to) -> answers.add(() -> to.onNext(PublishStreamResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setStored(BatchStored.getDefaultInstance())
                .build()));
        Producer producer = client.newProducer(PATIENT);
        CompletableFuture<RecordPosition> first = producer.send(RECORD);

        assertFails(() -> producer.send(RECORD, SHORT), ErrorReason.OVERLOADED);
        assertFails(() -> producer.flush(SHORT), ErrorReason.DEADLINE_EXPIRED);

        first.whenComplete((position, failure) -> answers.add(() -> {}));
        while (!first.isDone()) {
            answers.take().run();
        }
        assertThat(first).isCompleted();
    }

    @Test
    void shouldAbortATransactionWhoseRecordsAreLate() {
        Producer producer = client.newTransactionalProducer(TransactionSettings.of("id"), PATIENT);
        Transaction transaction = producer.beginTransaction();
        transaction.send(RECORD);

        assertFails(() -> transaction.commit(SHORT), ErrorReason.DEADLINE_EXPIRED);

        producer.beginTransaction().commit();
    }

    @Test
    void shouldTakeRecordsFromACallerThatNeverWaits() throws InterruptedException {
        Producer producer = client.newProducer(PATIENT);
        assertThat(producer.recordBytesMax("t")).isPositive();
        HoldfastException refusal;

        do {
            refusal = catchThrowableOfType(
                    HoldfastException.class,
                    () -> producer.send(RECORD, Duration.ZERO).exceptionally(closed -> null));
            assertThat(refusal == null || refusal.outcome() == WriteOutcome.NOT_APPLIED)
                    .isTrue();
            Thread.sleep(10);
        } while (refusal != null);
    }

    @Test
    void shouldTellTheClusterOfTheAbortOfALateTransaction() {
        Producer producer = client.newTransactionalProducer(
                TransactionSettings.of("id"),
                ProducerSettings.builder().deliveryTimeout(HOUR).build());
        int before;
        Duration timeout = Duration.ofMillis(250);

        do { // a slow machine needs more time
            Duration longer = timeout = timeout.multipliedBy(2);
            assertThat(longer).isLessThan(Duration.ofMinutes(1));
            Transaction transaction = producer.beginTransaction();
            transaction.send(RECORD);
            before = node.coordinator.calls.size();
            assertFails(() -> transaction.commit(longer), ErrorReason.DEADLINE_EXPIRED);
        } while (node.coordinator.calls.size() == before);

        assertThat(node.coordinator.calls.get(before)).startsWith("abort");
    }

    @Test
    void shouldEndAFlushOfMessages() {
        client.subjects().publish(Message.of("a", "b")).exceptionally(closed -> null);

        assertFails(() -> client.subjects().flush(SHORT), ErrorReason.DEADLINE_EXPIRED);
    }

    @Test
    void shouldFailTheRecordsOfAClientThatClosesAtOnce() {
        CompletableFuture<RecordPosition> result = client.newProducer(PATIENT).send(RECORD);

        assertThatThrownBy(() -> client.close(SHORT)).hasMessageContaining("closed");

        assertThatThrownBy(result::join).hasMessageContaining("closed");
    }

    @Test
    void shouldNotDenyTheRecordsOfAnInterruptedFlush() {
        Producer producer = client.newProducer(PATIENT);
        producer.send(RECORD, (position, failure) -> {});
        client.subjects().publish(Message.of("a", "b")).exceptionally(failure -> null);

        Thread.currentThread().interrupt();
        assertInDoubtByInterrupt(producer::flush);
        Thread.currentThread().interrupt();
        assertInDoubtByInterrupt(client.subjects()::flush);
    }

    @Test
    void shouldNotDenyACallThatIsInterruptedAfterItHasArrived() {
        Thread caller = Thread.currentThread();
        node.heartbeat = (request, to) -> caller.interrupt();
        try (Connections connections =
                new Connections(ClientSettings.builder(node.address()).build())) {
            UnaryCalls calls = new UnaryCalls(connections, HOUR);

            assertInDoubtByInterrupt(() -> calls.repeat(
                    ConsumerGroupServiceGrpc::newBlockingStub,
                    service -> service.heartbeat(HeartbeatRequest.getDefaultInstance())));
        }
    }

    private static void assertInDoubtByInterrupt(ThrowingCallable call) {
        HoldfastException failure = catchThrowableOfType(HoldfastException.class, call);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    }

    private static void assertFails(ThrowingCallable call, ErrorReason reason) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        HoldfastException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }
}
