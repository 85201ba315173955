package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.request.Errors;
import io.holdfast.node.task.SerialExecutor;
import io.holdfast.record.HeaderNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of a temporary AMQP or STOMP queue, on the node of its connection. It delivers messages up to the prefetch limit.
 *
 * <p>It tells the queue how much credit there is, and takes the credit only when a message arrives. So an idle consumer blocks no credit
 * that it shares with others. If the credit is gone by then, the queue takes the rest back. The consumer then takes credit in advance for as
 * long as the queue has messages, since a queue on another node would lose each race otherwise. Any thread.
 */
final class TemporaryConsumer implements QueueConsumer, QueueSubscription.Sink {
    /** So many offers can be on their way, or wait for the receiver. */
    static final int WINDOW = 512;

    /** With less room than this, the queue learns of each settled message. With more, a few do not matter. */
    private static final int EXACT_ROOM = 16;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final MessageReceiver receiver;
    private final Runnable wakeUp = SerialExecutor.coalescing(this::step);
    private final CombinedCredit credits;
    private final Queue<Offer> offers = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    private volatile @Nullable QueueSubscription subscription;
    private volatile boolean isCancelled;
    private final AtomicReference<@Nullable CompletableFuture<Void>> askedDrain = new AtomicReference<>();
    private volatile @Nullable Refusal endCause;

    // Of the returns that keep the order: how many have begun, and how many were passed to the queue.
    private final AtomicLong returnsBegun = new AtomicLong();
    private final AtomicLong returnsPassed = new AtomicLong();

    // Only for step().
    private int round;
    private long returnsBeforeRound;
    private long taken;
    private int announced;
    private boolean takesInAdvance;
    private int advance;
    private CompletableFuture<?> advanceServed = DONE;
    private CompletableFuture<?> receiverReady = DONE;
    private CompletableFuture<Void> drain = DONE;
    private boolean isStopped;

    private record Offer(int round, OfferedMessage message) {}

    private TemporaryConsumer(ConsumerOptions options, MessageReceiver receiver) {
        this.receiver = receiver;
        credits = new CombinedCredit(options.credits(), wakeUp);
    }

    static CompletableFuture<QueueConsumer> start(
            QueueAccess queue, ConsumerOptions options, MessageReceiver receiver) {
        TemporaryConsumer consumer = new TemporaryConsumer(options, receiver);
        consumer.announced = consumer.credits.available(WINDOW);
        return queue.subscribe(options, consumer.announced, consumer)
                .whenComplete(consumer::subscribed)
                .thenApply(started -> consumer);
    }

    private void subscribed(@Nullable QueueSubscription started, @Nullable Throwable failure) {
        if (started == null) {
            credits.giveBack(0);
        } else {
            subscription = started;
            wakeUp.run();
        }
    }

    @Override
    public void offer(int offerRound, OfferedMessage message) {
        offers.add(new Offer(offerRound, message));
    }

    @Override
    public void wake() {
        wakeUp.run();
    }

    @Override
    public void ended(Refusal cause) {
        endCause = cause;
        wakeUp.run();
    }

    @Override
    public CompletableFuture<Void> cancel() {
        isCancelled = true;
        wakeUp.run();
        return over;
    }

    @Override
    public CompletableFuture<Void> drained() {
        CompletableFuture<Void> done = Objects.requireNonNull(
                askedDrain.updateAndGet(asked -> asked == null ? new CompletableFuture<>() : asked));
        wakeUp.run();
        return done;
    }

    private void step() {
        QueueSubscription queue = subscription;
        if (queue == null) {
            return;
        }
        if (!isStopped && (isCancelled || endCause != null)) {
            stop(queue);
        }
        if (isStopped) {
            forget(takeOffers());
            drain.complete(null);
            Optional.ofNullable(askedDrain.getAndSet(null)).ifPresent(asked -> asked.complete(null));
        } else if (returnsBegun.get() != returnsBeforeRound) {
            beginRoundAfterReturns(queue);
        } else if (receiverReady.isDone()) {
            boolean isServed = advanceServed.isDone(); // before the offers are read, so that none of them is missed
            List<OfferedMessage> offered = takeOffers();
            if (!offered.isEmpty()) {
                pass(queue, offered);
                awaitDrain(queue);
            } else if (isServed) {
                drain.complete(null);
                drain = Objects.requireNonNullElse(askedDrain.getAndSet(null), DONE);
                askForMore(queue);
                awaitDrain(queue);
            }
        }
    }

