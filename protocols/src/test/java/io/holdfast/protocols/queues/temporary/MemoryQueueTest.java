package io.holdfast.protocols.queues.temporary;

import static io.holdfast.protocols.queues.temporary.FakeNode.declaration;
import static io.holdfast.protocols.queues.temporary.FakeNode.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.TemporaryLimits;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What {@link TemporaryQueueSimulationTest} leaves out: turns, slow receivers, memory, threads, and the end of a queue. */
class MemoryQueueTest {
    private static final String LARGE = "x".repeat(100_000);
    private static final Map<String, String> OF_SUBSCRIBER =
            Map.of("holdfast-rules", "activemq-subscription", "x-dead-letter-exchange", "d");

    private final FakeNode node = new FakeNode(new TemporaryLimits(4 << 20, 6 << 20));
    private final ExecutorService threads = Executors.newFixedThreadPool(6);

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    static void add(QueueAccess queue, String... bodies) {
        for (String body : bodies) {
            queue.add(message(body), Duration.ZERO);
        }
    }

    static ErrorReason reason(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return call.handle((result, failure) -> Errors.refusal(failure)).join().reason();
    }

    /** Returns how many it has stored. */
    private static int fill(MemoryQueue queue) {
        int stored = 0;
        while (!queue.add(message(LARGE), Duration.ZERO).isCompletedExceptionally()) {
            stored++;
        }
        return stored;
    }

    @Test
    void shouldGiveMessagesToConsumersInTurn() {
        MemoryQueue queue = node.queue("work", Map.of());
        Receiver first = new Receiver(queue);
        Receiver second = new Receiver(queue, new Credit(1));
        Receiver third = new Receiver(queue, new Credit(10));

        add(queue, "a", "b", "c", "d", "e", "f");

        assertThat(first.bodies()).containsExactly("a", "d", "f");
        assertThat(second.bodies()).containsExactly("b");
        assertThat(third.bodies()).containsExactly("c", "e");
    }

    @Test
    void shouldKeepTheSingleActiveConsumerUntilItLeavesAndThenChooseByPriorityAndAge() {
        MemoryQueue queue = node.queue("work", Map.of("x-single-active-consumer", true));
        List<Receiver> receivers = IntStream.of(0, 1, 5, 5)
                .mapToObj(priority -> new Receiver(queue, new ConsumerOptions("test", false, priority, List.of())))
                .toList();

        add(queue, "a");
        receivers.get(0).cancel();
        add(queue, "b");

        assertThat(receivers)
                .extracting(Receiver::bodies)
                .containsExactly(List.of("a"), List.of(), List.of("b"), List.of());
    }

    @Test
    void shouldGiveAMessageThatCannotWaitToAnotherConsumerIfTheFirstHasNoCredit() {
        MemoryQueue queue = node.queue("work", Map.of("x-message-ttl", 0));
        Credit shared = new Credit(1);
        Receiver first = new Receiver(queue, shared);
        Receiver second = new Receiver(queue);
        shared.take(1, () -> {});

        add(queue, "a");

        assertThat(first.bodies()).isEmpty();
        assertThat(second.bodies()).containsExactly("a");
    }

    @Test
    void shouldKeepMessagesFromAReceiverWithoutRoomAndTakeThemBackUnseen() {
        MemoryQueue queue = node.queue("work", Map.of());
        Receiver slow = new Receiver(queue);
        slow.room = new CompletableFuture<>();

        IntStream.range(0, 1_000).forEach(i -> add(queue, Integer.toString(i)));

        assertThat(slow.bodies()).containsExactly("0");
        assertThat(queue.counts(false).join().getHeld()).isEqualTo(1 + TemporaryConsumer.WINDOW);

        assertThat(slow.cancel()).isCompleted();
        slow.room.complete(null);
        Receiver next = new Receiver(queue);

        assertThat(slow.bodies()).containsExactly("0");
        assertThat(next.bodies())
                .isEqualTo(IntStream.range(1, 1_000).mapToObj(Integer::toString).toList());
        assertThat(next.messages).allMatch(held -> held.deliveryCount() == 1);
    }

    @Test
    void shouldRefuseMessagesBeyondTheMemoryOfQueueAndNodeButKeepRoomForSmallQueues() {
        MemoryQueue first = node.queue("first", Map.of());
        MemoryQueue second = node.queue("second", Map.of());

        assertThat(fill(first)).isEqualTo(41);
        assertThat(fill(second)).isEqualTo(13);
        assertThat(node.queue("replies", Map.of()).add(message(LARGE), Duration.ZERO))
                .isCompletedWithValue(true);
        assertThat(node.metric("refused.memory")).isEqualTo(2);

        HeldMessage held = first.get().join().orElseThrow();
        first.purge();
        second.purge();
        assertThat(fill(first)).isEqualTo(40);
        held.settle(Verdict.ACCEPT);
        assertThat(fill(first)).isEqualTo(1);
    }

