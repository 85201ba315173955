package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.node.connection.HeldRecords;
import io.holdfast.node.connection.SampledCount;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.queue.feed.Feed;
import io.holdfast.node.queue.feed.LeasedMessage;
import io.holdfast.protocols.queues.exchange.route.RoutingKeys;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Record;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The unacknowledged messages of one AMQP or STOMP channel. Any thread. */
final class HeldMessages {
    /** As a timeout: none. */
    static final long FOREVER = Long.MAX_VALUE;

    private final LongSupplier nanoTime;

    /** Those that hold messages. */
    private final Set<Holder> holders = new LinkedHashSet<>();
    /** Feeds that have got settlements since the last {@link #synced}. */
    private final Set<Feed> unsynced = new HashSet<>();

    private CompletableFuture<Void> lastSync = CompletableFuture.completedFuture(null);
    private boolean isClosed;

    /** The messages of one consumer, or of the gets from one queue. */
    final class Holder implements HeldRecords {
        private final long timeoutNanos;
        private final Runnable exceeded;
        private final SampledCount settled = new SampledCount();
        /** Oldest first, so only the first needs a look at the clock. Guarded by the outer object. */
        private final Set<Held> messages = new LinkedHashSet<>(0);

        private Holder(long timeoutNanos, Runnable exceeded) {
            this.timeoutNanos = timeoutNanos;
            this.exceeded = exceeded;
        }

        @Override
        public int count() {
            synchronized (HeldMessages.this) {
                return messages.size();
            }
        }

        @Override
        public List<Entry> oldest(Predicate<Place> isWanted, int countMax) {
            synchronized (HeldMessages.this) {
                return messages.stream()
                        .map(one -> new Entry(one.inQueue.place(), one.sinceMs))
                        .filter(one -> isWanted.test(one.place()))
                        .limit(countMax)
                        .toList();
            }
        }

        @Override
        public SampledCount settled() {
            return settled;
        }
    }

    private final class Held implements HeldMessage {
        final HeldMessage inQueue;
        final Holder holder;
        final long sinceNanos;
        final long sinceMs;
        final boolean hidesUserId;

        Held(HeldMessage inQueue, Holder holder, long sinceNanos, long sinceMs, boolean hidesUserId) {
            this.inQueue = inQueue;
            this.holder = holder;
            this.sinceMs = sinceMs;
            this.sinceNanos = sinceNanos;
            this.hidesUserId = hidesUserId;
        }

        @Override
        public BrokerMessage message() {
            return shown(inQueue.message(), hidesUserId);
        }

        @Override
        public void passedOn() {
            inQueue.passedOn();
        }

        @Override
        public int deliveryCount() {
            return inQueue.deliveryCount();
        }

        @Override
        public HeldRecords.Place place() {
            return inQueue.place();
        }

        @Override
        public int bodyBytes() {
            return inQueue.bodyBytes();
        }

        @Override
        public Record takeRecord() {
            return inQueue.takeRecord();
        }

        @Override
        public int failureCount() {
            return inQueue.failureCount();
        }

        @Override
        public long timestampMs() {
            return inQueue.timestampMs();
        }

        @Override
        public boolean mayOvertake() {
            return inQueue.mayOvertake();
        }

        @Override
        public void reject(String reason) {
            inQueue.reject(reason);
            settled(this);
        }

        @Override
        public void retryAfter(Duration delay) {
            inQueue.retryAfter(delay);
            settled(this);
        }

        @Override
        public void settle(Verdict verdict) {
            inQueue.settle(verdict);
            settled(this);
        }

        @Override
        public void settleWhen(CompletableFuture<Verdict> verdict) {
            settled(this);
            verdict.thenAccept(this::settle);
        }
    }

    HeldMessages(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param exceeded runs before a message that was held for longer than the timeout is released */
    Holder newHolder(long timeoutNanos, Runnable exceeded) {
        return new Holder(timeoutNanos, exceeded);
    }

    /** The message as its consumers get it. */
    static BrokerMessage shown(BrokerMessage stored, boolean hidesUserId) {
        BrokerMessage shown = DeathHeaders.withoutPath(RoutingKeys.withoutHidden(stored));
        return hidesUserId ? shown.withProperties(shown.properties().with(MessageProperty.USER_ID, null)) : shown;
    }

    /** Those of the messages that are from logged queues. */
    static List<LeasedMessage> logged(List<HeldMessage> messages) {
        List<LeasedMessage> logged = new ArrayList<>();
        for (HeldMessage message : messages) {
            if (message instanceof Held one && one.inQueue instanceof LeasedMessage leased) {
                logged.add(leased);
            }
        }
        return logged;
    }

    /** Returns the messages for the gateway. After {@link #close} it returns none, and gives them back to their queue. */
    List<HeldMessage> hold(List<HeldMessage> messages, Holder holder, boolean hidesUserId) {
        long now = nanoTime.getAsLong();
        long nowMs = WallClock.millis();
        List<Held> added = messages.stream()
                .map(one -> new Held(one, holder, now, nowMs, hidesUserId))
                .toList();
        synchronized (this) {
            if (!isClosed) {
                holders.add(holder);
                holder.messages.addAll(added);
                return Collections.unmodifiableList(added);
            }
        }
        for (Held unseen : added) {
            if (unseen.inQueue instanceof LeasedMessage leased) {
                leased.giveBack();
            }
            unseen.settle(Verdict.RELEASE);
        }
        return List.of();
    }

    private synchronized void settled(Held message) {
        Holder holder = message.holder;
        if (holder.messages.remove(message)) {
            holder.settled.add(1);
        }
        if (holder.messages.isEmpty()) {
            holders.remove(holder);
        }
        if (message.inQueue instanceof LeasedMessage leased) {
            unsynced.add(leased.feed());
        }
    }

    /** Completes when the settlements so far have taken effect in logged queues. It never fails. */
    synchronized CompletableFuture<Void> synced() {
        if (!unsynced.isEmpty()) {
            lastSync = CompletableFuture.allOf(
                    Stream.concat(Stream.of(lastSync), unsynced.stream().map(Feed::synced))
                            .toArray(CompletableFuture[]::new));
            unsynced.clear();
        }
        return lastSync;
    }

    void releaseOverdue() {
        long now = nanoTime.getAsLong();
        List<Held> overdue;
        synchronized (this) {
            overdue = holders.stream()
                    .flatMap(holder ->
                            holder.messages.stream().takeWhile(one -> now - one.sinceNanos > holder.timeoutNanos))
                    .toList();
        }
        overdue.stream().map(one -> one.holder).distinct().forEach(holder -> holder.exceeded.run());
        overdue.forEach(one -> one.settle(Verdict.RELEASE));
    }

    /** Releases all. */
    void close() {
        List<Held> all;
        synchronized (this) {
            isClosed = true;
            all = holders.stream().flatMap(holder -> holder.messages.stream()).toList();
        }
        all.forEach(one -> one.settle(Verdict.RELEASE));
    }
}
