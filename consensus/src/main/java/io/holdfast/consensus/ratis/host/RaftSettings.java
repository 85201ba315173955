package io.holdfast.consensus.ratis.host;

import java.time.Duration;

/**
 * @param electionTimeoutMin a follower starts an election if it receives nothing for a random time between this and the maximum; leaders
 *     send heartbeats at half of this interval
 * @param entryBytesMax largest Raft entry including its batches, except for one with a single large payload; the log of the metadata has a
 *     buffer of this size
 * @param checkpointEntries a replica takes a checkpoint after this many entries
 * @param logSegmentBytes size at which a file of the metadata's Raft log is closed; the log is purged in whole files
 * @param logEntriesKept entries before the checkpoint that stay in that log for followers that lag slightly
 */
public record RaftSettings(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        int entryBytesMax,
        long checkpointEntries,
        long logSegmentBytes,
        long logEntriesKept) {
    public RaftSettings {
        if (electionTimeoutMin.compareTo(Duration.ofMillis(50)) < 0
                || electionTimeoutMax.compareTo(electionTimeoutMin) <= 0) {
            throw new IllegalArgumentException(
                    "election timeouts must be at least 50 ms, and the minimum below the maximum: " + electionTimeoutMin
                            + " to " + electionTimeoutMax);
        }
        if (entryBytesMax < 64 << 10 || entryBytesMax > 64 << 20) {
            throw new IllegalArgumentException("entryBytesMax must be 64 KiB to 64 MiB, not " + entryBytesMax);
        }
        if (logSegmentBytes < 1 << 10) {
            throw new IllegalArgumentException("logSegmentBytes must be at least 1 KiB, not " + logSegmentBytes);
        }
        if (checkpointEntries < 1 || logEntriesKept < 0) {
            throw new IllegalArgumentException("checkpointEntries must be positive and logEntriesKept not negative");
        }
    }
}
