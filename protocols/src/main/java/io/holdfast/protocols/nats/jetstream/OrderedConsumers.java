package io.holdfast.protocols.nats.jetstream;

import io.holdfast.node.gateway.ClientSocket;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The ordered consumers of one connection, which count in its memory. The event loop changes them; any thread may look. */
final class OrderedConsumers {
    private static final int CONSUMER_BYTES = 2 << 10;

    /** The heap of parsed JSON for each of its characters, at most. */
    private static final int JSON_FACTOR = 12;

    private final ClientSocket socket;
    private final Map<ConsumerName, OrderedConsumer> byName = new ConcurrentHashMap<>();

    OrderedConsumers(ClientSocket socket) {
        this.socket = socket;
    }

    private static long heapBytes(ConsumerDeclaration declared) {
        return CONSUMER_BYTES + (long) JSON_FACTOR * declared.json().toString().length();
    }

    /** @throws Refusal if the connection has no memory left */
    void add(OrderedConsumer consumer) {
        if (!byName.containsKey(consumer.name)) {
            socket.takeMemory(heapBytes(consumer.declaration()));
            byName.put(consumer.name, consumer);
        }
    }

    void update(OrderedConsumer consumer, ConsumerDeclaration changed) {
        socket.takeMemory(heapBytes(changed));
        socket.releaseMemory(heapBytes(consumer.declaration()));
        consumer.setDeclaration(changed);
    }

    /** Returns whether there was one. */
    boolean remove(ConsumerName name) {
        OrderedConsumer removed = byName.remove(name);
        if (removed != null) {
            socket.releaseMemory(heapBytes(removed.declaration()));
        }
        return removed != null;
    }

    @Nullable
    OrderedConsumer find(ConsumerName name) {
        return byName.get(name);
    }

    Collection<OrderedConsumer> all() {
        return byName.values();
    }

    List<OrderedConsumer> of(String topic) {
        return all().stream().filter(one -> one.topic().equals(topic)).toList();
    }
}
