package io.holdfast.consensus.queue;

import io.holdfast.consensus.Timer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Deals the ready records of one group to its waiting members, one each in turn. Otherwise the member that asks first would get a whole
 * burst. A member keeps its place while it is away for a moment between two requests. Any thread. Not stored.
 */
final class MemberTurns {
    /** After this time, the share of an absent member goes to the others. */
    static final long ABSENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The same for a member that was woken, or has just got records. It is almost sure to ask again. */
    static final long EXPECTED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Timer timer;
    private final Runnable wake;

    /** The next in turn comes first. */
    private final Map<String, Member> members = new LinkedHashMap<>();

    private boolean isWakeScheduled;

    private static final class Member {
        private final String name;
        private int room = 1;
        private int share;
        private int requests;
        private boolean isExpected;
        private boolean hasWaited;
        private long seenNanos;

        Member(String name) {
            this.name = name;
        }

        boolean isGone(long nowNanos) {
            return requests == 0 && nowNanos - seenNanos >= (isExpected ? EXPECTED_NANOS : ABSENCE_NANOS);
        }
    }

    /** @param wake checks which waiting members can get records */
    MemberTurns(Timer timer, Runnable wake) {
        this.timer = timer;
        this.wake = wake;
    }

    /** Notes how many records a member wants, and that it is here until the future completes. */
    synchronized void asks(String name, int recordsMax, CompletableFuture<?> answer) {
        Member member = seen(name);
        member.room = recordsMax;
        member.share = Math.min(member.share, recordsMax);
        begin(member, answer);
    }

    /** Notes that a member waits until the future completes. */
    synchronized void waits(String name, CompletableFuture<?> wait) {
        Member member = seen(name);
        member.room = Math.max(1, member.room);
        member.hasWaited = true;
        begin(member, wait);
    }

    private void begin(Member member, CompletableFuture<?> request) {
        member.requests++;
        member.isExpected = false;
        request.whenComplete((ok, failure) -> ended(member, failure != null));
    }

    /** A member that has got all that it wanted leaves the line. */
    private synchronized void ended(Member member, boolean hasFailed) {
        member.seenNanos = timer.nanoTime();
        member.isExpected |= member.share > 0;
        if (--member.requests > 0) {
            member.room = Math.max(1, member.room);
        } else if (hasFailed || member.room == 0) {
            members.remove(member.name, member);
        }
    }

    private Member seen(String name) {
        Member member = members.computeIfAbsent(name, Member::new);
        member.seenNanos = timer.nanoTime();
        members.values().removeIf(one -> one.isGone(member.seenNanos));
        return member;
    }

    /** How many of the ready records are for a member. */
    synchronized int share(String name, long ready) {
        Member asking = seen(name);
        Deque<Member> line = new ArrayDeque<>();
        long left = ready;
        for (Member member : members.values()) {
            member.share = (int) Math.min(member.share, left);
            left -= member.share;
            if (member.share < member.room && (member.hasWaited || member.requests > 0 || member == asking)) {
                line.add(member);
            }
        }
        for (; left > 0 && !line.isEmpty(); left--) {
            Member next = line.remove();
            members.remove(next.name);
            members.put(next.name, next);
            if (++next.share < next.room) {
                line.add(next);
            }
        }
        if (asking.share == 0 && ready > 0 && !isWakeScheduled) {
            isWakeScheduled = true;
            timer.schedule(this::wakeOthers, ABSENCE_NANOS / 2);
        }
        return asking.share;
    }

    private void wakeOthers() {
        synchronized (this) {
            isWakeScheduled = false;
        }
        wake.run();
    }

    synchronized void served(String name, int records) {
        Member member = seen(name);
        member.share = 0;
        member.room = Math.max(0, member.room - records);
        member.isExpected = records > 0;
    }
}
