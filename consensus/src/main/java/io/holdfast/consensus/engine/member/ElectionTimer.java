package io.holdfast.consensus.engine.member;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Tells a follower when it has been without a leader for so long that it should stand for election. One thread at a time. */
final class ElectionTimer {
    private static final int TRIAL_DOUBLINGS_MAX = 2;

    private final MemberOutput out;
    private final Timing timing;
    private final RandomGenerator random;
    /** Time at which the leader last mentioned this group. */
    private long leaderSeenMs;
    /** Time since which there has been no reason to stand for election. */
    private long startedMs;

    private long timeoutMs;
    /** Until this time, the election in which this member last voted may still succeed. */
    private long electingUntilMs = Long.MIN_VALUE;

    /** Trials since this member has last voted or heard a leader. */
    private int trials;

    private long graceMs;

    ElectionTimer(MemberOutput out, Timing timing, RandomGenerator random, long nowMs) {
        this.out = out;
        this.timing = timing;
        this.random = random;
        restart(nowMs);
    }

    /** Stretches all timeouts by the same factor, so that they stay far enough apart to prevent split votes. */
    void setGraceMs(long millis) {
        graceMs = millis;
    }

    long graceMs() {
        return graceMs;
    }

    void restart(long nowMs) {
        restart(random.nextLong(timing.electionMin(), timing.electionMax()), nowMs);
    }

    void restart(long newTimeoutMs, long nowMs) {
        startedMs = nowMs;
        timeoutMs = newTimeoutMs;
    }

    /** For a member that should soon ask whether it would win an election. */
    void restartForTrial(long nowMs) {
        restart(timing.retry() + random.nextLong(timing.retry()), nowMs);
    }

    /** This member asks whether it would win an election. It asks again after pauses that double, because a node can have thousands. */
    void tried(long nowMs) {
        long pauseMs = timing.retry() << trials;
        trials = Math.min(trials + 1, TRIAL_DOUBLINGS_MAX);
        restart(pauseMs + random.nextLong(pauseMs), nowMs);
    }

    /** This member has voted, for itself or for another one. */
    void voted(long nowMs) {
        trials = 0;
        electingUntilMs = nowMs + timing.electionMin();
        restart(nowMs);
    }

    /** Whether this member has voted so recently that the election may still succeed. */
    boolean isElecting(long nowMs) {
        return nowMs - graceMs < electingUntilMs;
    }

    /** The leader has sent a message about this group. */
    void leaderSeen(long nowMs) {
        trials = 0;
        leaderSeenMs = nowMs;
        electingUntilMs = Long.MIN_VALUE;
        restart(nowMs);
    }

    void excludePause(long pauseMs, long nowMs) {
        leaderSeenMs = Math.min(leaderSeenMs + pauseMs, nowMs);
    }

    /** Whether the leader was heard from so recently that no other member should depose it. */
    boolean hears(String leader, long nowMs) {
        return nowMs - silentSince(leader) < timing.electionMin() + graceMs;
    }

    /** @param leader null if none is known */
    boolean hasEnded(@Nullable String leader, long nowMs) {
        return nowMs - silentSince(leader) >= timeoutMs + timeoutMs * graceMs / timing.electionMin();
    }

    private long silentSince(@Nullable String leader) {
        return leader == null
                ? startedMs
                : Math.max(startedMs, Math.min(out.heardMs(leader), leaderSeenMs + timing.leadershipMax()));
    }
}
