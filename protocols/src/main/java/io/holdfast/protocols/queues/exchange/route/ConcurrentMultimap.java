package io.holdfast.protocols.queues.exchange.route;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Sets of values by key, for one writer and many readers. An empty set takes no memory. */
final class ConcurrentMultimap<K, V> {
    private final Map<K, Set<V>> byKey = new ConcurrentHashMap<>();

    void add(K key, V value) {
        byKey.computeIfAbsent(key, unknown -> ConcurrentHashMap.newKeySet(1)).add(value);
    }

    void remove(K key, V value) {
        Set<V> values = byKey.get(key);
        if (values != null && values.remove(value) && values.isEmpty()) {
            byKey.remove(key);
        }
    }

    Set<V> get(K key) {
        return byKey.getOrDefault(key, Set.of());
    }
}
