package io.holdfast.protocols.queues.temporary;

import com.google.common.primitives.Ints;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.QueueSettings.Overflow;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a temporary queue, and the rules of {@link QueueSettings} for them: delays, expiry, limits and dead letters. As in
 * RabbitMQ, the limits of length count only ready messages. It knows no consumers. The queue's lock guards it.
 */
final class QueueContents {
    private final QueueSettings settings;
    private final boolean dropsOldest;
    private final QueueMemory.Share memory;
    private final PendingDeadLetters deadLetters;
    private final ReadyMessages ready = new ReadyMessages();
    private final NavigableSet<QueuedMessage> delayed = new TreeSet<>(ReadyMessages.BY_DEADLINE);
    private final Set<QueuedMessage> heldLarge = new HashSet<>();
    private final ReadyMessages.Search evictable = new ReadyMessages.Search(entry -> !entry.isKept);
    private long numbered;
    private long held;
    private long heldSmallBytes;

    /** @param dropsOldest whether ready messages that are not kept make room for a new one when the queue is full */
    QueueContents(
            QueueSettings settings, boolean dropsOldest, QueueMemory.Share memory, PendingDeadLetters deadLetters) {
        this.settings = settings;
        this.dropsOldest = dropsOldest;
        this.memory = memory;
        this.deadLetters = deadLetters;
    }

