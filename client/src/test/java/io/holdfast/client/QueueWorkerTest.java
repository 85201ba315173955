package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five records are leased at once; the handler fails with the first of them. */
class QueueWorkerTest {
    private static final int RECORDS = 5;

    private final BlockingQueue<Settlement> settled = new LinkedBlockingQueue<>();
    /** Whether the records are a run of one key. */
    private volatile boolean isRun;

    private ScriptedNode node;
    private HoldfastClient client;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedNode();
        client = HoldfastClient.connect(node.address());
        AtomicBoolean leased = new AtomicBoolean();
        node.receive = (request, to) -> {
            if (request.hasCredit() && leased.compareAndSet(false, true)) {
                PollResponse.Builder poll = PollResponse.newBuilder();
                for (int i = 0; i < RECORDS; i++) {
                    poll.addDeliveries(Delivery.newBuilder()
                            .setLeaseToken(ByteString.copyFromUtf8("lease of " + i))
                            .setLease(com.google.protobuf.Duration.newBuilder().setSeconds(30))
                            .setRecord(StoredRecord.newBuilder()
                                    .setOffset(i)
                                    .setRecord(Record.newBuilder().setKey(ByteString.copyFromUtf8("key"))))
                            .setFollows(isRun && i > 0));
                }
                to.onNext(ReceiveResponse.newBuilder().setPoll(poll).build());
            }
            if (request.hasSettle()) {
                SettleResponse.Builder response = SettleResponse.newBuilder();
                request.getSettle().getSettlementsList().forEach(settlement -> {
                    settled.add(settlement);
                    response.addResults(SettleResult.getDefaultInstance());
                });
                to.onNext(ReceiveResponse.newBuilder().setSettled(response).build());
            }
        };
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private Map<ByteString, Outcome> outcomes() throws InterruptedException {
        Map<ByteString, Outcome> outcomes = new HashMap<>();
        while (outcomes.size() < RECORDS) {
            Settlement one = settled.poll(30, TimeUnit.SECONDS);
            assertThat(one).as("settled after %s", outcomes).isNotNull();
            outcomes.put(one.getLeaseToken(), one.getOutcome());
        }
        return outcomes;
    }

    @Test
    void shouldRetryARecordWhateverItsHandlerThrowsAndGoOn() throws Exception {
        List<Throwable> all = List.of(
                new StackOverflowError(),
                new NoClassDefFoundError("a/Missing"),
                new InterruptedException("a timeout of the handler's own"),
                new IllegalStateException(),
                new HoldfastException(ErrorReason.UNAVAILABLE, WriteOutcome.UNKNOWN, "of another cluster"));
        try (QueueWorker worker = client.newQueueWorker(QueueSettings.of("t", "g"), 1, record -> {
            QueueWorkerTest.<RuntimeException>sneak(all.get((int) record.offset()));
        })) {
            assertThat(outcomes().values()).containsOnly(Outcome.OUTCOME_RETRY);
            assertThat(worker.failure()).isNull();
        }
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void sneak(Throwable thrown) throws E {
        throw (E) thrown;
    }

    @Test
    void shouldGoOnAfterAHandlerThatLeavesItsThreadInterrupted() throws Exception {
        try (QueueWorker worker = client.newQueueWorker(
                QueueSettings.of("t", "g"), 1, record -> Thread.currentThread().interrupt())) {
            assertThat(outcomes().values()).containsOnly(Outcome.OUTCOME_ACCEPT);
            assertThat(worker.failure()).isNull();
        }
    }

    @Test
    void shouldHandleARunInOrderAndReleaseTheRestAfterAFailure() throws Exception {
        isRun = true;
        List<Long> handled = new CopyOnWriteArrayList<>();
        client.newQueueWorker(QueueSettings.builder("t", "g").prefetch(100).build(), RECORDS, record -> {
            handled.add(record.offset());
            if (record.offset() == 2) {
                throw new IllegalStateException();
            }
        });

        assertThat(outcomes().values())
                .filteredOn(Outcome.OUTCOME_RELEASE::equals)
                .hasSize(2);
        assertThat(handled).containsExactly(0L, 1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReleaseWhatWaitsForASlowHandler(boolean ofOneKey) throws Exception {
        isRun = ofOneKey;
        CountDownLatch go = new CountDownLatch(1);
        client.newQueueWorker(QueueSettings.of("t", "g"), ofOneKey ? 2 : 1, record -> go.await());

        for (int i = 1; i < RECORDS; i++) {
            assertThat(settled.poll(30, TimeUnit.SECONDS))
                    .extracting(Settlement::getOutcome)
                    .isEqualTo(Outcome.OUTCOME_RELEASE);
        }
        go.countDown();
    }

    /** Others may have time for them. */
    @Test
    void shouldGiveBackWhatItHasFetchedAheadWhileAHandlerRunsForLong() throws Exception {
        CountDownLatch go = new CountDownLatch(1);
        QueueSettings settings = QueueSettings.builder("t", "g")
                .pollTimeout(Duration.ofMillis(300))
                .build();
        try (QueueWorker worker = client.newQueueWorker(settings, 1, record -> go.await())) {
            for (int i = 1; i < RECORDS; i++) {
                Settlement one = settled.poll(30, TimeUnit.SECONDS);
                assertThat(one).isNotNull();
                assertThat(one.getOutcome()).isEqualTo(Outcome.OUTCOME_RELEASE);
            }
            go.countDown();

            assertThat(settled.poll(30, TimeUnit.SECONDS))
                    .satisfies(one -> assertThat(one.getOutcome()).isEqualTo(Outcome.OUTCOME_ACCEPT));
            assertThat(worker.failure()).isNull();
        }
    }

    /** The group was deleted, say. */
    @Test
    void shouldSayWhyItHasStoppedAndGiveBackTheRest() throws Exception {
        try (QueueWorker worker = client.newQueueWorker(QueueSettings.of("t", "g"), 1, record -> {
            throw new IllegalStateException() {
                private static final long serialVersionUID = 1L;

                @Override
                public String getMessage() {
                    throw new OutOfMemoryError("even for the reason");
                }
            };
        })) {
            Map<ByteString, Outcome> outcomes = outcomes();
            assertThat(outcomes.remove(ByteString.copyFromUtf8("lease of 0"))).isEqualTo(Outcome.OUTCOME_RETRY);
            assertThat(outcomes.values()).containsOnly(Outcome.OUTCOME_RELEASE);
            assertThat(worker.failure()).hasMessageContaining("even for the reason");
            assertThatThrownBy(worker::join).isSameAs(worker.failure());
        }
    }

    @Test
    void shouldEndTheJoinWithoutAFailureWhenItsClientCloses() throws Exception {
        QueueWorker worker = client.newQueueWorker(QueueSettings.of("t", "g"), 2, record -> {});
        assertThat(outcomes().values()).containsOnly(Outcome.OUTCOME_ACCEPT);

        client.close();

        worker.join();
        assertThat(worker.isClosed()).isTrue();
    }
}
