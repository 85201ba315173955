package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Whether a partition's replica is open or closed. An open replica takes part in its Raft group. A closed replica answers reads from its
 * last checkpoint. It is hibernated if that checkpoint includes all entries of its Raft log.
 *
 * <p>Any thread may ask for the state and may report that a leader is known. Only one thread at a time opens or closes the replica. Nothing
 * here is stored.
 */
final class ReplicaLifecycle {
    /** One immutable object holds the whole state, so that a reader never sees a partial change. */
    private sealed interface Phase {}

    /** @param isSettled whether a leader has been known since the replica was opened */
    private record Open(PartitionMachine machine, boolean isSettled) implements Phase {}

    /**
     * @param isHibernated false while Raft is being opened or closed, and if the checkpoint lacks an entry
     * @param failure why the replica could not be opened, or that it was deleted; null otherwise
     */
    private record Closed(
            HibernatedLog log,
            boolean isHibernated,
            @Nullable String failure) implements Phase {}

    /** Deleted while it was open. A call that still has the replica asks its closed state machine. */
    private record Deleted(PartitionMachine machine, String reason) implements Phase {}

    private final ReplicatedGroup group;
    /** Changed under this object's lock. */
    private volatile Phase phase;

    ReplicaLifecycle(ReplicatedGroup group, HibernatedLog log, boolean isHibernated) {
        this.group = group;
        this.phase = new Closed(log, isHibernated, null);
    }

    // ---- questions

    boolean isOpen() {
        return phase instanceof Open;
    }

    boolean isSettled() {
        return phase instanceof Open open && open.isSettled;
    }

    boolean isHibernated() {
        return phase instanceof Closed closed && closed.isHibernated;
    }

    /** Whether, at some moment during this call, the replica is hibernated and its log ends at {@code end}. */
    @SuppressWarnings("ReferenceEquality") // each hibernation creates a new object, even with equal content
    boolean hibernatesAt(EntryId end) {
        ClosedState before = group.closedState();
        boolean isHibernated = phase instanceof Closed closed && closed.isHibernated && closed.failure == null;
        return before.end().equals(end) && isHibernated && group.closedState() == before;
    }

    /** Why the replica cannot be used; null if it can be used. */
    @Nullable
    String damage() {
        return switch (phase) {
            case Open open -> {
                String damage = open.machine.damage();
                yield damage != null ? damage : group.isAlive() ? null : "the replica has stopped";
            }
            case Deleted deleted -> deleted.reason;
            case Closed closed -> closed.failure;
        };
    }

    boolean isCopying() {
        return phase instanceof Open open && open.machine.isCopying();
    }

    /** Whether the open replica has stopped by itself. */
    boolean hasStopped() {
        return phase instanceof Open open && open.machine.damage() == null && !group.isAlive();
    }

    /** Null if the replica is closed. */
    @Nullable
    PartitionMachine machine() {
        return phase instanceof Open open ? open.machine : null;
    }

    /** @param <E> a failure other than a disk error */
    interface Question<S, T, E extends Exception> {
        T of(S source) throws IOException, E;
    }

    /** Asks the state machine of an open replica, or the stored state of a closed one. */
    <T, E extends Exception> T ask(Question<PartitionMachine, T, E> whenOpen, Question<HibernatedLog, T, E> whenClosed)
            throws IOException, E {
        return switch (phase) {
            case Open open -> whenOpen.of(open.machine);
            case Deleted deleted -> whenOpen.of(deleted.machine);
            case Closed closed -> whenClosed.of(closed.log);
        };
    }

    /** Closes the files of a closed replica if no read has used them for this long. */
    void closeIfUnused(long idleNanos) throws IOException {
        if (phase instanceof Closed closed) {
            closed.log.closeIfUnused(idleNanos);
        }
    }

    // ---- changes

    /** Called before Raft opens. After that, the replica may vote and receive entries. */
    synchronized void opening() {
        if (phase instanceof Closed closed) {
            closed.log.freeze();
            phase = new Closed(closed.log, false, null);
        }
    }

    void opened(PartitionMachine machine) throws IOException {
        replace(new Open(machine, false));
    }

    synchronized void deleted(String reason) {
        if (phase instanceof Open open) {
            phase = new Deleted(open.machine, reason);
        } else {
            failed(reason);
        }
    }

    /** Called when the replica could not be opened. */
    synchronized void failed(String reason) {
        if (phase instanceof Closed closed) {
            closed.log.freeze();
            phase = new Closed(closed.log, closed.isHibernated, reason);
        }
    }

    /**
     * Called before Raft closes.
     *
     * @param frozen answers reads until the replica is closed
     * @param hold makes appends wait; never runs at the same time as an action of {@link #ifOpen}
     */
    synchronized void closing(HibernatedLog frozen, Runnable hold) {
        hold.run();
        phase = new Closed(frozen, false, null);
    }

    /** Called after Raft has closed. Nothing changes the log any more. */
    void closed(HibernatedLog log) throws IOException {
        String failure = phase instanceof Closed closed ? closed.failure : null;
        replace(new Closed(log, log.appliedIndex() == group.closedState().end().index(), failure));
    }

    private void replace(Phase next) throws IOException {
        Phase before;
        synchronized (this) {
            before = phase;
            phase = next;
        }
        if (before instanceof Closed closed) {
            closed.log.close();
        }
    }

    /** Records that a leader is known. Returns false if the replica has been closed meanwhile. */
    synchronized boolean settle() {
        if (phase instanceof Open open) {
            phase = new Open(open.machine, true);
            return true;
        }
        return false;
    }

    /** Runs the action if the replica is open. The replica stays open while the action runs. */
    synchronized boolean ifOpen(Runnable action) {
        if (phase instanceof Open) {
            action.run();
            return true;
        }
        return false;
    }
}
