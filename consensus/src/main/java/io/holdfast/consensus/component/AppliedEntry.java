package io.holdfast.consensus.component;

/**
 * The Raft entry that contains a command, and the state of the log after the entry's appends. Equal on every replica.
 *
 * @param index Raft index of the entry
 * @param term in which a leader proposed the entry
 * @param nowMs the partition's clock, in milliseconds since 1970; it never decreases
 * @param localStart first offset on the disk. Earlier records are deleted, or in the tier
 * @param logEnd offset of the next record
 * @param transactions those of the partition, including the changes of the commands before this one
 */
public record AppliedEntry(
        long index, long term, long nowMs, long localStart, long logEnd, PartitionTransactions transactions) {
    /** The end of the log for readers of committed records. */
    public long stableOffset() {
        return transactions.stableOffset(logEnd);
    }
}
