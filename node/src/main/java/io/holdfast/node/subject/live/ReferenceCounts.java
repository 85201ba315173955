package io.holdfast.node.subject.live;

import java.util.IdentityHashMap;
import java.util.Map;

/** Counts the references to objects, by their identity. Any thread. */
public final class ReferenceCounts {
    private final Map<Object, Integer> counts = new IdentityHashMap<>();

    /** Returns whether it is the first reference. */
    public synchronized boolean add(Object content) {
        return counts.merge(content, 1, Integer::sum) == 1;
    }

    /** Returns whether it was the last reference. */
    public synchronized boolean remove(Object content) {
        return counts.compute(content, (same, count) -> count == 1 ? null : count - 1) == null;
    }

    public synchronized int of(Object content) {
        return counts.getOrDefault(content, 0);
    }
}
