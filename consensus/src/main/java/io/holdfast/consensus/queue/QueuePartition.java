package io.holdfast.consensus.queue;

import io.holdfast.consensus.Leadership;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.EntryProposer;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.storage.log.LogSlice;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What {@link QueueCoordinator} needs from its partition. Any thread; every failure is a {@link Refusal}. */
public interface QueuePartition extends Leadership {
    /** Identifies the partition. */
    GroupId group();

    /** The wall clock that sets append times, in milliseconds since 1970. */
    long nowMs();

    /** Activates the partition if it is hibernated. Completes when a leader is known. */
    CompletableFuture<Void> whenActive();

    /** Writes commands. */
    EntryProposer entries();

    /** Asks the replicated state a short question, under the state lock. */
    <T> T ask(Function<QueueTable, T> question);

    /** Reads committed records. */
    LogSlice read(long offset, long untilOffset, int bytesMax);

    /** Finds the records that a selective group wants. */
    interface Finder {
        /**
         * Does a limited amount of work, and may read from disk. The result begins at {@code from}, covers at least one offset, and ends at
         * {@code until} at the latest.
         *
         * @param until above {@code from}, and at most the stable offset
         * @param max most matches to return
         */
        MatchingOffsets find(long from, long until, int max);
    }

    /** Finds the records that match the filter of a group. The name of the topic is the subject of records without one. */
    Finder finder(QueuePolicy policy);

    /** Whether the topic is a stream that no longer has this record. */
    boolean isRemoved(long offset);

    /**
     * The records that a restore or a mirror has copied.
     *
     * @param end 0 if there are none
     * @param areNewer whether they are newer than the positions of the groups, as after a forced promotion
     */
    record Copied(long end, boolean areNewer) {}

    Copied copied();

    /** Index of the last Raft entry that this replica has applied. */
    long appliedIndex();

    /** The first offset that is not deleted. */
    long firstOffset();

    /** The first offset that queue groups can read. The records from {@link #firstOffset} to here exist, but only in the tier. */
    long localStart();

    long highWatermark();

    /** The end of the log for queue groups: the first offset of the oldest open transaction, or the high watermark. */
    long stableOffset();

    /** The offset after the last record before this offset that exists, or the start of the log. */
    long recordsEnd(long untilOffset);

    /** How many records exist in [from, until), at most. May read from disk. */
    long records(long from, long until);

    /** Asks the open transactions a short question, under the state lock. */
    <T> T askTransactions(Function<OpenTransactions, T> question);

    /** Offset of the first record appended at or after this time. The high watermark if there is none. */
    long offsetAt(long timeMs);

    /** Runs {@code wake} once the stable offset is above this offset. The callback must not block. */
    Runnable whenReadable(long offset, Runnable wake);
}