    @Test
    void shouldLetPublishersOfAFillingQueueWaitForItsConsumersButNotForLong() {
        MemoryQueue queue = node.queue("work", Map.of());
        Receiver receiver = new Receiver(queue, new Credit(2));
        IntStream.range(0, 20).forEach(i -> add(queue, LARGE));

        CompletableFuture<Boolean> slowed = queue.add(message(LARGE), Duration.ZERO);
        assertThat(slowed).isNotDone();
        receiver.messages.get(0).settle(Verdict.ACCEPT);
        assertThat(slowed).isCompletedWithValue(true);

        CompletableFuture<Boolean> stuck = queue.add(message(LARGE), Duration.ZERO);
        assertThat(stuck).isNotDone();
        node.clock.moveTo(MemoryQueue.PUBLISHER_WAIT_NANOS);
        assertThat(stuck).isCompletedWithValue(true);

        node.clock.moveTo(MemoryQueue.STUCK_NANOS);
        assertThat(queue.add(message(LARGE), Duration.ZERO)).isCompletedWithValue(true);
    }

    @Test
    void shouldRetryDeadLettersAfterTheEndOfTheirQueueUntilTheyAreStored() {
        DeclaredQueue row = node.declare(declaration("work", Map.of("x-dead-letter-exchange", "d", "x-max-length", 0)));
        node.isFailing = true;
        add(node.open(row), "old");
        node.clock.passMillis(60_000);
        add(node.open(row), "kept");
        node.isFailing = false;
        node.delete(row);

        node.clock.passMillis(8_000);

        assertThat(node.deadLetters).containsExactlyInAnyOrder("old MAXLEN", "kept MAXLEN");
        assertThat(node.metric("lost.dead.letters")).isZero();
        assertThat(node.metric("bytes")).isZero();
    }

    /** The queues of a node share the memory for dead letters on their way. */
    @Test
    void shouldSendFewLargeDeadLettersAtATime() {
        MemoryQueue queue = node.queue("work", Map.of("x-dead-letter-exchange", "d", "x-max-length", 0));
        node.stored = new CompletableFuture<>();

        add(queue, Collections.nCopies(30, LARGE).toArray(String[]::new));
        assertThat(node.deadLetters.size()).isEqualTo(21);
        node.stored.complete(Result.STORED);

        assertThat(node.deadLetters.size()).isEqualTo(30);
        assertThat(node.metric("bytes")).isZero();
    }

    @Test
    void shouldEvictNoMoreWhileTheDeadLettersOfASubscriberWait() {
        FakeNode roomy = new FakeNode(new TemporaryLimits(4 << 20, 64 << 20));
        DeclaredQueue row = roomy.declare(declaration("subscriber", OF_SUBSCRIBER));
        MemoryQueue queue = roomy.open(row);
        int backlog = makeStuck(roomy, queue);
        roomy.stored = new CompletableFuture<>();

        List<CompletableFuture<Boolean>> adds = IntStream.range(0, 70)
                .mapToObj(i -> queue.add(persistent(LARGE), Duration.ZERO))
                .toList();

        long large = queue.counts(false).join().getReady() - backlog;
        assertThat(large).isPositive();
        assertThat(roomy.deadLetters.size()).isEqualTo(21);
        assertThat(adds).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize((int) (70 - large - 21));
        assertThat(roomy.metric("bytes")).isGreaterThan((large + 21) * LARGE.length());
        roomy.stored.complete(Result.STORED);
        assertThat(queue.add(persistent(LARGE), Duration.ZERO)).isCompletedWithValue(true);
        roomy.delete(row);
        assertThat(roomy.metric("bytes")).isZero();
    }

    @Test
    void shouldHoldThePublishersOfPersistentMessagesWhileASubscriberMakesProgress() {
        MemoryQueue queue = node.queue("subscriber", OF_SUBSCRIBER);
        Receiver receiver = new Receiver(queue, new Credit(1));
        CompletableFuture<Boolean> last = IntStream.range(0, 34)
                .mapToObj(i -> queue.add(persistent(LARGE), Duration.ZERO))
                .toList()
                .get(33);

        for (int i = 0; i < 3; i++) {
            node.clock.passMillis(9_000);
            assertThat(last).isNotDone();
            receiver.messages.get(i).settle(Verdict.ACCEPT);
        }
        assertThat(last).isCompletedWithValue(true);

        CompletableFuture<Boolean> stuck = queue.add(persistent(LARGE), Duration.ZERO);
        assertThat(stuck).isNotDone();
        node.clock.passMillis(10_000);
        assertThat(stuck).isCompletedWithValue(true);
    }

