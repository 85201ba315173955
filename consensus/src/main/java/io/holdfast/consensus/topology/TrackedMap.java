package io.holdfast.consensus.topology;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A sorted map whose versions share their entries, so a change costs O(log n). It remembers the keys of its latest changes. A reader that
 * keeps an older version therefore finds the differences without visiting all entries. Immutable.
 */
public final class TrackedMap<K extends Comparable<? super K>, V> {
    private static final int TRAIL_MIN = 64;

    private final TreePMap<K, V> entries;
    private final @Nullable Change<K> latest;

    /** Gets each key whose value differs. One of the values is null if the key is new or gone. */
    @FunctionalInterface
    public interface Difference<V> {
        void found(@Nullable V before, @Nullable V after);
    }

    /** Its identity stands for a version of the map. */
    private static final class Change<K> {
        final K key;
        final @Nullable Change<K> previous;
        final int trail;

        Change(K key, @Nullable Change<K> previous) {
            this.key = key;
            this.previous = previous;
            this.trail = previous == null ? 1 : previous.trail + 1;
        }
    }

    private TrackedMap(TreePMap<K, V> entries, @Nullable Change<K> latest) {
        this.entries = entries;
        this.latest = latest;
    }

    public static <K extends Comparable<? super K>, V> TrackedMap<K, V> empty() {
        return new TrackedMap<>(TreePMap.<K, V>empty(), null);
    }

    public @Nullable V get(K key) {
        return entries.get(key);
    }

    public int size() {
        return entries.size();
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** In the order of their keys. */
    public Collection<V> values() {
        return entries.values();
    }

    /** The values of this key and of all later ones, in order. */
    public Collection<V> from(K key) {
        return entries.tailMap(key, true).values();
    }

    public TrackedMap<K, V> with(K key, V value) {
        return changed(key, entries.plus(key, value));
    }

    public TrackedMap<K, V> without(K key) {
        return entries.containsKey(key) ? changed(key, entries.minus(key)) : this;
    }

    /** A trail that has outgrown the map starts again. It thus takes no more memory than the entries, and full comparisons stay rare. */
    private TrackedMap<K, V> changed(K key, TreePMap<K, V> next) {
        boolean isLong = latest != null && latest.trail >= Math.max(TRAIL_MIN, next.size());
        return new TrackedMap<>(next, new Change<>(key, isLong ? null : latest));
    }

    /** Reports how this map differs from any other one, in the order of the keys. Values are compared by identity. */
    public void diff(TrackedMap<K, V> older, Difference<V> difference) {
        for (K key : keysChangedSince(older)) {
            V before = older.get(key);
            V after = get(key);
            if (before != after) {
                difference.found(before, after);
            }
        }
    }

    private Set<K> keysChangedSince(TrackedMap<K, V> older) {
        Set<K> keys = new TreeSet<>();
        Change<K> change = latest;
        while (change != null && change != older.latest) {
            keys.add(change.key);
            change = change.previous;
        }
        if (change == null) {
            keys.addAll(older.entries.keySet());
            keys.addAll(entries.keySet());
        }
        return keys;
    }
}
