package io.holdfast.client;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A transactional id and its active transaction.
 *
 * @param number identifies the active transaction among those of its id; 0 if the id is idle
 * @param beginTime of the active transaction; null if the id is idle
 * @param participants partitions and consumer groups of the active transaction
 * @param lastResult how the last transaction ended; null if none has ended since the id was opened
 * @param useTime when the id was last used
 * @param coordinatorNode id of the node that coordinates the transactional id
 */
public record TransactionStatus(
        String id,
        long producerId,
        int epoch,
        State state,
        Duration timeout,
        long number,
        @Nullable Instant beginTime,
        int participants,
        @Nullable Result lastResult,
        Instant useTime,
        int coordinatorNode) {

    /** Whether a transaction is active, and how far it is. */
    public enum State {
        IDLE,
        OPEN,
        /** The commit is final, and some participants do not know it yet. */
        COMMITTING,
        /** The abort is final, and some participants do not know it yet. */
        ABORTING,
        /** A state that this version of the client does not know. */
        OTHER
    }

    /** How a transaction ended. */
    public enum Result {
        COMMITTED,
        ABORTED,
        /** Aborted by its timeout, or by an operator. */
        EXPIRED
    }
}
