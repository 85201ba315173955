package io.holdfast.protocols.rabbitmq.temporary;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which consumer of a queue gets the next message: of those with room and the highest priority, the one that has waited longest.
 * With a single active consumer, it is that one or none. It stays until it leaves, and the oldest of the highest priority follows, as in a
 * logged queue. Not thread-safe.
 */
final class Turns<C> {
    private final String queue;
    private final boolean isSingleActive;
    /** All consumers, oldest first. */
    private final Map<C, Integer> priorities = new LinkedHashMap<>();

    private final NavigableMap<Integer, Set<C>> withRoom = new TreeMap<>(Comparator.reverseOrder());
    private boolean hasExclusive;
    /** Null if the queue has no single active consumer. */
    private @Nullable C active;

    Turns(String queue, boolean isSingleActive) {
        this.queue = queue;
        this.isSingleActive = isSingleActive;
    }

    /** @throws Refusal if this consumer or another is exclusive */
    void add(C consumer, boolean isExclusive, int priority) {
        if (hasExclusive) {
            throw refusal("it has an exclusive consumer");
        }
        if (isExclusive && isSingleActive) {
            throw refusal("a queue with a single active consumer takes no exclusive one");
        }
        if (isExclusive && !priorities.isEmpty()) {
            throw refusal("it has consumers, so it takes no exclusive one");
        }
        hasExclusive = isExclusive;
        priorities.put(consumer, priority);
        if (isSingleActive && active == null) {
            active = consumer;
        }
    }

    private Refusal refusal(String why) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_CONSUMER_EXCLUSIVE, "queue '" + queue + "' in exclusive use: " + why);
    }

    /** False if it was no consumer. */
    boolean remove(C consumer) {
        setRoom(consumer, false);
        boolean wasConsumer = priorities.remove(consumer) != null;
        hasExclusive &= !wasConsumer;
        if (consumer.equals(active)) {
            active = successor();
        }
        return wasConsumer;
    }

    private @Nullable C successor() {
        return priorities.entrySet().stream()
                .reduce((older, newer) -> newer.getValue() > older.getValue() ? newer : older)
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    /** A consumer that had no room goes to the end of its line. */
    void setRoom(C consumer, boolean hasRoom) {
        Integer priority = priorities.get(consumer);
        if (priority == null) {
            return;
        }
        Set<C> line = withRoom.computeIfAbsent(priority, any -> new LinkedHashSet<>());
        if (hasRoom) {
            line.add(consumer);
        } else {
            line.remove(consumer);
        }
        if (line.isEmpty()) {
            withRoom.remove(priority);
        }
    }

    /** Takes the chosen one out of its line, until {@link #setRoom} is called for it. */
    @Nullable
    C next() {
        if (withRoom.isEmpty()) {
            return null;
        }
        C next = active != null
                ? active
                : withRoom.firstEntry().getValue().iterator().next();
        if (!withRoom.getOrDefault(priorities.get(next), Set.of()).contains(next)) {
            return null;
        }
        setRoom(next, false);
        return next;
    }

    int size() {
        return priorities.size();
    }

    List<C> all() {
        return List.copyOf(priorities.keySet());
    }
}
