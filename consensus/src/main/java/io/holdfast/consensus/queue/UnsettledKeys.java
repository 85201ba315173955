package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.record.KeyHash;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that a new partition must hold back: those of which the group has an unsettled record in the partition that was split, from
 * before the split. One instance per request; any thread. Reads from disk.
 */
final class UnsettledKeys {
    /** With more unsettled records, it would take too long to read their keys. */
    static final int RECORDS_MAX = 10_000;

    private final QueuePolicy policy;
    private final long endOffset;
    private final List<StatusRange> runs = new ArrayList<>();

    /** @param endOffset at which this partition was split */
    UnsettledKeys(QueuePolicy policy, long endOffset) {
        this.policy = policy;
        this.endOffset = endOffset;
    }

    /**
     * Looks for the records. Call it under the lock that guards the state; the other methods need no lock.
     *
     * @param state null if the group has not started in this partition
     * @param begin offset at which the group would start
     */
    void look(@Nullable QueueState state, long begin, MatchingOffsets matches) {
        if (state != null) {
            for (StatusRange run : state.runs().within(state.floor(), endOffset)) {
                if (holdsKey(run.status().phase())) {
                    runs.add(run);
                }
            }
        }
        runs.addAll(matches.narrow(QueueState.orUnstarted(state, begin).untouched(0, endOffset)));
    }

    private boolean holdsKey(RunPhase phase) {
        return switch (phase) {
            case RUN_PHASE_READY, RUN_PHASE_LEASED -> true;
            // Even if later records of the key may pass: two members would get the key when the retry is due.
            case RUN_PHASE_WAITING, RUN_PHASE_PARKED -> policy.isKeyed();
            default -> false;
        };
    }

    /**
     * Reads the keys.
     *
     * @param firstHash lowest {@link KeyHash} of the new partition. All higher ones moved with it, because a new partition gets the upper
     *     part of a range
     */
    HeldKeys read(RecordCache.View records, long firstHash) {
        if (runs.stream().mapToLong(StatusRange::length).sum() > RECORDS_MAX) {
            return HeldKeys.ALL;
        }
        Set<Long> hashes = new HashSet<>();
        for (StatusRange run : runs) {
            for (long offset = run.from(); offset < run.to(); offset++) {
                RecordCache.Found found = records.at(offset);
                byte[] key = found == null ? null : found.record().key();
                if (key != null && KeyHash.of(key) >= firstHash) {
                    hashes.add(HeldKeys.hash(key));
                }
            }
        }
        return new HeldKeys(false, hashes);
    }
}
