/**
 * The index of the timestamps that producers gave to the records of a partition.
 *
 * <p>Kafka's clients look up offsets by the timestamps of producers, which can be in any order. {@code TimestampTable} therefore divides a
 * log into at most 1,024 spans of at least 256 KiB, and keeps the largest timestamp of each. A search reads only the spans that can have
 * the answer. Removed records need no update, because the number is only an upper bound. Older records are indexed in memory when a search
 * needs them.
 */
@NullMarked
package io.holdfast.consensus.timestamp;

import org.jspecify.annotations.NullMarked;
