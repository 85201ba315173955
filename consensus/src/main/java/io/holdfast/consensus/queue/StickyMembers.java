package io.holdfast.consensus.queue;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The members that share the sticky keys of each group in a partition. They outlast hibernation, and a new leader learns them from their requests. Any thread. */
final class StickyMembers {
    /** Longer than a member waits in one request. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Seen(String selector, long nanos) {}

    private final Table<Long, String, Seen> members = HashBasedTable.create();

    synchronized void seen(long groupId, String member, String selector, long nanos) {
        members.put(groupId, member, new Seen(selector, nanos));
    }

    synchronized boolean hasAny(long groupId) {
        return members.containsRow(groupId);
    }

    synchronized void left(long groupId, String member) {
        members.remove(groupId, member);
    }

    /**
     * The members with the same selector.
     *
     * @param holders of leases. They keep their keys while they are silent
     */
    synchronized Set<String> with(long groupId, String selector, Set<String> holders, long nanos) {
        Map<String, Seen> ofGroup = members.row(groupId);
        ofGroup.entrySet()
                .removeIf(one -> nanos - one.getValue().nanos > SILENCE_NANOS && !holders.contains(one.getKey()));
        return Set.copyOf(Maps.filterValues(ofGroup, seen -> seen.selector.equals(selector))
                .keySet());
    }

    /** Does not rely on the state of a group in the partition, which another leader may have removed. */
    synchronized void forgetDeleted(QueuePolicies policies) {
        members.rowKeySet().removeIf(groupId -> policies.isDeleted(groupId));
    }
}
