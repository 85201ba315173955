/**
 * Key compaction: finds superseded records, and tracks how far a partition is compacted.
 *
 * <p>If each replica compacted by itself, a reader that changes replicas could see a deleted key again. So a Raft entry removes records.
 *
 * <p>The leader finds the replaced records ({@code CompactionPass}), and proposes their offsets. With a rule instead of offsets, replicas
 * would have to read records to apply the entry, and two versions could differ. Each replica marks the offsets as removed
 * ({@code RemovedOffsets}), and readers skip them. Each replica later rewrites its segments ({@code SegmentRewrite}). It waits for
 * {@code storage.compaction-lag}, because followers that are behind still need the old bytes.
 *
 * <p>A scan to a fixed end could miss a key whose old record is removed while the new one is behind that end. So records younger than
 * {@code compaction.after} replace nothing. The time of tombstones starts with the pass that removed the older records of their keys. From
 * feature level 2 on, a partition remembers at most 1,000 passes, and joins close ones. Tombstones then stay up to 0.4% longer.
 */
@org.jspecify.annotations.NullMarked
package io.holdfast.consensus.compaction;
