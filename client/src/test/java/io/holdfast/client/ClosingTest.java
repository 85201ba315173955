package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Closing always ends and completes all futures: in any order, from any thread, repeatedly, and without an answer of a node. */
class ClosingTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final ProducerSettings BRIEF =
            ProducerSettings.builder().deliveryTimeout(Duration.ofSeconds(1)).build();

    private final BlockingQueue<Settlement> settled = new LinkedBlockingQueue<>();
    private ScriptedNode node;
    private HoldfastClient client;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedNode();
        client = HoldfastClient.connect(node.address());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private static CompletableFuture<RecordPosition> send(Producer producer) {
        return producer.send(ProducerRecord.of("t", null, new byte[1]));
    }

    private static void storeAll(
            io.holdfast.v1.PublishStreamRequest request, StreamObserver<PublishStreamResponse> to) {
        to.onNext(PublishStreamResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setStored(BatchStored.newBuilder().setRecordCount(1))
                .build());
    }

    /** Leases so many records at the first credit, and accepts all settlements. */
    private void lease(int records) {
        node.receive = (request, to) -> {
            if (request.getCredit().getRecords() > 0 && settled.isEmpty()) {
                PollResponse.Builder poll = PollResponse.newBuilder();
                for (int i = 0; i < records; i++) {
                    poll.addDeliveries(Delivery.newBuilder()
                            .setLeaseToken(ByteString.copyFromUtf8("lease of " + i))
                            .setLease(com.google.protobuf.Duration.newBuilder().setSeconds(30))
                            .setRecord(StoredRecord.newBuilder().setOffset(i).setRecord(Record.getDefaultInstance())));
                }
                to.onNext(ReceiveResponse.newBuilder().setPoll(poll).build());
            }
            accept(request, to);
        };
    }

    private void accept(ReceiveRequest request, StreamObserver<ReceiveResponse> to) {
        if (request.hasSettle()) {
            SettleResponse.Builder response = SettleResponse.newBuilder();
            request.getSettle().getSettlementsList().forEach(settlement -> {
                settled.add(settlement);
                response.addResults(SettleResult.getDefaultInstance());
            });
            to.onNext(ReceiveResponse.newBuilder().setSettled(response).build());
        }
    }

    @Test
    void shouldCompleteWhatWasSentWhenTheClientIsClosedFirst() {
        Producer producer = client.newProducer(BRIEF);
        CompletableFuture<RecordPosition> sent = send(producer);

        assertThatThrownBy(client::close).isInstanceOf(HoldfastException.class);
        producer.close();

        assertThat(sent).isCompletedExceptionally();
        assertThatThrownBy(() -> send(producer)).isInstanceOf(HoldfastException.class);
        assertThatThrownBy(client::newProducer).hasMessageContaining("closed");
    }

    @Test
    void shouldStoreWhatIsLeftWhenTheClientIsClosedFirst() {
        Producer producer = client.newProducer(
                ProducerSettings.builder().linger(Duration.ofHours(1)).build());
        CompletableFuture<RecordPosition> sent = send(producer);
        node.publish = ClosingTest::storeAll;

        client.close();

        assertThat(sent).isCompletedWithValueMatching(at -> at.topic().equals("t"));
    }

    @Test
    void shouldSayThatARecordMayBeStoredWhenItsProducerIsClosed() {
        CountDownLatch arrived = new CountDownLatch(1);
        node.publish = (request, to) -> arrived.countDown();
        Producer producer = client.newProducer();
        CompletableFuture<RecordPosition> sent = send(producer);

        assertThat(await(arrived)).isTrue();
        assertThatThrownBy(() -> producer.close(Duration.ZERO)).hasMessageContaining("closed");

        assertThatThrownBy(sent::join)
                .cause()
                .isInstanceOfSatisfying(
                        HoldfastException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN));
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(LONG.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldCloseFromSeveralThreads() {
        Producer producer = client.newProducer(BRIEF);
        CompletableFuture<RecordPosition> sent = send(producer);
        sent.exceptionally(failure -> null);
        List<CompletableFuture<Void>> closed = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            closed.add(CompletableFuture.runAsync(producer::close, ClosingTest::thread));
            closed.add(CompletableFuture.runAsync(client::close, ClosingTest::thread));
        }

        assertThat(closed).allSatisfy(one -> assertThat(one).succeedsWithin(LONG));
        assertThat(sent).isCompletedExceptionally();
    }

    private static void thread(Runnable task) {
        Thread thread = new Thread(task, "closer");
        thread.setDaemon(true);
        thread.start();
    }

    @Test
    void shouldCloseFromACallback() {
        node.publish = ClosingTest::storeAll;
        Producer producer = client.newProducer();

        assertThat(send(producer).thenRun(producer::close)).succeedsWithin(LONG);
        assertThat(send(client.newProducer()).thenRun(client::close)).succeedsWithin(LONG);
        client.close(); // waits for what the callback began
    }

    /** A callback that never returns does not delay other callbacks. */
    @Test
    void shouldCloseWhileACallbackHangs() {
        node.publish = ClosingTest::storeAll;
        CountDownLatch never = new CountDownLatch(1);
        CountDownLatch hangs = new CountDownLatch(1);
        Producer producer = client.newProducer(BRIEF);
        send(producer).thenRun(() -> {
            hangs.countDown();
            await(never);
        });
        assertThat(await(hangs)).isTrue();
        CompletableFuture<RecordPosition> next = send(producer);

        producer.close();

        assertThat(next).isCompleted();
        never.countDown();
    }

    @Test
    void shouldGiveBackWhatAWorkerHasWhenTheClientIsClosedFirst() throws Exception {
        lease(5);
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        QueueWorker worker = client.newQueueWorker(QueueSettings.of("t", "g"), 1, record -> {
            begun.countDown();
            go.await();
        });
        assertThat(await(begun)).isTrue();
        CompletableFuture<Void> closed = CompletableFuture.runAsync(client::close, ClosingTest::thread);
        go.countDown();

        assertThat(closed).succeedsWithin(LONG);
        worker.close();

        assertThat(settled).hasSize(5);
        assertThat(settled)
                .filteredOn(one -> one.getOutcome() == Outcome.OUTCOME_ACCEPT)
                .hasSizeBetween(1, 5);
        assertThat(settled).extracting(Settlement::getOutcome).doesNotContain(Outcome.OUTCOME_RETRY);
    }

    @Test
    void shouldCloseAWorkerFromItsHandler() {
        lease(1);
        CompletableFuture<QueueWorker> made = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        made.complete(client.newQueueWorker(QueueSettings.of("t", "g"), 1, record -> {
            made.join().close();
            client.close();
            closed.complete(null);
        }));

        assertThat(closed).succeedsWithin(LONG);
        client.close();

        assertThat(settled).extracting(Settlement::getOutcome).containsExactly(Outcome.OUTCOME_ACCEPT);
    }

    @Test
    void shouldEndAReaderThatWaits() {
        Reader reader =
                client.newReader(ReaderSettings.builder("t").follow(true).build());
        CompletableFuture<Void> read = CompletableFuture.runAsync(
                () -> {
                    for (ReceivedRecord record : reader) {
                        throw new AssertionError("nothing is there: " + record);
                    }
                },
                ClosingTest::thread);

        client.close();

        assertThat(read).succeedsWithin(LONG);
        reader.close();
    }

    @Test
    void shouldCloseConsumersWithoutAnAnswer() {
        GroupConsumer stream = client.newGroupConsumer(GroupConsumerSettings.of("s", "t"));
        QueueConsumer queue = client.newQueueConsumer(QueueSettings.of("t", "g"));
        node.close();

        client.close();
        stream.close();
        queue.close();

        assertThatThrownBy(() -> stream.poll(Duration.ofSeconds(1))).isInstanceOf(HoldfastException.class);
    }

    @Test
    void shouldRefuseCallsOfAClosedClient() {
        QueueLeases leases = client.queueLeases("t", "g", "m");
        client.close();

        for (int i = 0; i < 200; i++) { // while its threads end, and afterwards
            assertThatThrownBy(() -> leases.poll(1, Duration.ZERO, null))
                    .isInstanceOf(HoldfastException.class)
                    .hasMessageContaining("closed");
        }
        assertThatThrownBy(() -> client.topics().list()).hasMessageContaining("closed");
        assertThatThrownBy(() -> client.newReader(ReaderSettings.of("t"))).hasMessageContaining("closed");
    }
}
