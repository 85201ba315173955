package io.holdfast.consensus.consumer;

import io.holdfast.internal.v1.ConsumerGroupLocks;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.PartitionLock;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The locks of one group. Replicated state, so a new coordinator grants no partition twice. Not thread-safe. */
final class PartitionLocks {
    private final Map<Key, PartitionLock> locks = new LinkedHashMap<>(0);

    private record Key(String topic, int partition) {
        static Key of(PartitionLock lock) {
            return new Key(lock.getTopic(), lock.getPartition());
        }
    }

    void put(PartitionLock lock) {
        locks.put(Key.of(lock), lock);
    }

    Collection<PartitionLock> all() {
        return Collections.unmodifiableCollection(locks.values());
    }

    boolean isFree(PartitionLock wanted) {
        return !locks.containsKey(Key.of(wanted));
    }

    void apply(ConsumerGroupLocks change, long version, ConsumerGroupResult.Builder result) {
        for (PartitionLock freed : change.getFreedList()) {
            PartitionLock held = locks.get(Key.of(freed));
            if (held != null
                    && held.getHolder().equals(freed.getHolder())
                    && (freed.getVersion() == 0 || freed.getVersion() == held.getVersion())) {
                locks.remove(Key.of(freed));
            }
        }
        for (int i = 0; i < change.getTakenCount(); i++) {
            PartitionLock wanted = change.getTaken(i);
            if (locks.getOrDefault(Key.of(wanted), wanted).getHolder().equals(wanted.getHolder())) {
                put(wanted.toBuilder().setVersion(version).build());
            } else {
                result.addRefused(i);
            }
        }
    }
}
