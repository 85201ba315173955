package io.holdfast.consensus.queue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * For each exclusive group, the only member that currently gets records from this partition. It stays active until it has settled all its
 * records and has sent no request for {@link #SILENCE_NANOS}. Any thread. Not stored: a new leader determines the active member from the
 * open leases.
 */
final class ActiveMembers {
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Turn(String member, long seenNanos) {}

    private final Map<Long, Turn> turns = new HashMap<>();

    synchronized void seen(long groupId, String member, long nanos) {
        Turn turn = turns.get(groupId);
        if (turn != null && turn.member.equals(member)) {
            turns.put(groupId, new Turn(member, nanos));
        }
    }

    /**
     * Whether this member is the active one. If no member is active, this one becomes active.
     *
     * @param holders members that hold leases
     */
    synchronized boolean isActive(long groupId, String member, List<String> holders, long nanos) {
        if (!holders.isEmpty() && !holders.contains(member)) {
            return false;
        }
        Turn turn = turns.get(groupId);
        if (turn == null || nanos - turn.seenNanos > SILENCE_NANOS || holders.contains(member)) {
            turns.put(groupId, new Turn(member, nanos));
            return true;
        }
        return turn.member.equals(member);
    }

    /** Ends the turn of a member at once, if it has the turn. */
    synchronized void left(long groupId, String member) {
        turns.computeIfPresent(groupId, (id, turn) -> turn.member.equals(member) ? null : turn);
    }

    synchronized void forget(long groupId) {
        turns.remove(groupId);
    }

    synchronized void clear() {
        turns.clear();
    }
}
