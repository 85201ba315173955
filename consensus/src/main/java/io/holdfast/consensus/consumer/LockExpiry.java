package io.holdfast.consensus.consumer;

import io.holdfast.internal.v1.ConsumerGroupLocks;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.PartitionLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the locks that this replica has seen unchanged for their whole duration. It compares no clocks of different nodes. A renewal changes
 * the version of a lock, so an expiry that is applied after it has no effect. In memory only. Any thread.
 */
final class LockExpiry {
    private static final long SEARCH_MS = 1_000;

    private Map<GroupLock, Long> firstSeenMs = Map.of();
    private long nextSearchMs;

    private record GroupLock(String group, PartitionLock lock) {}

    /** The operations that free such locks. It searches once a second while there are locks, and so repeats one that has failed. */
    synchronized List<ConsumerGroupOperation> expired(ConsumerGroupTable table, long nowMs) {
        if (hasLocks() && nowMs < nextSearchMs) {
            return List.of();
        }
        nextSearchMs = nowMs + SEARCH_MS;
        Map<GroupLock, Long> seen = new HashMap<>();
        List<ConsumerGroupOperation> operations = new ArrayList<>();
        for (ConsumerGroupState state : table.states()) {
            for (PartitionLock lock : state.locks().all()) {
                GroupLock key = new GroupLock(state.name(), lock);
                long sinceMs = firstSeenMs.getOrDefault(key, nowMs);
                seen.put(key, sinceMs);
                if (nowMs - sinceMs >= lock.getDurationMs()) {
                    operations.add(GroupCommands.operation(state.name())
                            .setLocks(ConsumerGroupLocks.newBuilder().addFreed(lock))
                            .build());
                }
            }
        }
        firstSeenMs = seen;
        return operations;
    }

    /** As of the last search. */
    synchronized boolean hasLocks() {
        return !firstSeenMs.isEmpty();
    }
}