    /**
     * False if the queue has reached a limit of its declaration.
     *
     * @param isKept see {@link QueuedMessage#isKept}
     * @param mayExceed whether the message may exceed the memory of one queue
     * @throws Refusal RECORD_TOO_LARGE if the message would not fit even into an empty queue; OVERLOADED if no memory is left, or
     *     TOPIC_FULL for a kept message
     */
    boolean add(BrokerMessage message, Duration delay, boolean isKept, boolean mayExceed, long now) {
        long expiry = expiry(message, now); // it can refuse the message, and so precedes all changes
        QueuedMessage entry = new QueuedMessage(message, priority(message), isKept);
        boolean mayEvict = dropsOldest && deadLetters.takesEvicted();
        while (!memory.take(entry, mayExceed)) {
            if (memory.neverFits(entry)) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                        "send a smaller message: this one exceeds the memory of the temporary queue");
            }
            QueuedMessage oldest = mayEvict && canMakeRoom(entry) ? ready.takeNext(evictable) : null;
            if (oldest == null) {
                throw Refusal.of(
                        isKept ? ErrorReason.ERROR_REASON_TOPIC_FULL : ErrorReason.ERROR_REASON_OVERLOADED,
                        "consume messages: the temporary queue has no memory left");
            }
            deadLetters.addEvicted(oldest);
        }
        if (delay.toMillis() <= 0) {
            return admit(entry, expiry, now);
        }
        entry.number = numbered++;
        entry.deadline = now + TimeUnit.MILLISECONDS.toNanos(Math.min(delay.toMillis(), QueueSettings.MILLIS_MAX));
        delayed.add(entry);
        return true;
    }

    /** Only within the limit of the queue. The node gains nothing from a message that other queues share. */
    private boolean canMakeRoom(QueuedMessage entry) {
        long excess = memory.excess(entry);
        return excess > 0 && excess <= ready.bodyBytes() + (long) ready.size() * QueuedMessage.MESSAGE_BYTES;
    }

    private long expiry(BrokerMessage message, long now) {
        Long own = MessageRecords.expirationMs(message);
        Duration ofQueue = settings.messageTtl();
        return Math.min(
                own == null ? QueuedMessage.NEVER : now + TimeUnit.MILLISECONDS.toNanos(own),
                ofQueue == null ? QueuedMessage.NEVER : now + ofQueue.toNanos());
    }

    private int priority(BrokerMessage message) {
        String text = settings.priorityMax() == 0 ? null : message.properties().text(MessageProperty.PRIORITY);
        Integer priority = text == null ? null : Ints.tryParse(text);
        return priority == null ? 0 : Ints.constrainToRange(priority, 0, settings.priorityMax());
    }

    private boolean admit(QueuedMessage entry, long expiry, long now) {
        if (settings.overflow() != Overflow.DROP_HEAD && exceedsLimits(1, entry.bodyBytes())) {
            if (settings.overflow() == Overflow.REJECT_PUBLISH_DLX) {
                deadLetters.add(entry, Cause.MAXLEN);
            } else {
                memory.giveBack(entry);
            }
            return false;
        }
        entry.number = numbered++;
        entry.deadline = expiry;
        entry.cannotWait = expiry <= now;
        ready.add(entry);
        return true;
    }

    private boolean exceedsLimits(int moreMessages, long moreBytes) {
        return settings.exceedsLimits((long) ready.size() + moreMessages, ready.bodyBytes() + moreBytes);
    }

    /** Lets one message in whose delay has ended, as if it were published now. False if there is none. */
    boolean admitDue(long now) {
        if (delayed.isEmpty() || delayed.first().deadline > now) {
            return false;
        }
        QueuedMessage entry = delayed.first();
        delayed.remove(entry);
        admit(entry, expiry(entry.message, now), now);
        return true;
    }

    /** Removes what has expired or exceeds a limit. Consumers get their turn first, so that limits of 0 let messages through to them. */
    void trim(long now) {
        for (QueuedMessage entry = ready.takeExpired(now); entry != null; entry = ready.takeExpired(now)) {
            deadLetters.add(entry, Cause.EXPIRED);
        }
        while (settings.overflow() == Overflow.DROP_HEAD && exceedsLimits(0, 0)) {
            deadLetters.add(ready.takeNext(), Cause.MAXLEN);
        }
    }

    /** When {@link #admitDue} or {@link #trim} has work again. */
    long nextDeadline() {
        return Math.min(ready.nextExpiry(), delayed.isEmpty() ? QueuedMessage.NEVER : delayed.first().deadline);
    }

    /** The next ready message, which is then held; null if there is none. */
    @Nullable
    QueuedMessage hold(ReadyMessages.Search search) {
        QueuedMessage entry = ready.takeNext(search);
        if (entry == null) {
            return null;
        }
        entry.deliveries++;
        held++;
        if (entry.isLarge()) {
            heldLarge.add(entry);
        } else {
            heldSmallBytes += entry.bytes;
        }
        return entry;
    }

    /** @param reason for {@link Verdict#REJECT}; can be empty */
    void settle(QueuedMessage entry, Verdict verdict, String reason, long now) {
        if (verdict == Verdict.UNSEEN) {
            entry.deliveries--;
        }
        endHold(entry);
        Long deliveryLimit = settings.deliveryLimit();
        if (verdict == Verdict.ACCEPT) {
            memory.giveBack(entry);
        } else if (verdict == Verdict.REJECT) {
            deadLetters.add(entry, Cause.REJECTED, reason);
        } else if (deliveryLimit != null && entry.deliveries > deliveryLimit) {
            deadLetters.add(entry, Cause.DELIVERY_LIMIT);
        } else if (entry.deadline <= now) {
            deadLetters.add(entry, Cause.EXPIRED);
        } else {
            ready.add(entry);
        }
    }

    /** For a held message that no client has seen. One that cannot wait is still owed to the other consumers, before {@link #trim}. */
    void takeBack(QueuedMessage entry, long now) {
        entry.deliveries--;
        if (entry.cannotWait) {
            endHold(entry);
            ready.add(entry);
        } else {
            settle(entry, Verdict.RELEASE, "", now);
        }
    }

    private void endHold(QueuedMessage entry) {
        held--;
        if (entry.isLarge()) {
            heldLarge.remove(entry);
        } else {
            heldSmallBytes -= entry.bytes;
        }
    }

    /** Delayed messages stay: they have not arrived yet. */
    long purge() {
        long purged = ready.size();
        while (!ready.isEmpty()) {
            memory.giveBack(ready.takeNext());
        }
        return purged;
    }

    /** Drops all messages. No other call may follow. */
    void drop() {
        purge();
        delayed.forEach(memory::giveBack);
        delayed.clear();
        heldLarge.forEach(memory::giveBack);
        heldLarge.clear();
        memory.giveBack(heldSmallBytes);
    }

    long ready() {
        return ready.size();
    }

    long held() {
        return held;
    }

    void restartSearches() {
        ready.restartSearches();
    }

    @Nullable
    QueuedMessage peek(long from) {
        return ready.peek(from);
    }
}
