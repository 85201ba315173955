package io.holdfast.protocols.queues.temporary;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.ConsumerSelector;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.protocols.queues.exchange.TopologyLookups;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A temporary AMQP or STOMP queue on its own node: it gives its {@link QueueContents} to its consumers. Nothing survives the process. Any
 * thread. Each call is one step under the lock; receivers, publishers and other queues are called after it, so that no two queues are ever
 * locked together.
 */
final class MemoryQueue implements QueueAccess {
    /** How long the publishers of a queue that fills up wait for its consumers, at most. */
    static final long PUBLISHER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Publishers do not wait for consumers that have settled nothing for so long. */
    static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The publishers of kept messages wait as long as the consumers make progress, and then this long. They may be those consumers. */
    static final long KEPT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A subscriber that has let such a wait end keeps only so many waiting messages, as on ActiveMQ. So it cannot stop its topic. */
    static final int KEPT_WHILE_STUCK = 1_000;

    /** Of the offers that a consumer has not taken yet. */
    private static final long WINDOW_BYTES = 1 << 20;

    private static final CompletableFuture<Boolean> STORED = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> FULL = CompletableFuture.completedFuture(false);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final QueueDeclaration declaration;
    private final @Nullable Duration expires;
    private final boolean isSingleActive;
    private final QueueClock clock;
    private final QueueMemory.Share memory;
    private final Predicate<BrokerMessage> keeps;
    private final PendingDeadLetters deadLetters;
    private final QueueTimer queueTimer;
    private final Runnable whenAbandoned;
    private final CompletableFuture<Void> undeclared = new CompletableFuture<>();

    // Guarded by this object.
    private final QueueContents contents;
    private final MessageGroups<Subscriber> groups;
    private final ConsumerSelector<Subscriber> subscribers = new ConsumerSelector<>();
    private List<Runnable> afterStep = new ArrayList<>();
    private long usedAt;
    private long progressAt;
    /** Whether publishers have waited for room in vain since {@link #progressAt}. */
    private boolean isStuck;

    private boolean isClosed;
    private final PublisherWait forConsumers = new PublisherWait();
    private final PublisherWait forRoom = new PublisherWait();

    /** A dominant consumer that has left, and whose messages the others still wait for. */
    private @Nullable Subscriber handingOver;

    private long handoverBy = QueuedMessage.NEVER;

    /** @param whenAbandoned runs once if the queue ends by itself: it has lost its last consumer, was not used, or is closed as empty */
    MemoryQueue(QueueDeclaration declaration, String user, QueueContext node, Runnable whenAbandoned) {
        QueueSettings settings = QueueSettings.of(declaration);
        this.declaration = declaration;
        this.whenAbandoned = whenAbandoned;
        expires = settings.expires();
        clock = node.clock();
        memory = node.memory().new Share(declaration.getNamespace(), user, declaration.getName());
        deadLetters = new PendingDeadLetters(new DeadLetterTarget(declaration, settings, node), memory);
        boolean evicts = QueueSettings.mayLoseMessages(declaration);
        keeps = evicts ? QueueSettings::isKeptForSubscriber : message -> false;
        contents = new QueueContents(settings, evicts, memory, deadLetters);
        groups = new MessageGroups<>(contents::restartSearches);
        isSingleActive = settings.isSingleActiveConsumer();
        subscribers.setSingleActive(isSingleActive);
        usedAt = clock.now();
        queueTimer = new QueueTimer(clock, this::advance);
    }

    /** Does what is due, and sets the timer. The owner calls it once at the start. */
    void advance() {
        change(now -> {});
    }

    @Override
    public CompletableFuture<Boolean> add(BrokerMessage message, Duration delay) {
        return step(now -> {
            boolean isKept = keeps.test(message) && !(isStuck && contents.ready() >= KEPT_WHILE_STUCK);
            // Publishers learn late that they must wait. What they have sent until then must not be refused.
            if (!contents.add(message, delay, isKept, isKept && !isStuck, now)) {
                return FULL;
            }
            if (isKept && memory.isFillingWithKept()) {
                return forRoom.join(now + KEPT_WAIT_NANOS);
            }
            return slowsPublishers(now) ? forConsumers.join(now + PUBLISHER_WAIT_NANOS) : STORED;
        });
    }

    private void progressed(long now) {
        progressAt = now;
        isStuck = false;
        forRoom.extendTo(now + KEPT_WAIT_NANOS);
    }

    private boolean slowsPublishers(long now) {
        return subscribers.size() > 0 && now - progressAt < STUCK_NANOS && memory.isFilling();
    }