    @Test
    void shouldLetPublishersGoOnBesideAStuckSubscriberWithALongBacklog() {
        MemoryQueue queue = node.queue("subscriber", OF_SUBSCRIBER);
        Receiver receiver = new Receiver(queue, new Credit(1));
        makeStuck(node, queue);
        assertThat(node.deadLetters).isEmpty();

        for (int i = 0; i < 20; i++) {
            assertThat(queue.add(persistent(LARGE), Duration.ZERO)).isCompletedWithValue(true);
        }
        assertThat(node.deadLetters).isNotEmpty();

        receiver.messages.get(0).settle(Verdict.ACCEPT);
        assertThat(queue.add(persistent(LARGE), Duration.ZERO)).isNotDone();
    }

    /** Adds small persistent messages until a publisher has waited in vain. Returns their number. */
    private static int makeStuck(FakeNode node, MemoryQueue queue) {
        BrokerMessage small = persistent("x".repeat(1_000));
        int added = 0;
        CompletableFuture<Boolean> waiting;
        do {
            waiting = queue.add(small, Duration.ZERO);
            added++;
        } while (waiting.isDone() || passedWithin(node, waiting, 9_000));
        node.clock.passMillis(1_000);
        assertThat(waiting).isCompletedWithValue(true);
        return added;
    }

    private static boolean passedWithin(FakeNode node, CompletableFuture<Boolean> wait, long millis) {
        node.clock.passMillis(millis);
        return wait.isDone();
    }

    @Test
    void shouldEvictOnlyTheMessagesThatAreNotPersistent() {
        MemoryQueue queue = node.queue("subscriber", OF_SUBSCRIBER);
        assertThat(queue.add(persistent("first"), Duration.ZERO)).isCompletedWithValue(true);

        add(queue, Collections.nCopies(50, LARGE).toArray(String[]::new));

        assertThat(queue.counts(false).join().getReady()).isLessThan(50);
        assertThat(queue.get().join().orElseThrow().message()).isEqualTo(persistent("first"));
    }

    @Test
    void shouldTakePersistentMessagesBeyondItsLimitUntilItsSubscriberIsStuck() {
        MemoryQueue queue = node.queue("subscriber", OF_SUBSCRIBER);
        List<CompletableFuture<Boolean>> adds = IntStream.range(0, 45)
                .mapToObj(i -> queue.add(persistent(LARGE), Duration.ZERO))
                .toList();

        node.clock.passMillis(10_000);

        assertThat(adds).allMatch(CompletableFuture::join);
        assertThat(queue.add(persistent(LARGE), Duration.ZERO)).isCompletedExceptionally();
        assertThat(node.deadLetters).isEmpty();
    }

    @Test
    void shouldDropTheEvictedMessagesThatHaveNoDeliveryMode() {
        MemoryQueue queue = node.queue("subscriber", OF_SUBSCRIBER);

        add(queue, Collections.nCopies(50, LARGE).toArray(String[]::new));

        assertThat(node.metric("refused.memory")).isEqualTo(9);
        assertThat(node.deadLetters).isEmpty();
    }

    @Test
    void shouldHoldThePublisherOfAMissedMessageForASecondAtMost() {
        QueueDeclaration queue = declaration("subscriber", OF_SUBSCRIBER).build();
        DeadLetterTarget target = new DeadLetterTarget(queue, QueueSettings.of(queue), node.context);
        node.isFailing = true;
        CompletableFuture<Void> lost = target.storeMissed(persistent("lost"));
        node.clock.passMillis(900);
        CompletableFuture<Void> kept = target.storeMissed(persistent("kept"));
        assertThat(lost).isNotDone();

        node.clock.passMillis(300);
        node.isFailing = false;
        node.clock.passMillis(100);

        assertThat(List.of(lost, kept)).allSatisfy(wait -> assertThat(wait).isCompletedWithValue(null));
        assertThat(node.deadLetters).containsExactly("kept MAXLEN");
        assertThat(node.metric("lost.dead.letters")).isOne();
    }

    private static BrokerMessage persistent(String body) {
        MessageProperties mode = MessageProperties.NONE.with(MessageProperty.DELIVERY_MODE, "2");
        return new BrokerMessage("", "key", mode, Map.of(), ByteString.copyFromUtf8(body));
    }

    @Test
    void shouldDeleteAnAutoDeleteQueueWithItsLastConsumer() {
        MemoryQueue queue =
                node.open(node.declare(declaration("events", Map.of()).setAutoDelete(true)));
        add(queue, "a");
        queue.get().join().orElseThrow().settle(Verdict.REQUEUE);
        Receiver first = new Receiver(queue);
        Receiver second = new Receiver(queue);

        assertThat(first.cancel()).isCompleted();
        assertThat(node.find("/", "events")).isNotNull();
        assertThat(second.cancel()).isCompleted();

        assertThat(node.find("/", "events")).isNull();
        assertThat(reason(queue.get())).isEqualTo(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND);
        assertThat(second.ends).isEmpty();
    }

