package io.holdfast.consensus.queue;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The members whose leases have expired lately. Waiting members race for a ready record, and one at the leader's node always wins. If it
 * hangs, no other would ever get its records. So such members must wait longer than the others. Any thread. Not stored.
 */
final class LapsedMembers {
    static final long HEAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Longer than the usual retry delays, after which the record returns. */
    private static final long REMEMBERED_MS = TimeUnit.MINUTES.toMillis(15);

    private static final int MEMBERS_MAX = 256;

    private record Member(long groupId, String name) {}

    private final LongSupplier clockMs;

    /** The oldest is first. */
    private final Map<Member, Long> lapsedMs = new LinkedHashMap<>();

    LapsedMembers(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    void add(long groupId, String name) {
        long now = clockMs.getAsLong();
        Member member = new Member(groupId, name);
        synchronized (this) {
            lapsedMs.remove(member);
            lapsedMs.put(member, now);
            if (lapsedMs.size() > MEMBERS_MAX) {
                lapsedMs.remove(lapsedMs.keySet().iterator().next());
            }
        }
    }

    /** Those of these waiters whose lease has expired later than that of another in their group, which may have had none expire. */
    Set<ReadyWaiters.Waiter> behindOthers(List<ReadyWaiters.Waiter> waiters) {
        if (waiters.size() < 2) {
            return Set.of();
        }
        long oldest = clockMs.getAsLong() - REMEMBERED_MS;
        synchronized (this) {
            lapsedMs.values().removeIf(ms -> ms < oldest);
            if (lapsedMs.isEmpty()) {
                return Set.of();
            }
            Map<Long, Long> best = new HashMap<>();
            waiters.forEach(waiter -> best.merge(waiter.groupId, lastMs(waiter), Math::min));
            return waiters.stream()
                    .filter(waiter -> lastMs(waiter) > best.getOrDefault(waiter.groupId, Long.MAX_VALUE))
                    .collect(Collectors.toSet());
        }
    }

    private long lastMs(ReadyWaiters.Waiter waiter) {
        return lapsedMs.getOrDefault(new Member(waiter.groupId, waiter.member), Long.MIN_VALUE);
    }
}
