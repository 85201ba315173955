/**
 * Scheduled records: the replicated schedule of a partition, and the leader's part, which appends records when they are due.
 *
 * <p>A hidden record in the log would block those behind it, or make offsets readable out of order. So {@code ScheduleTable} keeps
 * scheduled records in RocksDB, sorted by time. When one is due, {@code ScheduleCoordinator} proposes an entry that removes it from the
 * table and appends it in one step. So it is appended once, and readers see an ordinary record. A timer wheel or files by minute would only
 * repeat what a sorted table does.
 *
 * <p>Each scheduled record is a batch of its own, so that it can be appended or cancelled alone.
 *
 * <p>Its bytes are in the Raft log and not in a segment, where they would stay as long as the topic keeps its records. Only a record above
 * {@code limits.batch-size} goes through a segment, because no command can hold it. Each replica copies it into the table.
 *
 * <p>A replica writes the rows without a flush, before the next checkpoint. After a crash, a row counts only if its number is below the
 * checkpoint's. The copy of another cluster's record keeps its number, so its key has a second number for this purpose.
 *
 * <p>A node's own transaction can schedule records. They are staged: their rows exist, but the table passes over them until the commit, and
 * deletes them after an abort. Clients cannot do this, because the staged positions are in memory.
 *
 * <p>A prepared record is a scheduled record that is never due: see docs/design/prepared.md.
 *
 * <p>If the partition hibernates, its last leader activates it shortly before a record is due. If that node fails to, any other node does.
 */
@NullMarked
package io.holdfast.consensus.schedule;

import org.jspecify.annotations.NullMarked;
