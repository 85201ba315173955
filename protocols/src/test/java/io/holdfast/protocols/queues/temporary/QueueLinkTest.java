package io.holdfast.protocols.queues.temporary;

import static io.holdfast.protocols.queues.temporary.FakeNode.declaration;
import static io.holdfast.protocols.queues.temporary.FakeNode.message;
import static io.holdfast.protocols.queues.temporary.MemoryQueueTest.add;
import static io.holdfast.protocols.queues.temporary.MemoryQueueTest.reason;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.node.message.UnsentMessages;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that uses the temporary queues of another. */
class QueueLinkTest {
    private final FakeNode node = new FakeNode(FakeNode.ROOMY);
    private final FakeLink link = new FakeLink(node);
    private final DeclaredQueue row = node.declare(declaration("work", Map.of()));
    private final MemoryQueue local = node.open(row);
    private final RemoteQueue remote = new RemoteQueue(link.client, row);

    @Test
    void shouldCarryAllPartsOfAMessage() {
        MessageProperties.Builder properties = new MessageProperties.Builder();
        for (MessageProperty property : MessageProperty.values()) {
            properties.set(property, Integer.toString(100_000 + property.ordinal()));
        }
        BrokerMessage message = new BrokerMessage(
                "exchange",
                "schlüssel",
                properties.build(),
                Map.of("list", TypedValues.of(List.of(TypedValues.NULL, TypedValues.of(7)))),
                ByteString.copyFrom(new byte[] {0, -1}));
        Receiver receiver = new Receiver(remote);

        remote.add(message, Duration.ZERO);
        link.carry();

        assertThat(receiver.messages).extracting(HeldMessage::message).containsExactly(message);
    }

    @Test
    void shouldShareCreditFairlyBetweenAQueueHereAndOneThere() {
        MemoryQueue here = node.queue("here", Map.of());
        IntStream.range(0, 50).forEach(i -> add(here, "here " + i));
        IntStream.range(0, 50).forEach(i -> add(local, "there " + i));
        Credit shared = new Credit(1);
        Receiver near = new Receiver(here, shared);
        Receiver far = new Receiver(remote, shared);
        Receiver idle = new Receiver(node.queue("empty", Map.of()), shared);
        List<String> bodies = new ArrayList<>();

        for (int i = 0; i < 100; i++) {
            link.carry();
            assertThat(near.messages.size() + far.messages.size()).isEqualTo(1);
            HeldMessage held = (near.messages.isEmpty() ? far : near).messages.remove(0);
            assertThat(held.deliveryCount()).isEqualTo(1);
            bodies.add(Receiver.body(held));
            held.settle(Verdict.ACCEPT);
        }
        link.carry();

        assertThat(bodies.subList(0, 22)).contains("here 9", "there 9");
        assertThat(bodies.stream().filter(body -> body.startsWith("there")))
                .isEqualTo(IntStream.range(0, 50).mapToObj(i -> "there " + i).toList());
        assertThat(idle.messages).isEmpty();
        assertThat(shared.available(() -> {})).isEqualTo(1);
    }

    @Test
    void shouldKeepTheOrderWhenTheLimitFallsWhileMessagesTravel() {
        Credit credit = new Credit(10);
        Receiver receiver = new Receiver(remote, credit);
        link.carry();
        add(local, "a", "b", "c");

        credit.limit(1);
        link.carry();
        assertThat(local.counts(false).join().getReady()).isEqualTo(2);
        add(local, "d");
        credit.limit(10);
        link.carry();

        assertThat(receiver.bodies()).containsExactly("a", "b", "c", "d");
        assertThat(receiver.messages).allMatch(held -> held.deliveryCount() == 1);
    }

    @ParameterizedTest
    @CsvSource({
        "true, UNSEEN, other",
        "false, UNSEEN, other",
        "true, REQUEUE, JMSXGroupID",
        "false, RELEASE, JMSXGroupID"
    })
    void shouldLetNoOfferOvertakeAReturnThatMustKeepItsOrder(boolean isRemote, Verdict verdict, String header) {
        Receiver receiver = new Receiver(isRemote ? remote : local);
        for (String body : List.of("a", "b", "c")) {
            local.add(message(body).withHeaders(Map.of(header, TypedValues.of("g"))), Duration.ZERO);
            link.carry();
            if (body.equals("a")) {
                receiver.room = new CompletableFuture<>();
            }
        }

        receiver.messages.remove(0).settle(verdict);
        assertThat(UnsentMessages.send(List.of(receiver.messages.remove(0)), sent -> {}))
                .isZero();
        receiver.room.complete(null);
        link.carry();

        assertThat(receiver.bodies()).containsExactly("a", "b", "c");
        assertThat(receiver.messages)
                .noneMatch(HeldMessage::mayOvertake)
                .map(HeldMessage::deliveryCount)
                .containsExactly(verdict == Verdict.UNSEEN ? 1 : 2, 1, 1);
    }

