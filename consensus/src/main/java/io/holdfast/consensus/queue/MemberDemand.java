package io.holdfast.consensus.queue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The groups of a partition in which a member has room for more records. A new record of such a group counts as delivered, although its lease
 * takes a moment. It therefore neither expires nor overflows for {@link #GRACE_MS}. A member has room from when it waits for records until it
 * has got all that it asked for, or stops asking. In memory only; any thread.
 */
public final class MemberDemand {
    static final long GRACE_MS = 1000;
    /** A member begins to wait a moment after it has made room. */
    private static final long LEAD_MS = 100;
    /** A member that asks for so many records at once probably has room for more. */
    private static final int PAGE_RECORDS = 100;

    private final LongSupplier wallMs;
    private final Map<Long, Map<String, Member>> groups = new HashMap<>();
    private long cleanedMs;

    private static final class Member {
        int waits;
        long sinceMs;
        long untilMs;

        boolean hasRoom(long nowMs) {
            return waits > 0 || untilMs > nowMs;
        }
    }

    MemberDemand(LongSupplier wallMs) {
        this.wallMs = wallMs;
    }

    /** Notes that a new member is about to ask for records. Those that have expired by now are not for it. */
    public synchronized void expect(long groupId, String member) {
        member(groupId, member, 0).untilMs = wallMs.getAsLong() + GRACE_MS;
    }

    /** Notes that a member wants no more records. */
    public synchronized void left(long groupId, String member) {
        Map<String, Member> members = groups.get(groupId);
        if (members != null) {
            members.remove(member);
        }
    }

    /** Notes that a member waits until the future completes. */
    void waits(long groupId, String name, CompletableFuture<List<LeasedRecord>> ready) {
        Member member;
        synchronized (this) {
            member = member(groupId, name, LEAD_MS);
            member.waits++;
        }
        ready.whenComplete((leased, failure) -> {
            synchronized (this) {
                member.waits--;
                if (failure instanceof CancellationException) {
                    member.untilMs = 0;
                } else if (leased == null || leased.isEmpty()) {
                    member.untilMs = wallMs.getAsLong() + GRACE_MS;
                }
            }
        });
    }

    private Member member(long groupId, String name, long leadMs) {
        long nowMs = wallMs.getAsLong();
        if (Math.abs(nowMs - cleanedMs) > GRACE_MS) {
            cleanedMs = nowMs;
            groups.values().forEach(members -> members.values().removeIf(member -> !member.hasRoom(nowMs)));
            groups.values().removeIf(Map::isEmpty);
        }
        Member member = groups.computeIfAbsent(groupId, id -> new HashMap<>()).computeIfAbsent(name, n -> new Member());
        if (!member.hasRoom(nowMs)) {
            member.sinceMs = nowMs - leadMs;
        }
        return member;
    }

    synchronized boolean hasRoom(long groupId, String name) {
        Member member = groups.getOrDefault(groupId, Map.of()).get(name);
        return member != null && member.hasRoom(wallMs.getAsLong());
    }

    /** Notes how many records a member gets. */
    synchronized void served(long groupId, String name, int asked, int got) {
        Member member = groups.getOrDefault(groupId, Map.of()).get(name);
        long nowMs = wallMs.getAsLong();
        if (member != null && member.hasRoom(nowMs)) {
            member.untilMs = got < asked || asked >= PAGE_RECORDS ? nowMs + GRACE_MS : 0;
        }
    }

    /** Which records have expired for a group now. */
    synchronized TimeToLive timeToLive(long groupId, BacklogPolicy policy) {
        long nowMs = wallMs.getAsLong();
        long sinceMs = TimeToLive.NEVER;
        if (policy.isSwept()) {
            for (Member member : groups.getOrDefault(groupId, Map.of()).values()) {
                sinceMs = member.hasRoom(nowMs) ? Math.min(sinceMs, member.sinceMs) : sinceMs;
            }
        }
        return new TimeToLive(policy, nowMs, Math.max(sinceMs, nowMs - GRACE_MS));
    }
}
