package io.holdfast.node.message;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the consumer for each message of a logged or temporary queue: of the ready ones with the highest priority, the one that has waited
 * longest. With a single active or a dominant consumer, it is that one or none. Not thread-safe.
 */
public final class ConsumerSelector<C> {
    private final Map<C, Integer> priorities = new LinkedHashMap<>();

    // By priority. No set is empty.
    private final NavigableMap<Integer, Set<C>> oldestFirst = new TreeMap<>(Comparator.reverseOrder());
    private final NavigableMap<Integer, Set<C>> ready = new TreeMap<>(Comparator.reverseOrder());

    /** The oldest of the highest priority comes first. */
    private final List<C> dominant = new ArrayList<>(0);

    private boolean isSingleActive;
    private boolean hasExclusive;
    private @Nullable C active;

    public void setSingleActive(boolean isSingleActive) {
        this.isSingleActive = isSingleActive;
    }

    /** Returns false, and adds nothing, if an exclusive consumer would not be alone. A new consumer is not ready. */
    public boolean add(C consumer, boolean isExclusive, int priority) {
        if (active == null) {
            active = consumer;
            hasExclusive = isExclusive;
        } else if (isExclusive || hasExclusive) {
            return false;
        }
        priorities.put(consumer, priority);
        update(oldestFirst, consumer, true);
        return true;
    }

    /** See {@link ConsumerOptions#isDominant}. The consumer must have been added. */
    public void makeDominant(C consumer) {
        dominant.add(consumer);
        dominant.sort(Comparator.<C>comparingInt(one -> priorities.getOrDefault(one, 0))
                .reversed());
    }

    /** The consumer for which all others wait; null if there is none. */
    private @Nullable C onlyServed() {
        return isSingleActive ? active : dominant.isEmpty() ? null : dominant.get(0);
    }

    /** Returns false if it was no consumer. */
    public boolean remove(C consumer) {
        dominant.remove(consumer);
        update(ready, consumer, false);
        update(oldestFirst, consumer, false);
        if (consumer.equals(active)) {
            active = oldestFirst.isEmpty()
                    ? null
                    : oldestFirst.firstEntry().getValue().iterator().next();
        }
        return priorities.remove(consumer) != null;
    }

    /** A consumer that becomes ready comes last among those of its priority. */
    public void setReady(C consumer, boolean isReady) {
        update(ready, consumer, isReady);
    }

    private void update(Map<Integer, Set<C>> levels, C consumer, boolean isIn) {
        Integer priority = priorities.get(consumer);
        if (priority != null && isIn) {
            levels.computeIfAbsent(priority, any -> new LinkedHashSet<>()).add(consumer);
        } else if (priority != null) {
            levels.computeIfPresent(priority, (any, level) -> level.remove(consumer) && level.isEmpty() ? null : level);
        }
    }

    /**
     * Offers messages one by one, and returns how many were taken. A consumer that declines keeps its place, and gets no further offer in
     * this call. The time depends only on the number of offers.
     *
     * @param offer gives the next message to the consumer, or returns false. It must not change this object
     */
    public int distribute(int messages, Predicate<C> offer) {
        C only = onlyServed();
        if (only != null) {
            Set<C> level = ready.getOrDefault(priorities.get(only), Set.of());
            return level.contains(only) ? roundRobin(Set.of(only), level, messages, offer) : 0;
        }
        int taken = 0;
        for (Iterator<Set<C>> levels = ready.values().iterator(); taken < messages && levels.hasNext(); ) {
            Set<C> level = levels.next();
            taken += roundRobin(level, level, messages - taken, offer);
        }
        return taken;
    }

    private int roundRobin(Set<C> candidates, Set<C> level, int messages, Predicate<C> offer) {
        Deque<C> served = new ArrayDeque<>(1);
        for (Iterator<C> first = candidates.iterator(); served.size() < messages && first.hasNext(); ) {
            C consumer = first.next();
            if (offer.test(consumer)) {
                served.add(consumer);
            }
        }
        int taken = served.size();
        for (C consumer = served.poll(); consumer != null; consumer = served.poll()) {
            if (taken < messages && offer.test(consumer)) {
                taken++;
                served.add(consumer);
            } else { // it has had its last message, and waits from here on
                level.remove(consumer);
                level.add(consumer);
            }
        }
        return taken;
    }

    /** The one that is, or would be, the single active consumer. It stays until it leaves; the oldest of the highest priority follows. */
    public @Nullable C active() {
        return active;
    }

    /** Whether it gets nothing, because another one is the single active consumer. */
    public boolean isStandby(C consumer) {
        return isSingleActive && !consumer.equals(active);
    }

    /** A view in the order of their turns, including standbys. */
    public Iterable<C> ready() {
        return Iterables.concat(ready.values());
    }

    /** Changes the turns within each priority. */
    public void sortReady(Comparator<C> order) {
        ready.replaceAll((priority, level) ->
                new LinkedHashSet<>(level.stream().sorted(order).toList()));
    }

    public int size() {
        return priorities.size();
    }

    public List<C> all() {
        return List.copyOf(priorities.keySet());
    }
}