    @Test
    void shouldKeepAnAbandonedQueueClosedUntilItsRowCanBeDeleted() {
        DeclaredQueue row = node.declare(declaration("events", Map.of()).setAutoDelete(true));
        node.isFailing = true;

        assertThat(new Receiver(node.open(row)).cancel()).isCompleted();
        assertThat(reason(node.open(row).get())).isEqualTo(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND);

        node.isFailing = false;
        node.delete(row);
        assertThat(node.metric("queues")).isZero();
    }

    @Test
    void shouldDeleteAQueueThatWasNotUsedForItsTime() {
        node.queue("never", Map.of("x-expires", 100));
        MemoryQueue queue = node.queue("used", Map.of("x-expires", 100));
        node.clock.passMillis(99);
        queue.get();
        node.clock.passMillis(99);
        assertThat(node.find("/", "never")).isNull();
        queue.counts(true);
        node.clock.passMillis(99);
        Receiver receiver = new Receiver(queue);
        node.clock.passMillis(1_000);
        receiver.cancel();
        node.clock.passMillis(99);
        add(queue, "is no use");
        queue.counts(false);
        assertThat(node.find("/", "used")).isNotNull();

        node.clock.passMillis(1);

        assertThat(node.find("/", "used")).isNull();
    }

    @Test
    void shouldPassEachMessageOnceAndInOrderWhileThreadsShareACredit() {
        int count = 5_000;
        FakeNode roomy = new FakeNode(FakeNode.ROOMY);
        Credit shared = new Credit(3);
        List<List<String>> received = new ArrayList<>();
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            MemoryQueue queue = roomy.queue("queue" + i, Map.of());
            List<String> bodies = Collections.synchronizedList(new ArrayList<>());
            CompletableFuture<Void> end = new CompletableFuture<>();
            received.add(bodies);
            ends.add(end);
            TemporaryConsumer.start(
                    queue, new ConsumerOptions("test", false, 0, List.of(shared)), new MessageReceiver() {
                        @Override
                        public CompletableFuture<?> receive(List<HeldMessage> messages) {
                            messages.forEach(held -> bodies.add(Receiver.body(held)));
                            messages.forEach(
                                    held -> CompletableFuture.runAsync(() -> held.settle(Verdict.ACCEPT), threads));
                            if (bodies.size() >= count) {
                                end.complete(null);
                                return end;
                            }
                            return CompletableFuture.runAsync(() -> {}, threads);
                        }

                        @Override
                        public void ended(Refusal cause) {
                            end.completeExceptionally(cause);
                        }
                    });
            threads.execute(() -> IntStream.range(0, count).forEach(n -> add(queue, Integer.toString(n))));
        }

        ends.forEach(CompletableFuture::join);

        assertThat(received)
                .containsOnly(
                        IntStream.range(0, count).mapToObj(Integer::toString).toList());
    }

    @Test
    void shouldCountAMessageOnceForAllItsQueues() {
        BrokerMessage message = message(LARGE);
        List<MemoryQueue> queues = IntStream.range(0, 200)
                .mapToObj(i -> node.queue("q" + i, Map.of()))
                .toList();

        queues.forEach(queue -> assertThat(queue.add(message, Duration.ZERO)).isCompletedWithValue(true));
        assertThat(node.metric("bytes")).isLessThan(2L * LARGE.length());

        queues.get(0).get();
        queues.forEach(MemoryQueue::purge);
        assertThat(node.metric("bytes")).isGreaterThan(LARGE.length());
        queues.get(0).close();
        assertThat(node.metric("bytes")).isZero();
    }

    @Test
    void shouldCountAnAcceptedMessageUntilItsConnectionHasSentIt() {
        MemoryQueue queue = node.queue("work", Map.of());
        Receiver stalled = new Receiver(queue);
        stalled.room = new CompletableFuture<>();
        add(queue, LARGE);

        stalled.messages.get(0).settle(Verdict.ACCEPT);
        queue.close();

        assertThat(node.metric("bytes")).isGreaterThan(LARGE.length());
        stalled.room.complete(null);
        assertThat(node.metric("bytes")).isZero();
    }

    @Test
    void shouldKeepRoomForAnotherUserAndForShortReplies() {
        IntStream.range(0, 100).forEach(i -> fill(node.queue("q" + i, Map.of())));
        assertThat(node.queue("replies", Map.of()).add(message("short"), Duration.ZERO))
                .isCompletedWithValue(true);

        node.declarer = "ann";

        assertThat(fill(node.queue("other", Map.of()))).isPositive();
    }
}
