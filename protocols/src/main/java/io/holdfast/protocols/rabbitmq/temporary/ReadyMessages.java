package io.holdfast.protocols.rabbitmq.temporary;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The messages of a temporary queue that wait for a consumer. One that comes back finds its old place. The queue's lock guards them. */
final class ReadyMessages {
    static final Comparator<Entry> BY_DEADLINE = (one, other) -> one.deadline == other.deadline
            ? Long.compare(one.number, other.number)
            : Long.compare(one.deadline, other.deadline);

    private static final Comparator<Entry> BY_TURN = (one, other) -> one.priority == other.priority
            ? Long.compare(one.number, other.number)
            : Integer.compare(other.priority, one.priority);

    private final NavigableSet<Entry> inTurn = new TreeSet<>(BY_TURN);
    private final NavigableSet<Entry> expiring = new TreeSet<>(BY_DEADLINE);
    private long bodyBytes;

    void add(Entry entry) {
        inTurn.add(entry);
        if (entry.deadline != Entry.NEVER) {
            expiring.add(entry);
        }
        bodyBytes += entry.bodyBytes();
    }

    /** There must be one. */
    Entry takeNext() {
        return take(inTurn.first());
    }

    @Nullable
    Entry takeExpired(long now) {
        return nextExpiry() <= now ? take(expiring.first()) : null;
    }

    private Entry take(Entry entry) {
        inTurn.remove(entry);
        expiring.remove(entry);
        bodyBytes -= entry.bodyBytes();
        return entry;
    }

    long nextExpiry() {
        return expiring.isEmpty() ? Entry.NEVER : expiring.first().deadline;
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
