package io.holdfast.client;

import static io.holdfast.client.ScriptedSubjects.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.grpc.stub.StreamObserver;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.PublishMessagesResponse;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamResponse;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.StoredRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No input is acknowledged before its results are stored. The node answers each batch when the test says so. */
@Timeout(120)
class ResultsFirstTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final ProducerRecord RESULT = ProducerRecord.of("t", null, new byte[1]);
    private static final QueueSettings QUEUE = QueueSettings.of("t", "g");

    private final ScriptedNode node = new ScriptedNode();
    private final HoldfastClient client = HoldfastClient.connect(node.address());
    private final Producer producer = client.newProducer();
    private final BlockingQueue<Batch> batches = new LinkedBlockingQueue<>();
    /** Such as {@code ACCEPT 0}. */
    private final BlockingQueue<String> settled = new LinkedBlockingQueue<>();

    private record Batch(long id, StreamObserver<PublishStreamResponse> to) {
        void store() {
            answer(PublishStreamResponse.newBuilder().setStored(BatchStored.getDefaultInstance()));
        }

        void refuse() {
            answer(PublishStreamResponse.newBuilder()
                    .setError(ScriptedNode.error(ErrorReason.PERMISSION_DENIED, WriteOutcome.NOT_APPLIED)));
        }

        private void answer(PublishStreamResponse.Builder answer) {
            to.onNext(answer.setCorrelationId(id).build());
        }
    }

    ResultsFirstTest() throws IOException {
        node.publish = (request, to) -> batches.add(new Batch(request.getCorrelationId(), to));
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    // ---- queue groups

    @Test
    void shouldTakeTheNextJobWhileAnAcceptWaitsForALingeringResult() throws Exception {
        lease(2, false, LONG);
        Producer lingering = client.newProducer(
                ProducerSettings.builder().linger(Duration.ofHours(1)).build());
        client.newQueueWorker(QUEUE, 1, job -> {
            if (job.offset() == 1) {
                throw new QueueWorker.RejectedException("passes the accept");
            }
            lingering.send(RESULT);
        });

        assertThat(next(settled)).isEqualTo("REJECT 1");
        next(batches).store();
        assertThat(next(settled)).isEqualTo("ACCEPT 0");
    }

    @Test
    void shouldRetryOnlyTheJobWhoseResultHasFailed() throws Exception {
        lease(3, false, LONG);
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch retried = new CountDownLatch(1);
        client.newQueueWorker(QUEUE.toBuilder().prefetch(3).build(), 2, job -> {
            if (job.offset() == 0) {
                running.await();
                producer.send(RESULT);
            } else {
                running.countDown();
                retried.await();
                producer.flush();
            }
        });

        next(batches).refuse();
        String first = next(settled);
        retried.countDown();

        assertThat(first).isEqualTo("RETRY 0");
        assertThat(List.of(next(settled), next(settled))).containsExactlyInAnyOrder("ACCEPT 1", "ACCEPT 2");
    }

    @Test
    void shouldAcceptNoRecordOfAKeyAfterOneWhoseResultHasFailed() throws Exception {
        lease(3, true, LONG);
        CountDownLatch handled = new CountDownLatch(3);
        client.newQueueWorker(QUEUE, 1, job -> {
            if (job.offset() == 0) {
                producer.send(RESULT);
            }
            handled.countDown();
        });
        handled.await();

        next(batches).refuse();

        assertThat(List.of(next(settled), next(settled), next(settled)))
                .containsExactly("RETRY 0", "RELEASE 1", "RELEASE 2");
    }

    @Test
    void shouldRetryEachRecordInHandUnlessTheProgramHasSeenTheFailure() throws Exception {
        lease(3, false, LONG);
        QueueConsumer consumer = client.newQueueConsumer(QUEUE);
        List<QueueDelivery> inHand = List.of(consumer.poll(LONG), consumer.poll(LONG));
        producer.send(RESULT);
        next(batches).refuse();
        for (QueueDelivery delivery : inHand) {
            assertThatThrownBy(delivery.accept()::join).hasMessageContaining("refused");
        }

        QueueDelivery later = consumer.poll(LONG);
        CompletableFuture<RecordPosition> seen = producer.send(RESULT);
        next(batches).refuse();
        assertThatThrownBy(seen::join).hasMessageContaining("refused");
        later.accept().join();

        assertThat(settled).containsExactly("RETRY 0", "RETRY 1", "ACCEPT 2");
    }

    @Test
    void shouldExtendTheLeaseOfAnAcceptThatWaits() throws Exception {
        lease(1, false, Duration.ofSeconds(4));
        QueueDelivery delivery = client.newQueueConsumer(QUEUE).poll(LONG);
        producer.send(RESULT);

        CompletableFuture<Void> accepted = delivery.accept();

        assertThat(next(settled)).isEqualTo("EXTEND 0");
        node.publish = (request, to) -> new Batch(request.getCorrelationId(), to).store();
        next(batches).store();
        assertThat(accepted).succeedsWithin(LONG);
    }

    @Test
    void shouldAcceptNothingBySingleCallsOrInATransactionAfterAFailedResult() throws Exception {
        lease(1, false, LONG);
        QueueDelivery delivery = client.newQueueConsumer(QUEUE).poll(LONG);
        QueueLeases leases = client.queueLeases("t", "g", "m");
        producer.send(RESULT);
        next(batches).refuse();

        assertRefused(() -> leases.accept(List.of(new RecordPlace(0, 0)), false), WriteOutcome.NOT_APPLIED);
        try (Transaction transaction = client.newTransactionalProducer("id").beginTransaction()) {
            assertRefused(() -> transaction.accept(delivery), WriteOutcome.NOT_APPLIED);
        }

        assertThat(node.settled).isEmpty();
    }

    // ---- consumer groups

    @Test
    void shouldReadRecordsAgainInsteadOfCommittingThem() throws Exception {
        GroupConsumer consumer = member(Duration.ZERO);
        ReceivedRecord first = consumer.poll(LONG).getFirst();
        producer.send(RESULT);
        assertThatThrownBy(() -> consumer.commit(Duration.ofMillis(50))).hasMessageContaining("not stored yet");
        next(batches).refuse();

        assertRefused(consumer::commit, WriteOutcome.NOT_APPLIED);
        assertRefused(() -> consumer.commit(first), WriteOutcome.NOT_APPLIED);
        assertThat(node.committed).isEmpty();

        assertThat(consumer.poll(LONG)).extracting(ReceivedRecord::offset).containsExactly(0L);
        producer.send(RESULT);
        next(batches).store();
        consumer.commit();
        assertThat(node.committed).hasSize(1);
    }

    @Test
    void shouldPollWhileARegularCommitWaitsAndThenThrowItsFailure() throws Exception {
        GroupConsumer consumer = member(Duration.ofNanos(1));
        assertThat(consumer.poll(LONG)).hasSize(1);
        producer.send(RESULT);
        assertThat(consumer.poll(Duration.ZERO)).isEmpty();

        next(batches).refuse();

        assertRefused(() -> consumer.poll(LONG), WriteOutcome.NOT_APPLIED);
        assertThat(node.committed).isEmpty();
        assertThat(consumer.poll(LONG)).extracting(ReceivedRecord::offset).containsExactly(0L);
        producer.send(RESULT);
        next(batches).store();
        while (node.committed.isEmpty()) {
            consumer.poll(Duration.ofMillis(50));
        }
    }

    @Test
    void shouldCommitNothingAtTheRevocationOfAPartitionAfterAFailedResult() throws Exception {
        GroupConsumer consumer = member(Duration.ofHours(1));
        assertThat(consumer.poll(LONG)).hasSize(1);
        producer.send(RESULT);
        consumer.poll(Duration.ZERO);
        next(batches).refuse();

        assertRefused(consumer::close, WriteOutcome.NOT_APPLIED);

        assertThat(node.committed).isEmpty();
        assertThat(node.left).hasSize(1);
    }

    // ---- responders

    @Test
    void shouldReplyOnlyIfTheResultsAreStored() throws Exception {
        client.subjects().serve("a.>", request -> {
            producer.send(RESULT);
            return new byte[1];
        });
        var requests = next(node.subjects.subscribed).to();

        requests.onNext(ScriptedSubjects.messages("", "refused").build());
        next(batches).refuse();
        requests.onNext(ScriptedSubjects.messages("", "stored").build());
        next(batches).store();

        var call = next(node.subjects.published);
        call.to()
                .onNext(PublishMessagesResponse.newBuilder()
                        .addResults(io.holdfast.v1.MessageResult.getDefaultInstance())
                        .build());
        call.to().onCompleted();
        assertThat(call.request().getRecordsList())
                .extracting(Record::getSubject)
                .containsExactly("re.stored");
    }

    // ---- flush and close

    @Test
    void shouldThrowEachUnseenFailureOnce() {
        node.publish = (request, to) -> new Batch(request.getCorrelationId(), to).refuse();
        producer.send(RESULT);
        assertRefused(producer::flush, WriteOutcome.UNKNOWN);
        producer.flush();

        producer.send(RESULT, (position, failure) -> {});
        producer.send(RESULT).exceptionally(failure -> null);
        assertThatThrownBy(producer.send(RESULT)::join).hasMessageContaining("refused");
        producer.flush();

        producer.send(RESULT);
        assertRefused(producer::close, WriteOutcome.UNKNOWN);
        client.newProducer().send(RESULT);
        assertRefused(client::close, WriteOutcome.UNKNOWN);
    }

    @Test
    void shouldAlsoTellTheSenderOfAFailureThatAnotherThreadHasFlushed() throws Exception {
        producer.send(RESULT);
        next(batches).refuse();

        assertThat(CompletableFuture.runAsync(producer::flush, task -> new Thread(task).start()))
                .failsWithin(LONG);

        assertRefused(producer::flush, WriteOutcome.UNKNOWN);
    }

    @Test
    void shouldWaitInAHandlerAndInACallback() throws Exception {
        node.publish = (request, to) -> new Batch(request.getCorrelationId(), to).refuse();
        BlockingQueue<String> thrown = new LinkedBlockingQueue<>();
        Runnable flushAndClose = () -> {
            Producer own = client.newProducer();
            own.send(RESULT);
            thrown.add(String.valueOf(catchThrowable(own::flush)));
            own.send(RESULT);
            thrown.add(String.valueOf(catchThrowable(own::close)));
        };
        lease(1, false, LONG);

        client.newQueueWorker(QUEUE, 1, job -> flushAndClose.run());
        assertThat(next(settled)).isEqualTo("ACCEPT 0");
        producer.send(RESULT, (position, failure) -> {
            flushAndClose.run();
            producer.send(RESULT);
            thrown.add(String.valueOf(catchThrowable(client::close)));
        });

        for (int i = 0; i < 5; i++) {
            assertThat(next(thrown)).contains("refused");
        }
    }

    private static void assertRefused(ThrowingCallable call, WriteOutcome outcome) {
        assertThatThrownBy(call).isInstanceOfSatisfying(HoldfastException.class, failure -> {
            assertThat(failure.reason()).isEqualTo(ErrorReason.PERMISSION_DENIED);
            assertThat(failure.outcome()).isEqualTo(outcome);
        });
    }

    /** Leases so many records of one key, once. */
    private void lease(int records, boolean isRun, Duration lease) {
        AtomicBoolean leased = new AtomicBoolean();
        node.receive = (request, to) -> {
            if (request.hasCredit() && leased.compareAndSet(false, true)) {
                PollResponse.Builder poll = PollResponse.newBuilder();
                for (int i = 0; i < records; i++) {
                    poll.addDeliveries(Delivery.newBuilder()
                            .setLeaseToken(ByteString.copyFromUtf8(Integer.toString(i)))
                            .setLease(Durations.fromMillis(lease.toMillis()))
                            .setFollows(isRun && i > 0)
                            .setRecord(StoredRecord.newBuilder()
                                    .setOffset(i)
                                    .setRecord(Record.newBuilder().setKey(ByteString.copyFromUtf8("key")))));
                }
                to.onNext(ReceiveResponse.newBuilder().setPoll(poll).build());
            }
            if (request.hasSettle()) {
                SettleResponse.Builder response = SettleResponse.newBuilder();
                request.getSettle().getSettlementsList().forEach(one -> {
                    settled.add(one.getOutcome().name().replace("OUTCOME_", "") + " "
                            + one.getLeaseToken().toStringUtf8());
                    response.addResults(SettleResult.getDefaultInstance());
                });
                to.onNext(ReceiveResponse.newBuilder().setSettled(response).build());
            }
        };
    }

    /** A member that owns a partition with one record. */
    private GroupConsumer member(Duration commitEvery) {
        node.heartbeat = (request, to) -> {
            to.onNext(node.assignment());
            to.onCompleted();
        };
        node.read = (request, to) -> {
            if (request.hasOpen()) {
                RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
                batch.add(new LogRecord(0, null, new byte[1], List.of()));
                to.onNext(ReadStreamResponse.newBuilder()
                        .setResponse(ReadResponse.newBuilder()
                                .setBatches(ByteString.copyFrom(batch.build()))
                                .addBatchAppendTimesMs(0)
                                .setNextOffset(1))
                        .build());
            }
        };
        return client.newGroupConsumer(
                GroupConsumerSettings.builder("g", "t").commitEvery(commitEvery).build());
    }
}
