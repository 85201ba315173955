package io.holdfast.consensus.component;

import org.jspecify.annotations.Nullable;

/** Supplies the commands of a component, one at a time: each command is decided after the previous one has been applied. Any thread. */
public interface CommandSource {
    /**
     * Decides the next command for a Raft entry that is being built. If it returns a command, the caller must report the outcome.
     *
     * @param mayBlock whether this call may read from disk. If not, only requests that need no such reads are considered
     * @return null if there is nothing to write, or if a command of this source is in flight
     */
    @Nullable
    Proposal next(boolean mayBlock);

    /** Whether requests wait for a command. Returns at once. */
    boolean hasRequests();

    /** Whether a caller waits for records that are being appended. Returns at once. */
    boolean awaitsAppends();

    /**
     * Whether small appends must wait, because their entry needs a command and the outcome of the last one is not handled yet. The source
     * then proposes them. Returns at once.
     */
    boolean delaysAppends();
}
