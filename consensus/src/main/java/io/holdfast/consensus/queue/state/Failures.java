package io.holdfast.consensus.queue.state;

import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.QueueDrop;
import io.holdfast.internal.v1.RunPhase;

/**
 * What a failure does to a record of a queue group: the record is delivered again, until it has failed too often. Stateless; changes the
 * group's state for the apply thread.
 */
final class Failures {
    private final Progress progress;
    private final DeadLetters dead;

    /**
     * How often a record may fail.
     *
     * @param max number of failures at which the group gives the record up
     * @param givenUp phase of the record from then on
     * @param routedAs the cause that an exchange gets with a dead record; unspecified if the record goes to the dead-letter topic
     */
    record Limit(int max, RunPhase givenUp, DeathCause routedAs) {
        static Limit of(int max, boolean discards, boolean parks, DeathCause routedAs) {
            return new Limit(
                    max,
                    parks ? RunPhase.RUN_PHASE_PARKED : discards ? RunPhase.RUN_PHASE_DONE : RunPhase.RUN_PHASE_DEAD,
                    routedAs);
        }
    }

    static DeathCause routedAs(boolean routes, DeathCause cause) {
        return routes ? cause : DeathCause.DEATH_CAUSE_UNSPECIFIED;
    }

    Failures(Progress progress, DeadLetters dead) {
        this.progress = progress;
        this.dead = dead;
    }

    /**
     * Adds a failure to leased records.
     *
     * @param dueMs queue clock: time of the next delivery; 0 for at once
     */
    void add(StatusRange run, Limit limit, long dueMs, AppliedEntry entry, String reason) {
        RunPhase next = dueMs > 0 ? RunPhase.RUN_PHASE_WAITING : RunPhase.RUN_PHASE_READY;
        Status failed = run.status().failed(next, dueMs, entry, reason);
        if (failed.failed() < limit.max) {
            progress.set(run, failed);
        } else if (limit.givenUp == RunPhase.RUN_PHASE_PARKED) {
            progress.set(run, run.status().failed(limit.givenUp, 0, entry, reason));
        } else if (limit.givenUp == RunPhase.RUN_PHASE_DONE) {
            progress.set(run, Status.DONE);
        } else {
            die(run, failed, limit.routedAs);
        }
    }

    /** @param failed status of the run including its last failure */
    void die(StatusRange run, Status failed, DeathCause routedAs) {
        Status.Failure failure = failed.failure();
        if (failure == null) {
            throw new IllegalStateException("a record cannot die without a failure");
        }
        bury(run, failed, failure, routedAs);
    }

    /** Makes dead letters of records that have expired or overflowed. That does not count as a failure. */
    void drop(StatusRange run, QueueDrop drop, AppliedEntry entry) {
        Status.Failure before = run.status().failure();
        Status.Failure last = new Status.Failure(
                before == null ? entry.nowMs() : before.firstMs(),
                entry.nowMs(),
                entry.index(),
                drop.getCause() == DeathCause.DEATH_CAUSE_EXPIRED ? "expired" : "maxlen");
        bury(run, run.status(), last, routedAs(drop.getRoutesDead(), drop.getCause()));
    }

    private void bury(StatusRange run, Status failed, Status.Failure failure, DeathCause routedAs) {
        for (long offset = run.from(); offset < run.to(); offset++) {
            dead.add(DeadRecord.newBuilder()
                    .setOffset(offset)
                    .setDelivered(failed.delivered())
                    .setFailed(failed.failed())
                    .setFirstFailureMs(failure.firstMs())
                    .setLastFailureMs(failure.lastMs())
                    .setReason(failure.reason())
                    .setRoutedAs(routedAs)
                    .setMember(failed.member()));
        }
        progress.set(run, Status.DEAD);
    }
}
