package io.holdfast.protocols.rabbitmq.channel;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.queue.feed.Feed;
import io.holdfast.node.queue.feed.LeasedMessage;
import io.holdfast.protocols.rabbitmq.exchange.route.RoutingKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The unacknowledged messages of one AMQP or STOMP channel. Any thread. */
final class HeldMessages {
    /** As a timeout: none. */
    static final long FOREVER = Long.MAX_VALUE;

    private final LongSupplier nanoTime;

    /** By timeout, oldest first. So only the first of each set needs a look at the clock. */
    private final Map<Long, Set<Held>> held = new HashMap<>();

    /** Feeds that have got settlements since the last {@link #synced}. */
    private final Set<Feed> unsynced = new HashSet<>();

    private CompletableFuture<Void> lastSync = CompletableFuture.completedFuture(null);
    private boolean isClosed;

    /**
     * How long messages may be held.
     *
     * @param exceeded runs before a message that was held for longer is released
     */
    record Timeout(long nanos, Runnable exceeded) {}

    private final class Held implements HeldMessage {
        final HeldMessage inQueue;
        final Timeout timeout;
        final long sinceNanos;
        final boolean hidesUserId;

        Held(HeldMessage inQueue, Timeout timeout, long sinceNanos, boolean hidesUserId) {
            this.inQueue = inQueue;
            this.timeout = timeout;
            this.sinceNanos = sinceNanos;
            this.hidesUserId = hidesUserId;
        }

        @Override
        public BrokerMessage message() {
            BrokerMessage shown = DeathHeaders.withoutPath(RoutingKeys.withoutHidden(inQueue.message()));
            return hidesUserId ? shown.withProperties(shown.properties().with(MessageProperty.USER_ID, null)) : shown;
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
    List<HeldMessage> hold(List<HeldMessage> messages, Timeout timeout, boolean hidesUserId) {
        long now = nanoTime.getAsLong();
        List<Held> added = messages.stream()
                .map(one -> new Held(one, timeout, now, hidesUserId))
                .toList();
        synchronized (this) {
            if (!isClosed) {
                held.computeIfAbsent(timeout.nanos, nanos -> new LinkedHashSet<>())
                        .addAll(added);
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
        Set<Held> others = held.get(message.timeout.nanos);
        if (others != null) {
            others.remove(message);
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
            overdue = held.values().stream()
                    .flatMap(some -> some.stream().takeWhile(one -> now - one.sinceNanos > one.timeout.nanos))
                    .toList();
        }
        overdue.stream().map(one -> one.timeout).distinct().forEach(timeout -> timeout.exceeded.run());
        overdue.forEach(one -> one.settle(Verdict.RELEASE));
    }

    /** Releases all. */
    void close() {
        List<Held> all;
        synchronized (this) {
            isClosed = true;
            all = held.values().stream().flatMap(Set::stream).toList();
        }
        all.forEach(one -> one.settle(Verdict.RELEASE));
    }
}
