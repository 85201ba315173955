/**
 * Finds the records of a partition by their subjects: with this node's index where that is cheaper, and otherwise by a scan.
 *
 * <p>The index is derived from the log, and each node builds its own in the background. An index in the Raft entries would slow each write,
 * miss the records from before a claim, and need repairs for aborted transactions. This one reads only below the stable offset, where all
 * replicas agree. A read scans whatever the index lacks, so a lost or damaged index costs only time.
 *
 * <p>A row has up to 64 offsets of one subject, and is written once. The search jumps over the sorted subjects to the next one that can
 * match. A read scans instead if it is near the end of the log, if matches are dense, or if its filter matches more than 10,000 subjects.
 * When retention or compaction has removed half of the indexed records, the node builds the rows again and deletes the old ones.
 *
 * <p>The last value of a subject is its last offset below a given one. So all pages, on any replica, describe the same point of the log.
 */
@NullMarked
package io.holdfast.consensus.subject;

import org.jspecify.annotations.NullMarked;
