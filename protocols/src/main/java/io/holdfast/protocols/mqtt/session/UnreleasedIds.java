package io.holdfast.protocols.mqtt.session;

import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The packet ids of QoS 2 that one MQTT connection has not released, if no other connection can repeat their messages. Not thread-safe. */
final class UnreleasedIds {
    /** Above it, the id of a stored message takes only a bit. A client before version 5 may use all 65,535. */
    static final int RECENT_MAX = 256;

    /** The oldest first. */
    private final Map<Integer, CompletableFuture<Void>> recent = new LinkedHashMap<>();

    private final BitSet stored = new BitSet(0);

    /** Calls {@code store}, unless the id has a message that has not failed. */
    CompletableFuture<Void> storeOnce(int packetId, Supplier<CompletableFuture<Void>> store) {
        shrink();
        if (stored.get(packetId)) {
            return CompletableFuture.completedFuture(null);
        }
        return recent.compute(
                packetId, (id, first) -> first == null || first.isCompletedExceptionally() ? store.get() : first);
    }

    /** Returns false if the id was not in use. */
    boolean release(int packetId) {
        boolean wasStored = stored.get(packetId);
        stored.clear(packetId);
        return wasStored || recent.remove(packetId) != null;
    }

    private void shrink() {
        Iterator<Map.Entry<Integer, CompletableFuture<Void>>> oldestFirst =
                recent.entrySet().iterator();
        while (recent.size() > RECENT_MAX) {
            Map.Entry<Integer, CompletableFuture<Void>> oldest = oldestFirst.next();
            if (!oldest.getValue().isDone()) {
                return;
            }
            stored.set(oldest.getKey(), !oldest.getValue().isCompletedExceptionally());
            oldestFirst.remove();
        }
    }
}
