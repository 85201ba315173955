package io.holdfast.consensus.memory;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A cache that fills a share, and gives borrowed memory back when another share is short. The least recently used values go first. Any thread. */
public final class BudgetedCache<K, V> {
    private final MemoryShare share;
    private final ToLongFunction<V> bytesOf;
    private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);

    public BudgetedCache(MemoryShare share, ToLongFunction<V> bytesOf) {
        this.share = share;
        this.bytesOf = bytesOf;
        share.onShortage(this::shrink);
    }

    public synchronized @Nullable V get(K key) {
        return values.get(key);
    }

    /** Does nothing with a value that is larger than the room which the cache can make. */
    public synchronized void put(K key, V value) {
        remove(key);
        long bytes = bytesOf.applyAsLong(value);
        long room = share.used() + share.available();
        if (bytes <= room) {
            evictTo(room - bytes);
            values.put(key, value);
            share.take(bytes);
        }
    }

    public synchronized void remove(K key) {
        V value = values.remove(key);
        if (value != null) {
            share.release(bytesOf.applyAsLong(value));
        }
    }

    private synchronized void shrink() {
        evictTo(share.guaranteedBytes());
    }

    private void evictTo(long bytes) {
        for (Iterator<V> oldestFirst = values.values().iterator(); share.used() > bytes && oldestFirst.hasNext(); ) {
            share.release(bytesOf.applyAsLong(oldestFirst.next()));
            oldestFirst.remove();
        }
    }
}
