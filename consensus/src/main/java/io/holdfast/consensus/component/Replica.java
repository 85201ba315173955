package io.holdfast.consensus.component;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * A partition's replica, as its components see it. Any thread. Calls block only for the local disk. Every failure is a {@link Refusal}.
 */
public interface Replica {
    ReplicatedGroup group();

    boolean isOpen();

    /** Whether the replica is closed and its checkpoint includes all entries. */
    boolean isHibernated();

    /** Whether a leader has been known since the replica was opened. */
    boolean isSettled();

    /** Activates the partition if it is hibernated. Completes when a leader is known. */
    CompletableFuture<Void> activate();

    /** Once this completes, a read from this replica sees every write, on any node, that was acknowledged before the call. */
    CompletableFuture<Void> barrier();

    /** The refusal of a replica that does not lead, with a hint to the leader. */
    Refusal notLeader();

    /** The wall clock, in milliseconds since 1970. */
    long nowMs();

    // ---- the component's table

    /** Asks a component's table a short question that does not change it. If the replica is closed, the table is loaded from disk first. */
    default <T extends ReplicatedTable, A> A ask(TableType<T> type, TableQuestion<T, A> question) {
        return ask(type, question, rows -> question.of(type.loader().load(rows)));
    }

    /** Asks the table of an open replica, or the stored rows of a closed one. */
    <T extends ReplicatedTable, A> A ask(TableType<T> type, TableQuestion<T, A> whenOpen, RowsQuestion<A> whenClosed);

    /** Reads the stored rows of a table. */
    @FunctionalInterface
    interface RowsQuestion<A> {
        A of(ComponentRows rows) throws IOException;
    }

    /**
     * Reads a number that the table lets any thread read at any time. Does not wait for the entry that is being applied. A closed replica
     * loads the table once and keeps it, so this suits small tables that are asked often.
     */
    <T extends ReplicatedTable> long number(TableType<T> type, ToLongFunction<T> question);

    /** Writes commands together with other components and with appends. The replica must be open; see {@link #activate}. */
    EntryProposer entries();

    /** Proposes a command. Fails if this replica does not lead. Completes with the reply of the table on this replica. */
    <A extends MessageLite> CompletableFuture<A> propose(TableType<?> type, MessageLite command, Parser<A> reply);

    /** Proposes a command for housekeeping. It does not postpone hibernation, and nobody waits for its result. */
    void proposeQuietly(TableType<?> type, MessageLite command);

    // ---- the partition's records

    ReadableLog log();

    /** The offset that the next record gets. */
    long highWatermark();

    /** The end of the log for readers of committed records: the first offset of the oldest open transaction, or the high watermark. */
    long stableOffset();

    /**
     * Runs {@code wake} once the stable offset is above this offset: immediately, or later on the apply thread. The callback must not block;
     * it only passes the work to another thread.
     *
     * @return cancels the wait; has no effect after {@code wake} has run
     */
    Runnable whenReadable(long offset, Runnable wake);
}