    /**
     * The queue takes back its offers so far, and makes them again behind the returned messages. One round is on its way at a time, or a link
     * would carry all offers again for each return.
     */
    private void beginRoundAfterReturns(QueueSubscription queue) {
        long passed = returnsPassed.get();
        if (passed == returnsBegun.get() && receiverReady.isDone() && advanceServed.isDone()) {
            List<OfferedMessage> offered = takeOffers();
            returnsBeforeRound = passed;
            round++;
            allow(queue, announced);
            forget(offered);
            advanceServed = wakeAfter(queue.served());
            wakeUp.run();
        }
    }

    private void awaitDrain(QueueSubscription queue) {
        if (!drain.isDone()) {
            advanceServed = wakeAfter(queue.served());
            wakeUp.run();
        }
    }

    private void stop(QueueSubscription queue) {
        isStopped = true;
        CompletableFuture<Void> left = queue.cancel(taken);
        credits.giveBack(advance);
        Refusal cause = endCause;
        if (cause != null && !isCancelled) {
            receiver.ended(cause);
        }
        left.thenRun(() -> over.complete(null));
    }

    private List<OfferedMessage> takeOffers() {
        List<OfferedMessage> offered = new ArrayList<>();
        for (Offer offer = offers.poll(); offer != null; offer = offers.poll()) {
            if (offer.round == round) {
                offered.add(offer.message);
            } else {
                forget(List.of(offer.message));
            }
        }
        return offered;
    }

    /** The queue has taken them back. A link keeps their numbers until they are settled. */
    private static void forget(List<OfferedMessage> takenBack) {
        takenBack.forEach(message -> message.settle(Verdict.RELEASE));
    }

    private void pass(QueueSubscription queue, List<OfferedMessage> offered) {
        int credited = Math.min(advance, offered.size());
        advance -= credited;
        credited += credits.take(offered.size() - credited);
        taken += credited;
        if (credited < offered.size()) {
            round++;
            takesInAdvance = true;
        }
        allow(queue, takesInAdvance ? advance : credits.available(WINDOW));
        forget(offered.subList(credited, offered.size()));
        if (credited > 0) {
            receive(offered.subList(0, credited));
        }
        if (takesInAdvance) {
            wakeUp.run();
        }
    }

    private void receive(List<OfferedMessage> messages) {
        List<HeldMessage> credited = new ArrayList<>(messages.size());
        CompletableFuture<Void> sent = new CompletableFuture<>();
        for (OfferedMessage message : messages) {
            message.countUntil(sent);
            credited.add(new CreditedMessage(message));
        }
        try {
            receiverReady = wakeAfter(receiver.receive(credited).whenComplete((room, failure) -> sent.complete(null)));
        } catch (RuntimeException e) {
            sent.complete(null);
            ended(Errors.refusal(e));
            credited.forEach(message -> message.settle(Verdict.RELEASE));
        }
    }

    private void askForMore(QueueSubscription queue) {
        if (advance > 0) { // the queue has run out of messages
            takesInAdvance = false;
            credits.giveBack(advance);
            advance = 0;
        }
        if (takesInAdvance) {
            advance = credits.take(WINDOW);
            if (advance > 0) {
                allow(queue, advance);
                advanceServed = wakeAfter(queue.served());
                wakeUp.run();
            }
            return;
        }
        int room = credits.available(WINDOW);
        if (room - announced > announced / EXACT_ROOM) {
            allow(queue, room);
        }
    }

    private void allow(QueueSubscription queue, int room) {
        announced = room;
        queue.allow(round, taken, room);
    }

    private CompletableFuture<?> wakeAfter(CompletableFuture<?> event) {
        if (!event.isDone()) {
            event.whenComplete((result, failure) -> wakeUp.run());
        }
        return event;
    }

    /** A message that has taken credit. */
    private final class CreditedMessage implements HeldMessage {
        private final HeldMessage held;
        private final long returnsBefore = returnsBeforeRound;
        private final AtomicBoolean isSettled = new AtomicBoolean();

        CreditedMessage(HeldMessage held) {
            this.held = held;
        }

        @Override
        public BrokerMessage message() {
            return held.message();
        }

        @Override
        public int deliveryCount() {
            return held.deliveryCount();
        }

        @Override
        public boolean mayOvertake() {
            return returnsBegun.get() != returnsBefore;
        }

        @Override
        public void settle(Verdict verdict) {
            settle(verdict, () -> held.settle(verdict));
        }

        @Override
        public void reject(String reason) {
            settle(Verdict.REJECT, () -> held.reject(reason));
        }

        private void settle(Verdict verdict, Runnable inQueue) {
            if (isSettled.compareAndSet(false, true)) {
                int returns = verdict.keepsOrder(message().headers().containsKey(HeaderNames.MESSAGE_GROUP)) ? 1 : 0;
                returnsBegun.addAndGet(returns);
                inQueue.run(); // first, so that a requeued message is the next one
                returnsPassed.addAndGet(returns);
                credits.giveBack(1);
                wakeUp.run();
            }
        }
    }
}
