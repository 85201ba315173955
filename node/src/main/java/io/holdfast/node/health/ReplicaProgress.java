package io.holdfast.node.health;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_BEHIND;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_LEADERLESS;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.v1.ReplicaState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one replica of this node is in sync. Under load a follower always lacks some entries, so lag is measured in time: the most
 * complete log of the other replicas is a target that this log must reach soon. One thread.
 */
final class ReplicaProgress {
    /** A replica stays in sync while it reaches each target, and finds a leader, within this time. */
    static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    /** Any other replica must reach a target within this time. The difference keeps the state from flapping. */
    static final long CATCH_UP_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private ReplicaState state = REPLICA_STATE_IN_SYNC;
    private boolean isAwaited;
    /** The commit index at which the log has caught up since the node was away. Null once it is applied. */
    private @Nullable Long toApply;

    private @Nullable Target target;
    private @Nullable Long leaderlessSince;

    /** @param isOfMajority whether so many replicas have answered that the end includes all committed entries */
    record Target(EntryId end, boolean isOfMajority, long askedNanos) {}

    /** @param isAwaited whether the replica may have missed entries while its node was away */
    ReplicaProgress(boolean isAwaited) {
        this.isAwaited = isAwaited;
    }

    ReplicaState state() {
        return state;
    }

    /** Whether the replica has not yet caught up with a majority, and applied those entries, since its node was away. */
    boolean isAwaited() {
        return isAwaited || toApply != null;
    }

    /** Whether nothing is pending, so that the next examination can wait. */
    boolean isSettled() {
        return state == REPLICA_STATE_IN_SYNC && !isAwaited() && target == null && leaderlessSince == null;
    }

    /** Records a state that needs no comparison of logs. */
    void set(ReplicaState evident) {
        state = evident;
        target = null;
        leaderlessSince = null;
    }

    /** Precedes each {@link #compare}. After a start, a replica applies again all that follows its checkpoint, and cannot lead until then. */
    void noteApplied(long appliedIndex, long committedIndex) {
        if (isAwaited()) {
            // A forced recovery can shorten the log.
            long needed = isAwaited || toApply == null ? committedIndex : Math.min(toApply, committedIndex);
            toApply = appliedIndex < needed ? needed : null;
        }
    }

    /**
     * Records an examination of a voting replica.
     *
     * @param end of its log
     * @param seeksLeader whether it is open and knows no leader
     * @param latest what the other replicas have just answered; null if an answer is missing
     */
    void compare(EntryId end, boolean seeksLeader, @Nullable Target latest, long nowNanos) {
        boolean isTrusted = !isAwaited && state == REPLICA_STATE_IN_SYNC;
        Target pending = target;
        boolean isLate =
                pending != null && nowNanos - pending.askedNanos > (isTrusted ? LAG_NANOS_MAX : CATCH_UP_NANOS_MAX);
        Target reached =
                reaches(end, latest) ? latest : reaches(end, pending) && (isTrusted || !isLate) ? pending : null;
        if (reached != null) {
            isAwaited &= seeksLeader || !reached.isOfMajority;
            target = null;
        } else if (pending == null || isLate) {
            target = latest;
        }
        state = reached != null || (isTrusted && !isLate) ? REPLICA_STATE_IN_SYNC : REPLICA_STATE_BEHIND;
        watchLeader(seeksLeader, nowNanos);
    }

    private static boolean reaches(EntryId end, @Nullable Target target) {
        return target != null && end.compareTo(target.end) >= 0;
    }

    private void watchLeader(boolean seeksLeader, long nowNanos) {
        if (!seeksLeader) {
            leaderlessSince = null;
        } else if (leaderlessSince == null) {
            leaderlessSince = nowNanos;
        } else if (nowNanos - leaderlessSince > LAG_NANOS_MAX) {
            state = REPLICA_STATE_LEADERLESS;
        }
    }
}
