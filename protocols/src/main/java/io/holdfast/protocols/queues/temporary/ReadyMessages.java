package io.holdfast.protocols.queues.temporary;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a temporary AMQP or STOMP queue that wait for a consumer. One that comes back finds its old place. The queue's lock guards
 * them.
 */
final class ReadyMessages {
    static final Comparator<QueuedMessage> BY_DEADLINE = (one, other) -> one.deadline == other.deadline
            ? Long.compare(one.number, other.number)
            : Long.compare(one.deadline, other.deadline);

    /** A search that has missed more of them starts again. */
    private static final int OUT_OF_TURN_MAX = 64;

    /** By position. */
    private final NavigableMap<Long, QueuedMessage> inTurn = new TreeMap<>();

    private final NavigableSet<QueuedMessage> expiring = new TreeSet<>(BY_DEADLINE);
    private long bodyBytes;

    /** The highest position so far. */
    private long lastPosition;

    /** Counts the events after which searches must look back: messages that came out of turn, and restarts. */
    private long changes;

    /** The positions of the latest messages that came out of turn, since the last restart. */
    private final Deque<Long> outOfTurn = new ArrayDeque<>(0);

    /** One consumer's look for the messages that it wants. It passes over each of the others once. */
    static final class Search {
        private final Predicate<QueuedMessage> wants;
        private long from;
        private long changes;

        /** Positions before {@link #from} that have got a message since. */
        private final NavigableSet<Long> behind = new TreeSet<>();

        Search(Predicate<QueuedMessage> wants) {
            this.wants = wants;
        }
    }

    void restartSearches() {
        changes++;
        outOfTurn.clear();
    }

    @Nullable
    QueuedMessage takeNext(Search search) {
        catchUp(search);
        while (!search.behind.isEmpty()) {
            QueuedMessage entry = inTurn.get(search.behind.pollFirst());
            if (entry != null && search.wants.test(entry)) {
                return take(entry);
            }
        }
        for (QueuedMessage entry = peek(search.from); entry != null; entry = peek(search.from)) {
            if (search.wants.test(entry)) {
                return take(entry);
            }
            search.from = entry.position() + 1;
        }
        return null;
    }

    private void catchUp(Search search) {
        long missed = changes - search.changes;
        search.changes = changes;
        if (missed > outOfTurn.size() || missed + search.behind.size() > OUT_OF_TURN_MAX) {
            search.from = 0;
            search.behind.clear();
            return;
        }
        for (Iterator<Long> latest = outOfTurn.descendingIterator(); missed > 0; missed--) {
            long position = latest.next();
            if (position < search.from) {
                search.behind.add(position);
            }
        }
    }

    @Nullable
    QueuedMessage peek(long from) {
        Map.Entry<Long, QueuedMessage> first = inTurn.ceilingEntry(from);
        return first == null ? null : first.getValue();
    }

    void add(QueuedMessage entry) {
        if (entry.position() <= lastPosition) {
            changes++;
            outOfTurn.add(entry.position());
            if (outOfTurn.size() > OUT_OF_TURN_MAX) {
                outOfTurn.remove();
            }
        }
        lastPosition = Math.max(lastPosition, entry.position());
        inTurn.put(entry.position(), entry);
        if (entry.deadline != QueuedMessage.NEVER) {
            expiring.add(entry);
        }
        bodyBytes += entry.bodyBytes();
    }

    /** There must be one. */
    QueuedMessage takeNext() {
        return take(inTurn.firstEntry().getValue());
    }

    @Nullable
    QueuedMessage takeExpired(long now) {
        return nextExpiry() <= now ? take(expiring.first()) : null;
    }

    private QueuedMessage take(QueuedMessage entry) {
        inTurn.remove(entry.position());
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
