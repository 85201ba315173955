package io.holdfast.consensus.queue.state;

import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.internal.v1.DeadRecord;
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
     */
    record Limit(int max, RunPhase givenUp) {
        static Limit of(int max, boolean discards, boolean parks) {
            return new Limit(
                    max,
                    parks ? RunPhase.RUN_PHASE_PARKED : discards ? RunPhase.RUN_PHASE_DONE : RunPhase.RUN_PHASE_DEAD);
        }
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
            die(run, failed);
        }
    }

    /** @param failed status of the run including its last failure */
    void die(StatusRange run, Status failed) {
        Status.Failure failure = failed.failure();
        if (failure == null) {
            throw new IllegalStateException("a record cannot die without a failure");
        }
        for (long offset = run.from(); offset < run.to(); offset++) {
            dead.add(DeadRecord.newBuilder()
                    .setOffset(offset)
                    .setDelivered(failed.delivered())
                    .setFailed(failed.failed())
                    .setFirstFailureMs(failure.firstMs())
                    .setLastFailureMs(failure.lastMs())
                    .setReason(failure.reason())
                    .setMember(failed.member()));
        }
        progress.set(run, Status.DEAD);
    }
}
