package io.holdfast.protocols.rabbitmq.temporary;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a temporary AMQP or STOMP queue that wait for a consumer. One that comes back finds its old place. The queue's lock guards
 * them.
 */
final class ReadyMessages {
    static final Comparator<QueuedMessage> BY_DEADLINE = (one, other) -> one.deadline == other.deadline
            ? Long.compare(one.number, other.number)
            : Long.compare(one.deadline, other.deadline);

    private static final Comparator<QueuedMessage> BY_TURN = (one, other) -> one.priority == other.priority
            ? Long.compare(one.number, other.number)
            : Integer.compare(other.priority, one.priority);

    private final NavigableSet<QueuedMessage> inTurn = new TreeSet<>(BY_TURN);
    private final NavigableSet<QueuedMessage> expiring = new TreeSet<>(BY_DEADLINE);
    private long bodyBytes;

    void add(QueuedMessage entry) {
        inTurn.add(entry);
        if (entry.deadline != QueuedMessage.NEVER) {
            expiring.add(entry);
        }
        bodyBytes += entry.bodyBytes();
    }

    /** There must be one. */
    QueuedMessage takeNext() {
        return take(inTurn.first());
    }

    @Nullable
    QueuedMessage takeExpired(long now) {
        return nextExpiry() <= now ? take(expiring.first()) : null;
    }

    private QueuedMessage take(QueuedMessage entry) {
        inTurn.remove(entry);
        expiring.remove(entry);
        bodyBytes -= entry.bodyBytes();
        return entry;
    }

    long nextExpiry() {
        return expiring.isEmpty() ? QueuedMessage.NEVER : expiring.first().deadline;
    }

    boolean isEmpty() {
        return inTurn.isEmpty();
    }

    int size() {
        return inTurn.size();
    }

    long bodyBytes() {
        return bodyBytes;
    }
}
