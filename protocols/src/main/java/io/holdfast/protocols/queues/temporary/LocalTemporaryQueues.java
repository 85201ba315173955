package io.holdfast.protocols.queues.temporary;

import io.holdfast.v1.DeclaredQueue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The temporary AMQP and STOMP queues of this node. Each exists from its first use until its declaration is gone. Any thread. */
final class LocalTemporaryQueues implements AutoCloseable {
    private final QueueRows rows;
    private final QueueContext context;
    private final Map<Long, MemoryQueue> byId = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    LocalTemporaryQueues(QueueRows rows, QueueContext context) {
        this.rows = rows;
        this.context = context;
        context.metrics().gauge("queues", byId::size);
    }

    /** Null if this node has no such queue. */
    @Nullable
    MemoryQueue open(String namespace, String name, long id) {
        MemoryQueue open = byId.get(id);
        if (open != null) {
            return open;
        }
        DeclaredQueue row = row(namespace, name, id);
        if (row == null) {
            return null;
        }
        MemoryQueue queue = byId.computeIfAbsent(
                id, any -> new MemoryQueue(row.getDeclaration(), rows.takeDeclarer(row), context, () -> delete(row)));
        // The news of its removal can have come before the queue was in the map.
        if (row(namespace, name, id) == null) {
            removed(id);
            return null;
        }
        queue.advance();
        return queue;
    }

    private @Nullable DeclaredQueue row(String namespace, String name, long id) {
        DeclaredQueue row = isClosed ? null : rows.find(namespace, name);
        return row != null && row.getQueueId() == id ? row : null;
    }

    /** The queue stays in the map until its row is gone, so that no call opens it again. */
    private void delete(DeclaredQueue row) {
        rows.delete(row).thenRun(() -> {
            MemoryQueue queue = byId.get(row.getQueueId());
            if (queue != null) {
                queue.close();
            }
        });
    }

    /** The row is gone, and {@link QueueRows#find} shows that. */
    void removed(long id) {
        MemoryQueue queue = byId.remove(id);
        if (queue != null) {
            queue.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        byId.keySet().forEach(this::removed);
    }
}
