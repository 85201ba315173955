/**
 * The transactions in which a partition takes part: which of its records are not committed yet, and which transactions have ended.
 *
 * <p>A participant is a partition, or a shard of consumer groups.
 *
 * <p>A participant is enlisted before its first write. {@code TransactionGate} asks the coordinator, and gets a stamp with the
 * transaction's number and deadline. The write carries the stamp, and the participant refuses it if it has applied the end of that number.
 * So no participant can hold a transaction that the coordinator has finished. The number is needed besides the epoch because older Kafka
 * clients keep their epoch.
 *
 * <p>Participants forget ended numbers by deadline. They keep the latest forgotten deadline, and refuse every stamp up to it. This bounds
 * memory without trusting clocks.
 *
 * <p>An abort removes its records with the replicated removal that compaction uses. Rejected: Kafka's marker records and lists of aborted
 * transactions. Every reader, queue group and backup would have to filter, and offsets would count more than records. The price is a gap at
 * the end of a log, over which Kafka's clients need help.
 *
 * <p>Kafka's transactional attribute is cleared when a batch is appended, because older Java clients and backups refuse it.
 *
 * <p>A split does not wait for open transactions. They could not write the moved keys, and would expire. Readers of the new partition wait
 * for the parent instead.
 *
 * <p>Offsets are staged in the group's shard, and checked against the member's ownership at that moment. A commit cannot fail afterwards,
 * so the next owner of the partition waits until the staged offsets have ended. Rejected: a second check at the commit, which needs a
 * further round.
 *
 * <p>A settlement freezes its lease in the input partition until the end. The record cannot be delivered again while its results may still
 * commit.
 */
@NullMarked
package io.holdfast.consensus.transaction;

import org.jspecify.annotations.NullMarked;