    @Override
    public CompletableFuture<QueueSubscription> subscribe(
            ConsumerOptions options, int room, QueueSubscription.Sink sink) {
        return step(now -> {
            Subscriber subscriber = new Subscriber(sink, options, room);
            boolean isExclusive = options.isExclusive();
            if ((isExclusive && isSingleActive) || !subscribers.add(subscriber, isExclusive, options.priority())) {
                String why = isExclusive ? "it takes no exclusive consumer" : "it has an exclusive consumer";
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_CONSUMER_EXCLUSIVE,
                        "queue '" + declaration.getName() + "' in exclusive use: " + why);
            }
            if (options.isDominant()) {
                subscribers.makeDominant(subscriber);
            }
            progressed(now);
            subscribers.setReady(subscriber, subscriber.hasRoom());
            return CompletableFuture.completedFuture(subscriber);
        });
    }

    @Override
    public CompletableFuture<Optional<HeldMessage>> get() {
        return step(now -> {
            usedAt = now;
            return CompletableFuture.completedFuture(
                    Optional.ofNullable(contents.hold(new ReadyMessages.Search(entry -> true)))
                            .map(entry -> new Delivery(entry, null)));
        });
    }

    @Override
    public CompletableFuture<Optional<Browsed>> peek(long from) {
        return step(now -> CompletableFuture.completedFuture(Optional.ofNullable(contents.peek(from))
                .map(entry -> new Browsed(entry.position(), entry.message, entry.deliveries + 1))));
    }

    @Override
    public CompletableFuture<QueueCounts> counts(boolean isUse) {
        return step(now -> {
            usedAt = isUse ? now : usedAt;
            return CompletableFuture.completedFuture(QueueCounts.newBuilder()
                    .setReady(contents.ready())
                    .setHeld(contents.held())
                    .setConsumers(subscribers.size())
                    .setUnusedFor(Durations.fromNanos(subscribers.size() > 0 ? 0 : now - usedAt))
                    .build());
        });
    }

    @Override
    public CompletableFuture<Boolean> closeIf(boolean isUnused, boolean isEmpty) {
        return step(now -> {
            boolean ends = (!isUnused || subscribers.size() == 0) && (!isEmpty || contents.ready() == 0);
            if (ends) {
                abandon();
            }
            return CompletableFuture.completedFuture(ends);
        });
    }

    @Override
    public CompletableFuture<Long> purge() {
        return step(now -> CompletableFuture.completedFuture(contents.purge()));
    }

    /**
     * Drops the messages and ends the consumers, because the declaration is gone or cannot be removed now. Until then, calls on an abandoned
     * queue wait with their refusal, so that their clients can declare the name again at once.
     */
    void close() {
        change(now -> end());
        undeclared.complete(null);
    }

    private void end() {
        isClosed = true;
        contents.drop();
        queueTimer.cancel();
        for (Subscriber subscriber : subscribers.all()) {
            subscribers.remove(subscriber);
            afterStep.add(() -> subscriber.sink.ended(notFound()));
        }
        forConsumers.end(afterStep);
        forRoom.end(afterStep);
    }

    private void abandon() {
        end();
        afterStep.add(whenAbandoned);
    }

    private Refusal notFound() {
        return TopologyLookups.noQueue(declaration.getNamespace(), declaration.getName());
    }

    private void change(LongConsumer action) {
        run(now -> {
            action.accept(now);
            return DONE;
        });
    }

    private <T> CompletableFuture<T> step(LongFunction<CompletableFuture<T>> action) {
        CompletableFuture<T> result = run(action);
        return result != null ? result : undeclared.thenCompose(gone -> CompletableFuture.failedFuture(notFound()));
    }

    /** Null if the queue has ended, and the action did not run. */
    private <T> @Nullable CompletableFuture<T> run(LongFunction<CompletableFuture<T>> action) {
        CompletableFuture<T> result = null;
        List<Runnable> effects = List.of();
        synchronized (this) {
            long now = clock.now();
            if (!isClosed) {
                catchUp(now);
            }
            if (!isClosed) {
                try {
                    result = action.apply(now);
                } catch (Refusal refusal) {
                    result = CompletableFuture.failedFuture(refusal);
                }
            }
            if (!isClosed) {
                finishStep(now);
            }
            if (!afterStep.isEmpty()) {
                effects = afterStep;
                afterStep = new ArrayList<>();
            }
        }
        deadLetters.send();
        effects.forEach(Runnable::run);
        return result;
    }

    /** A late timer changes no result. */
    private void catchUp(long now) {
        contents.trim(now);
        while (contents.admitDue(now)) {
            deliver(now);
        }
        if (unusedDeadline() <= now) {
            abandon();
        }
    }

    private long unusedDeadline() {
        return expires == null || subscribers.size() > 0 ? QueuedMessage.NEVER : usedAt + expires.toNanos();
    }

    private void finishStep(long now) {
        deliver(now);
        if (forConsumers.isOpen() && (forConsumers.deadline() <= now || !slowsPublishers(now))) {
            forConsumers.end(afterStep);
        }
        if (forRoom.isOpen() && (forRoom.deadline() <= now || !memory.isFillingWithKept())) {
            isStuck = memory.isFillingWithKept();
            forRoom.end(afterStep);
        }
        queueTimer.ringBy(Longs.min(
                contents.nextDeadline(), unusedDeadline(), forConsumers.deadline(), forRoom.deadline(), handoverBy));
    }

    private void deliver(long now) {
        if (handingOver != null && (handingOver.unsettled == 0 || handoverBy <= now)) {
            handingOver = null;
            handoverBy = QueuedMessage.NEVER;
        }
        List<Subscriber> served = new ArrayList<>(0);
        if (handingOver == null) {
            subscribers.distribute(Ints.saturatedCast(contents.ready()), subscriber -> subscriber.offerNext(served));
        }
        for (Subscriber subscriber : served) {
            subscribers.setReady(subscriber, subscriber.hasRoom());
            afterStep.add(subscriber.sink::wake);
        }
        contents.trim(now);
    }

    /** A consumer, as the queue knows it. */
    private final class Subscriber implements QueueSubscription {
        private final Sink sink;
        private final MessageSelector selector;
        private final boolean isDominant;
        private final ReadyMessages.Search search;
        private final Deque<Delivery> untaken = new ArrayDeque<>();
        private long untakenBytes;
        private int round;
        private long taken;
        private int room;
        private int unsettled;

        Subscriber(Sink sink, ConsumerOptions options, int room) {
            this.selector = options.selector();
            this.isDominant = options.isDominant();
            this.search = new ReadyMessages.Search(entry -> selector.matches(entry.message, entry.deliveries + 1)
                    && (isSingleActive || isDominant || groups.mayGet(this, selector, entry.key)));
            this.sink = sink;
            this.room = room;
        }

        boolean hasRoom() {
            return untaken.size() < room && untakenBytes < WINDOW_BYTES;
        }

        boolean offerNext(List<Subscriber> served) {
            QueuedMessage entry = hasRoom() ? contents.hold(search) : null;
            if (entry == null) {
                return false;
            }
            groups.given(this, selector, entry);
            unsettled++;
            Delivery delivery = new Delivery(entry, this);
            untaken.add(delivery);
            untakenBytes += entry.bytes;
            if (Iterables.getLast(served, null) != this) {
                served.add(this);
            }
            sink.offer(round, delivery);
            return true;
        }

        @Override
        public void allow(int newRound, long newTaken, int newRoom) {
            change(now -> {
                hasTaken(newTaken);
                if (newRound != round) {
                    takeBack(now);
                }
                round = newRound;
                room = newRoom;
                subscribers.setReady(this, hasRoom());
            });
        }

        private void hasTaken(long total) {
            for (; taken < total && !untaken.isEmpty(); taken++) {
                untakenBytes -= untaken.remove().entry.bytes;
            }
        }

        private void takeBack(long now) {
            for (Delivery delivery : untaken) {
                if (delivery.end(HeldMessage.Verdict.UNSEEN)) {
                    contents.takeBack(delivery.entry, now);
                }
            }
            untaken.clear();
            untakenBytes = 0;
        }

        @Override
        public CompletableFuture<Void> served() {
            return DONE;
        }

        @Override
        public CompletableFuture<Void> cancel(long total) {
            CompletableFuture<Void> left = run(now -> {
                hasTaken(total);
                takeBack(now);
                if (subscribers.remove(this)) {
                    groups.leave(this);
                    if (isDominant && unsettled > 0) {
                        handingOver = this;
                        handoverBy = now + ConsumerOptions.HANDOVER_MAX.toNanos();
                    }
                    usedAt = now;
                    if (subscribers.size() == 0 && declaration.getAutoDelete()) {
                        abandon();
                        return undeclared;
                    }
                }
                return DONE;
            });
            return left == null ? DONE : left;
        }
    }

    /** One delivery of a message. */
    private final class Delivery implements OfferedMessage {
        private final QueuedMessage entry;
        private final int deliveryCount;
        private final @Nullable Subscriber holder;
        private boolean hasEnded;

        /** @param holder null for a get */
        Delivery(QueuedMessage entry, @Nullable Subscriber holder) {
            this.holder = holder;
            this.entry = entry;
            deliveryCount = entry.deliveries;
        }

        /** True the first time. With the lock of the queue. */
        boolean end(Verdict verdict) {
            boolean isFirst = !hasEnded;
            hasEnded = true;
            if (isFirst && holder != null) {
                holder.unsettled--;
                groups.ended(entry, verdict == Verdict.UNSEEN);
            }
            return isFirst;
        }

        @Override
        public BrokerMessage message() {
            return entry.message;
        }

        @Override
        public int deliveryCount() {
            return deliveryCount;
        }

        @Override
        public void countUntil(CompletableFuture<Void> sent) {
            if (entry.isLarge()) {
                memory.keepUntil(entry, sent);
            }
        }

        @Override
        public void settle(Verdict verdict) {
            settle(verdict, "");
        }

        @Override
        public void reject(String reason) {
            settle(Verdict.REJECT, reason);
        }

        private void settle(Verdict verdict, String reason) {
            change(now -> {
                if (end(verdict)) {
                    progressed(now);
                    contents.settle(entry, verdict, reason, now);
                }
            });
        }
    }
}
