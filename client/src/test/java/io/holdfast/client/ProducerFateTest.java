package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.util.Durations;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a producer says of records that were refused, lost on the way, or sent to a topic that was deleted. */
class ProducerFateTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final BlockingQueue<PublishStreamRequest> published = new LinkedBlockingQueue<>();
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

    private static void refuse(
            PublishStreamRequest request,
            StreamObserver<PublishStreamResponse> to,
            ErrorReason reason,
            WriteOutcome outcome) {
        to.onNext(PublishStreamResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setError(ScriptedNode.error(reason, outcome))
                .build());
    }

    private static void store(PublishStreamRequest request, StreamObserver<PublishStreamResponse> to) {
        to.onNext(PublishStreamResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setStored(BatchStored.newBuilder().setRecordCount(1))
                .build());
    }

    @Test
    void shouldRefuseToPrepareARecordWithADeliveryTime() {
        Producer producer = client.newProducer();
        ProducerRecord record = ProducerRecord.of("t", null, new byte[1]);

        assertThatThrownBy(() -> producer.prepare("shop", record.withDeliverAt(Instant.EPOCH))
                        .join())
                .hasMessageContaining("no delivery time");
    }

    @Test
    void shouldFailAPrepareThatGetsNoScheduleId() {
        node.publish = ProducerFateTest::store;

        assertThatThrownBy(() -> client.newProducer()
                        .prepare("shop", ProducerRecord.of("t", null, null))
                        .join())
                .hasMessageContaining("begin again with a new message id");
    }

    @Test
    void shouldSendToANewTopicThatTheClientKnowsBeforeTheProducer() throws Exception {
        node.publish = ProducerFateTest::store;
        ClientTimer timer = new ClientTimer();
        Callbacks callbacks = new Callbacks(timer);
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        CompletableFuture<Void> sent = new CompletableFuture<>();
        try (Connections connections =
                        new Connections(ClientSettings.builder(node.address()).build());
                RoutingCache routes = new RoutingCache(connections, timer)) {
            routes.onChange(() -> {
                if (routes.topicId("t") == 2) {
                    sent.join();
                }
            });
            try (Producer producer = new Producer(
                    ProducerSettings.DEFAULT,
                    null,
                    connections,
                    routes,
                    timer,
                    callbacks,
                    new SendLedger(),
                    new UnaryCalls(connections, LONG),
                    new TopicCheck(connections))) {
                send(producer).join();
                routes.onChange(() -> {
                    if (routes.topicId("t") == 0) {
                        deleted.complete(null);
                    }
                });
                node.replaceTopic(0);
                assertThat(deleted).succeedsWithin(LONG);
                node.replaceTopic(2);

                assertThat(send(producer)).succeedsWithin(LONG);
            }
        } finally {
            sent.complete(null);
            callbacks.close();
            timer.shutdownNow();
        }
    }

    private static HoldfastException failureOf(CompletableFuture<?> sent) throws Exception {
        try {
            sent.get(LONG.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            return (HoldfastException) e.getCause();
        }
        throw new AssertionError("it was stored");
    }

    /** The first attempt may have been stored before its connection broke; the refusal is about the second. */
    @Test
    void shouldNotDenyARecordThatAnEarlierAttemptMayHaveStored() throws Exception {
        for (ErrorReason reason : List.of(ErrorReason.PRODUCER_FENCED, ErrorReason.INVALID_REQUEST)) {
            node.publish = (request, to) -> {
                published.add(request);
                if (published.size() == 1) {
                    to.onError(Status.UNAVAILABLE.asRuntimeException());
                } else {
                    refuse(request, to, reason, WriteOutcome.NOT_APPLIED);
                }
            };
            try (Producer producer = client.newProducer()) {
                HoldfastException failure = failureOf(send(producer));

                assertThat(failure.reason()).isEqualTo(reason);
                assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
            }
            published.clear();
        }
    }

    @Test
    void shouldNotDenyARecordOfWhichTheNodeDidNotKnowTheFate() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            boolean first = published.size() == 1;
            refuse(
                    request,
                    to,
                    first ? ErrorReason.UNAVAILABLE : ErrorReason.PRODUCER_FENCED,
                    first ? WriteOutcome.UNKNOWN : WriteOutcome.NOT_APPLIED);
        };
        try (Producer producer = client.newProducer()) {
            assertThat(failureOf(send(producer)).outcome()).isEqualTo(WriteOutcome.UNKNOWN);
        }
    }

    @Test
    void shouldSayThatNothingIsStoredIfEachAttemptWasRefused() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            ItemError.Builder refusal =
                    ScriptedNode.error(ErrorReason.TOPIC_FULL, WriteOutcome.NOT_APPLIED).toBuilder();
            if (published.size() == 2) {
                refusal.setRetryAfter(Durations.fromMinutes(1)); // no attempt is under way when the time is over
            }
            to.onNext(PublishStreamResponse.newBuilder()
                    .setCorrelationId(request.getCorrelationId())
                    .setError(refusal)
                    .build());
        };
        ProducerSettings brief = ProducerSettings.builder()
                .deliveryTimeout(Duration.ofSeconds(3))
                .build();
        try (Producer producer = client.newProducer(brief)) {
            HoldfastException failure = failureOf(send(producer));

            assertThat(failure.reason()).isEqualTo(ErrorReason.DEADLINE_EXPIRED);
            assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
            assertThat(published).hasSize(2);
        }
    }

    /** Its routes are a little older than the topic. */
    @Test
    void shouldSendToTheTopicThatHasTheNameNow() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            if (request.getPartition().getTopicId() == 2) {
                store(request, to);
            } else {
                refuse(request, to, ErrorReason.TOPIC_DELETED, WriteOutcome.NOT_APPLIED);
            }
        };
        try (Producer producer = client.newProducer()) {
            CompletableFuture<RecordPosition> sent = send(producer);
            assertThat(published.take().getPartition().getTopicId()).isEqualTo(1);
            node.replaceTopic(2);

            assertThat(sent).succeedsWithin(LONG);
            assertThat(send(producer)).succeedsWithin(LONG);
            assertThat(published).last().satisfies(request -> {
                assertThat(request.getPartition().getTopicId()).isEqualTo(2);
                assertThat(request.getSequence().getFirstSequence())
                        .as("its place in the order of the new topic")
                        .isEqualTo(1);
            });
        }
    }

    /** It would be there twice, once in either topic. */
    @Test
    void shouldNotSendToAnotherTopicWhatTheDeletedOneMayHaveStored() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            node.replaceTopic(2);
            to.onError(Status.UNAVAILABLE.asRuntimeException());
        };
        try (Producer producer = client.newProducer()) {
            HoldfastException failure = failureOf(send(producer));

            assertThat(failure.reason()).isEqualTo(ErrorReason.TOPIC_DELETED);
            assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
            assertThat(published) // it may be repeated until the routes arrive
                    .extracting(request -> request.getPartition().getTopicId())
                    .containsOnly(1L);
        }
    }

    /** Part of a batch of scheduled records was stored before the partition was split. */
    @Test
    void shouldNotPlaceAnewWhatMayBeStored() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            if (published.size() == 1) {
                node.moveKeys();
            }
            if (published.size() < 6) { // long enough to learn of the new keys
                refuse(request, to, ErrorReason.KEYS_MOVED, WriteOutcome.UNKNOWN);
            } else {
                store(request, to);
            }
        };
        try (Producer producer = client.newProducer()) {
            assertThat(producer.send(ProducerRecord.of("t", new byte[1], new byte[1])))
                    .succeedsWithin(LONG);
        }
        assertThat(published)
                .extracting(PublishStreamRequest::getSequence, PublishStreamRequest::getKeysVersion)
                .as("the partition recognizes what it has")
                .containsOnly(tuple(published.element().getSequence(), 0L));
    }

    /** A request that is late on a broken connection must not pass for another one with the same sequences. */
    @Test
    void shouldStartANewOrderWhenItPlacesRecordsAnew() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            if (published.size() == 1) {
                node.moveKeys();
            }
            if (request.getKeysVersion() == 0) {
                refuse(request, to, ErrorReason.KEYS_MOVED, WriteOutcome.NOT_APPLIED);
            } else {
                store(request, to);
            }
        };
        try (Producer producer = client.newProducer()) {
            assertThat(producer.send(ProducerRecord.of("t", new byte[1], new byte[1])))
                    .succeedsWithin(LONG);
        }
        assertThat(published).last().satisfies(request -> {
            assertThat(request.getSequence().getEpoch()).isEqualTo(1);
            assertThat(request.getSequence().getFirstSequence()).isZero();
        });
    }

    /** It may have stored the record before it forgot the producer, for example because its clock jumped. */
    @Test
    void shouldNotRepeatWhatAForgetfulPartitionMayHaveStored() throws Exception {
        node.publish = (request, to) -> {
            published.add(request);
            switch (published.size()) {
                case 2 -> refuse(request, to, ErrorReason.UNAVAILABLE, WriteOutcome.UNKNOWN);
                case 3 -> refuse(request, to, ErrorReason.UNKNOWN_PRODUCER, WriteOutcome.NOT_APPLIED);
                default -> store(request, to);
            }
        };
        try (Producer producer = client.newProducer()) {
            assertThat(send(producer)).succeedsWithin(LONG);
            HoldfastException failure = failureOf(send(producer));
            assertThat(failure.reason()).isEqualTo(ErrorReason.UNKNOWN_PRODUCER);
            assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
            assertThat(send(producer)).succeedsWithin(LONG);
        }
    }

    /** Closing breaks the connection, which is no second failure. */
    @Test
    void shouldFailARecordOnceWhenTheProducerIsClosed() throws Exception {
        for (boolean idempotent : List.of(true, false)) {
            node.publish = (request, to) -> published.add(request);
            List<WriteOutcome> outcomes = new CopyOnWriteArrayList<>();
            ProducerSettings settings =
                    ProducerSettings.builder().idempotent(idempotent).build();
            Producer producer = client.newProducer(settings);
            producer.send(
                    ProducerRecord.of("t", null, new byte[1]),
                    (position, failure) -> outcomes.add(failure == null ? null : failure.outcome()));
            assertThat(published.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isNotNull();
            producer.close(Duration.ZERO);
            client.close();

            assertThat(outcomes).containsExactly(WriteOutcome.UNKNOWN);
            client = HoldfastClient.connect(node.address());
        }
    }

    @Test
    void shouldFailWhatIsLeftWhenItsTopicIsDeleted() throws Exception {
        node.publish = (request, to) -> {
            refuse(request, to, ErrorReason.TOPIC_DELETED, WriteOutcome.NOT_APPLIED);
            node.replaceTopic(0);
        };
        try (Producer producer = client.newProducer()) {
            HoldfastException failure = failureOf(send(producer));

            assertThat(failure.reason()).isEqualTo(ErrorReason.TOPIC_DELETED);
            assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
        }
    }

    @Test
    void shouldSayWhichNodeIsNotWhereItSays() throws Exception {
        for (String nowhere : List.of("6f1c2a9be0d3.invalid:7400", "127.0.0.1:1")) {
            try (ScriptedNode misled = new ScriptedNode()) {
                misled.advertise(nowhere);
                try (HoldfastClient other = HoldfastClient.connect(misled.address());
                        Producer producer = other.newProducer()) {
                    HoldfastException failure = failureOf(send(producer));

                    assertThat(failure)
                            .hasMessageContaining("node.host of node 1")
                            .hasMessageContaining(nowhere);
                    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
                }
            }
        }
    }

    @Test
    void shouldFlushInACallbackWithoutWaitingForItself() {
        node.publish = ProducerFateTest::store;
        try (Producer producer = client.newProducer()) {
            CompletableFuture<Throwable> thrown = new CompletableFuture<>();
            producer.send(
                    ProducerRecord.of("t", null, new byte[1]),
                    (at, failure) -> thrown.complete(catchThrowable(producer::flush)));

            assertThat(thrown).succeedsWithin(LONG).isNull();
        }
    }

    /** The second answer is for the thread that waits for it. */
    @Test
    void shouldLetACallbackWaitForAnotherRecord() {
        node.publish = ProducerFateTest::store;
        try (Producer producer = client.newProducer()) {
            CompletableFuture<RecordPosition> second =
                    send(producer).thenApply(first -> send(producer).join());

            assertThat(second).succeedsWithin(LONG);
        }
    }
}
