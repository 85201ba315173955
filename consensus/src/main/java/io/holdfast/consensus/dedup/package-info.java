/**
 * The message ids that a partition remembers, to store a record only once even if several clients send it repeatedly.
 *
 * <p>All replicas must agree at each entry whether an id is known, and there can be millions of ids. So {@code DedupTable} keeps them as
 * numbered rows in RocksDB, which are written like scheduled records. Hash tables in memory would forget ids early, and make checkpoints
 * large.
 *
 * <p>A row has 128 bits of the id's SHA-256, so nobody can construct an id that is taken for another one.
 *
 * <p>An id that is used again after its window gets a second number, which links to the first. So a replica that replays its log finds the
 * number that was valid then.
 *
 * <p>Each entry that adds ids also moves a lower limit, below which ids are unknown. So replicas forget ids at the same entry. The command
 * contains the window, because the topic's settings belong to another Raft group.
 *
 * <p>Only its window limits the table. Each step that reads or deletes many rows works in parts of a fixed size, so the heap does not
 * depend on the number of ids.
 *
 * <p>The leader appends a batch whole if it can contain no duplicate, and otherwise record by record. Each replica checks again.
 */
@NullMarked
package io.holdfast.consensus.dedup;

import org.jspecify.annotations.NullMarked;
