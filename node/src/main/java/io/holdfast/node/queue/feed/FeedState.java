package io.holdfast.node.queue.feed;

import io.holdfast.internal.v1.Attendance;
import io.holdfast.internal.v1.FeedTerms;
import java.util.concurrent.CompletableFuture;

/** The state of one feed at the leader of a partition. Only the tasks of its {@link FeedCoordinator} use it. */
final class FeedState {
    final String member;

    Attendance attendance = Attendance.getDefaultInstance();

    /** Of the latest list of held leases. */
    long epoch;

    /** Whether the feed knows of all its leases, as far as this leader can tell. */
    boolean isReconciled;

    /** Completes when all calls so far that can lease or release records for the feed have ended. It never fails. */
    CompletableFuture<?> busy = CompletableFuture.completedFuture(null);

    /** The feed with the lowest value has waited longest for records. */
    long servedTurn;

    /** Ticks since the last call. Unlike time, they do not pass while this node is paused. */
    int silentTicks;
    /** Whether a seek has ended its consumer. A bound feed never gets another one. */
    boolean isSought;

    FeedState(String member) {
        this.member = member;
    }

    void busyWith(CompletableFuture<?> call) {
        CompletableFuture<?> ended = call.handle((result, failure) -> null);
        busy = busy.isDone() ? ended : CompletableFuture.allOf(busy, ended);
    }

    boolean isDominant() {
        return attendance.getConsumers() > 0 && attendance.getTerms().getDominant();
    }

    int priority() {
        return attendance.getCandidate().getPriority();
    }

    boolean isBound() {
        return attendance.getTerms().hasBound();
    }

    boolean isSticky() {
        return attendance.getTerms().getSticky();
    }

    /** A program can use a new selector for each request, so such feeds must not pile up. */
    boolean isUnusedWithTerms() {
        return attendance.getConsumers() == 0
                && !attendance.getTerms().equals(FeedTerms.getDefaultInstance())
                && silentTicks > 1
                && busy.isDone();
    }
}
