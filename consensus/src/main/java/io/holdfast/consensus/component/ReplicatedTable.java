package io.holdfast.consensus.component;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Replicated state of a partition, in addition to the records in its log: its queue groups, for example. Committed Raft entries change it
 * in the same way on every replica. A change must therefore depend only on the table and the entry, not on clocks, random numbers or
 * settings.
 *
 * <p>A replica stores its tables with each checkpoint. After a restart it loads them from the last checkpoint and applies the later entries
 * again. To copy a replica, the rows are copied unchanged. The replica's state lock guards all calls.
 */
public interface ReplicatedTable {
    /**
     * Applies a command that this component has proposed.
     *
     * @return the answer for the caller that proposed it; null if there is none
     * @throws IOException if this version does not know the command; the replica stops
     */
    default @Nullable MessageLite apply(ByteString command, AppliedEntry entry) throws IOException {
        throw new IOException("the component has no commands in this version");
    }

    /**
     * Adds the changes since the last checkpoint to the update that stores the next one. If the update fails, the replica stops, so no
     * table is asked twice for the same changes. Later entries may be applied before the update is written.
     */
    void store(ComponentRows rows, Update checkpoint) throws IOException;

    /** Roughly the heap that the table takes, if clients can make it grow. Called several times per second. */
    default long heapBytes() {
        return 0;
    }

    /** The heap of changed rows that the next checkpoint frees. Any thread, without the state lock. */
    default long changedBytes() {
        return 0;
    }

    /** Called when the update of the last {@link #store} is on disk. */
    default void checkpointStored() throws IOException {}

    /**
     * Called for each batch that is appended to the log, before the next batch of its entry is decided. Called often, so it must be quick.
     *
     * @param records fewer than the batch has if its first ones were stored before
     */
    default void batchAppended(BatchHeader batch, long firstOffset, int records) {}

    /**
     * Called when the partition continues without its majority, so that later entries may be lost. Clients and other partitions still hold
     * the ids that those entries have issued. The table must never issue them again.
     */
    default void recovered(Recovery recovery, long nowMs) throws IOException {}

    /** Called when the partition's log has a new start offset. */
    default void logTrimmed(long startOffset) {}

    /** Called for each range of records that an abort has removed from the log, before {@link #transactionEnded}. */
    default void recordsAborted(long fromOffset, long untilOffset) {}

    /**
     * Called when a transaction is committed or aborted, after the records of an aborted one were removed. An end can be repeated or late,
     * and the transaction may have written nothing here. A table therefore acts only on what it holds under this producer id and number.
     */
    default void transactionEnded(TransactionEnd end, AppliedEntry entry) throws IOException {}
}
