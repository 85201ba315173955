package io.holdfast.consensus.queue;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.QueueState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The groups of a partition that keep the order of keys, at its leader. Keeps a {@link KeyedGroup} for each. In memory only; any thread. */
final class KeyedGroups {
    private final QueuePartition partition;
    private final RecordCache.View records;
    private final MemoryShare memory;
    private final Map<Long, KeyedGroup> groups = new ConcurrentHashMap<>();

    KeyedGroups(QueuePartition partition, RecordCache.View records, MemoryShare memory) {
        this.partition = partition;
        this.records = records;
        this.memory = memory;
    }

    /** Null if the group has not started in this partition. */
    <T> @Nullable T ask(
            long groupId,
            QueuePolicy policy,
            MatchingOffsets matches,
            long clockMs,
            long endOfLog,
            BiFunction<KeyedGroup, GroupBacklog, @Nullable T> question) {
        GroupBacklog backlog = partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null ? null : new GroupBacklog(partition, state, policy, matches, clockMs, endOfLog);
        });
        if (backlog == null) {
            return null;
        }
        KeyedGroup group = groups.computeIfAbsent(groupId, id -> new KeyedGroup(records, memory));
        if (!partition.leads()) { // no later call of clear would free its memory
            forget(groupId);
        }
        return question.apply(group, backlog);
    }

    void forget(long groupId) {
        KeyedGroup group = groups.remove(groupId);
        if (group != null) {
            group.close();
        }
    }

    void clear() {
        groups.keySet().forEach(this::forget);
    }
}
