package io.holdfast.node.consumer;

import io.holdfast.consensus.raft.GroupId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The trims of this node that rely on positions of consumer groups. A group can move back after its position was read, so a seek waits for
 * these trims, and then checks the start of the log. In memory only, because a former leader cannot trim. Any thread.
 */
public final class PendingTrims {
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final Map<GroupId, CompletableFuture<?>> byPartition = new ConcurrentHashMap<>();

    /** Call it before the positions are read. */
    public void add(GroupId partition, CompletableFuture<?> trim) {
        CompletableFuture<?> all =
                byPartition.merge(partition, trim.handle((ok, failure) -> null), CompletableFuture::allOf);
        all.thenRun(() -> byPartition.remove(partition, all));
    }

    /** Never fails. */
    CompletableFuture<?> whenDone(GroupId partition) {
        return byPartition.getOrDefault(partition, DONE);
    }
}