    @Test
    void shouldNotBeginARoundForEachOfManyReturns() {
        Receiver receiver = new Receiver(remote);
        add(local, "a", "b", "c", "d");
        link.carry();

        IntStream.range(0, 4).forEach(i -> receiver.messages.remove(0).settle(Verdict.UNSEEN));

        assertThat(link.client.size()).as("the consumer and one call").isEqualTo(2);
        link.carry();
        assertThat(receiver.bodies()).containsExactly("a", "b", "c", "d");
        assertThat(receiver.messages).allMatch(held -> held.deliveryCount() == 1);
    }

    @Test
    void shouldReturnHeldMessagesAndEndConsumersWhenTheOtherNodeIsSilent() {
        Receiver far = new Receiver(remote);
        add(remote, "a", "b", "c");
        tick(3 * QueueLinks.SILENT_TICKS_MAX);
        Receiver near = new Receiver(local);
        assertThat(far.bodies()).containsExactly("a", "b", "c");
        assertThat(far.ends).isEmpty();

        link.cut();
        CompletableFuture<Boolean> lost = remote.add(message("d"), Duration.ZERO);
        CompletableFuture<Void> synced = link.client.synced();
        tick(QueueLinks.SILENT_TICKS_MAX + 1);

        assertThat(near.bodies()).containsExactly("a", "b", "c");
        assertThat(near.messages).allMatch(held -> held.deliveryCount() == 2);
        assertThat(far.ends).containsExactly(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND);
        assertThat(reason(lost)).isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE);
        assertThat(synced).isCompleted();
        assertThat(far.cancel()).isCompleted();
        assertThat(link.client.size() + link.host.size()).isZero();
    }

    private void tick(int seconds) {
        for (int i = 0; i < seconds; i++) {
            link.client.tick(QueueLinks.SILENT_TICKS_MAX);
            link.host.tick(QueueLinks.SILENT_TICKS_MAX);
            link.carry();
        }
    }

    @Test
    void shouldPauseAndThenRefusePublishersWhileTheLinkIsBehind() {
        String large = "x".repeat(1 << 20);
        List<CompletableFuture<Boolean>> adds = new ArrayList<>();
        IntStream.range(0, 3).forEach(i -> adds.add(remote.add(message(large), Duration.ZERO)));
        assertThat(link.client.pause()).isNull();

        IntStream.range(3, 32).forEach(i -> adds.add(remote.add(message(large), Duration.ZERO)));
        CompletableFuture<Void> pause = link.client.pause();
        assertThat(pause).isNotDone();
        assertThat(reason(remote.add(message(large), Duration.ZERO))).isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE);
        link.carry();

        assertThat(pause).isCompleted();
        assertThat(link.client.pause()).isNull();
        assertThat(adds).allMatch(added -> added.getNow(false));
    }

    @Test
    void shouldWaitInOrderForAQueueThatItsNodeHasNotLearnedOfYet() {
        DeclaredQueue late = node.row(declaration("late", Map.of()));
        link.clientIndex = 1;
        CompletableFuture<Boolean> added = new RemoteQueue(link.client, late).add(message("a"), Duration.ZERO);
        link.carry();
        CompletableFuture<Long> later = remote.purge();
        link.carry();
        assertThat(List.of(added, later)).noneMatch(CompletableFuture::isDone);

        node.add(late);
        node.index = 1;
        node.reached.complete(null);
        link.carry();

        assertThat(added).isCompletedWithValue(true);
        assertThat(later).isCompleted();
    }

    @Test
    void shouldMakeThousandsOfCallsThatHaveWaitedForTheMetadata() {
        DeclaredQueue late = node.row(declaration("late", Map.of()));
        link.clientIndex = 1;
        List<CompletableFuture<Boolean>> adds = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            adds.add(new RemoteQueue(link.client, late).add(message("a"), Duration.ZERO));
            link.carry();
        }

        MemoryQueue queue = node.add(late);
        node.index = 1;
        node.reached.complete(null);
        link.carry();

        assertThat(queue.counts(false).join().getReady()).isEqualTo(adds.size());
        assertThat(adds).allMatch(added -> added.getNow(false));
    }

    @Test
    void shouldNotMistakeANewQueueForAnOldOneOfTheSameName() {
        node.delete(row);
        MemoryQueue successor = node.queue("work", Map.of());

        CompletableFuture<Boolean> added = remote.add(message("a"), Duration.ZERO);
        link.carry();

        assertThat(reason(added)).isEqualTo(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND);
        assertThat(successor.counts(false).join().getReady()).isZero();
    }

    @Test
    void shouldKeepNothingOfTenThousandQueuesThatCameAndWent() {
        node.delete(row);
        Credit shared = new Credit(2);
        for (int i = 0; i < 10_000; i++) {
            Map<String, Integer> arguments =
                    Map.of("x-message-ttl", 3_600_000, "x-expires", i % 3 == 0 ? 1 : 3_600_000);
            DeclaredQueue passing =
                    node.declare(declaration("queue" + i, arguments).setAutoDelete(i % 3 == 1));
            QueueAccess queue = i % 2 == 0 ? node.open(passing) : new RemoteQueue(link.client, passing);
            Receiver receiver = new Receiver(queue, shared);
            add(queue, "held", "held", "ready");
            queue.add(message("delayed"), Duration.ofHours(1));
            link.carry();
            assertThat(receiver.messages).hasSize(2);

            if (i % 3 == 2) {
                node.delete(passing);
            } else {
                receiver.cancel();
            }
            link.carry();
            node.clock.passMillis(1);
            receiver.messages.forEach(held -> held.settle(Verdict.RELEASE));
        }
        link.carry();

        assertThat(node.metric("queues")).isZero();
        assertThat(node.metric("bytes")).isZero();
        assertThat(node.clock.timers()).isZero();
        assertThat(link.client.size() + link.host.size()).isZero();
        assertThat(shared.available(() -> {})).isEqualTo(2);
    }

    @Test
    void shouldCarryAMessageOnceForAllQueuesAndOnceForAllConsumers() {
        BrokerMessage large = message("x".repeat(1 << 20));
        List<RemoteQueue> queues = IntStream.range(0, 200)
                .mapToObj(i -> new RemoteQueue(link.client, node.declare(declaration("q" + i, Map.of()))))
                .toList();
        queues.forEach(queue -> queue.add(large, Duration.ZERO));
        link.carry();
        List<HeldMessage> got = new ArrayList<>();

        for (RemoteQueue queue : queues) {
            Receiver receiver = new Receiver(queue);
            link.carry();
            got.addAll(receiver.messages);
        }

        assertThat(got).hasSize(200).allMatch(held -> held.message().equals(large));
        assertThat(node.metric("bytes")).isBetween(1L << 20, 2L << 20);
        assertThat(link.clientMemory.used()).isBetween(1L << 20, 2L << 20);
        got.forEach(held -> held.settle(Verdict.ACCEPT));
        link.carry();
        assertThat(node.metric("bytes")).isZero();
        assertThat(link.clientMemory.used()).isZero();
        assertThat(link.host.size()).as("only the consumers").isEqualTo(200);
    }

    @Test
    void shouldReleaseAMessageWithTheLink() {
        BrokerMessage large = message("x".repeat(100_000));
        Receiver receiver = new Receiver(remote);

        remote.add(large, Duration.ZERO);
        remote.add(large, Duration.ZERO);
        link.carry();

        assertThat(receiver.messages).extracting(HeldMessage::message).containsExactly(large, large);
        assertThat(link.clientMemory.used()).isGreaterThan(100_000);
        link.client.end();
        link.carry();
        receiver.messages.get(0).settle(Verdict.RELEASE);
        assertThat(link.clientMemory.used()).isZero();
    }

    @Test
    void shouldKeepAnAcceptedMessageInItsQueueUntilItsConnectionHasSentIt() {
        Receiver stalled = new Receiver(remote);
        stalled.room = new CompletableFuture<>();
        add(local, "x".repeat(100_000));
        link.carry();

        stalled.messages.get(0).settle(Verdict.ACCEPT);
        link.carry();

        assertThat(node.metric("bytes")).isPositive();
        stalled.room.complete(null);
        link.carry();
        assertThat(node.metric("bytes")).isZero();
    }
}
