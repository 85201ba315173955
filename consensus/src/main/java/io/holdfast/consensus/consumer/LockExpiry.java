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
    private Map<GroupLock, Long> firstSeenMs = Map.of();

    private record GroupLock(String group, PartitionLock lock) {}

    /** The operations that free such locks. */
    synchronized List<ConsumerGroupOperation> expired(ConsumerGroupTable table, long nowMs) {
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
