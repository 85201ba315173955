package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.PeekedRecords.Peeked;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.record.WallClock;
import io.holdfast.v1.RecordPhase;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads unsettled records of a group without leasing them. One instance per request; any thread. Reads from disk. */
final class Peek {
    /** Most records examined per request. The caller then continues with another request, because many records may be expired. */
    private static final int LOOKED_AT_MAX = 20_000;

    private final PeekTerms terms;
    private final RecordCache.View records;
    private final long clockMs;
    private final boolean isSelective;
    private final long wallMs = WallClock.millis();
    private final List<Peeked> found = new ArrayList<>();
    private long bytes;
    private int lookedAt;

    /** Where the next request continues if this one reads all its ranges. */
    private long continueAt = PeekedRecords.NO_MORE;

    /** @param clockMs time of the queue clock */
    Peek(PeekTerms terms, RecordCache.View records, long clockMs, boolean isSelective) {
        this.isSelective = isSelective;
        this.terms = terms;
        this.records = records;
        this.clockMs = clockMs;
    }

    /**
     * The ranges of records to read. Call it under the lock that guards the state; the other methods need no lock.
     *
     * @param state null if the group has not started in this partition
     * @param begin offset at which the group would start
     */
    List<StatusRange> runs(@Nullable QueueState state, long begin, long endOfLog, MatchingOffsets matches) {
        List<StatusRange> runs = new ArrayList<>();
        if (state != null) {
            for (StatusRange run : state.runs().within(terms.fromOffset(), Long.MAX_VALUE)) {
                if (isWanted(run.status())) {
                    runs.add(run);
                }
            }
        }
        if (isWanted(Status.UNTOUCHED)) {
            QueueState group = QueueState.orUnstarted(state, begin);
            long end = isSelective
                    ? Math.min(endOfLog, matches.until(Math.max(terms.fromOffset(), group.next())))
                    : endOfLog;
            runs.addAll(matches.narrow(group.untouched(terms.fromOffset(), end)));
            continueAt = end < endOfLog ? end : PeekedRecords.NO_MORE;
        }
        return runs;
    }

    private boolean isWanted(Status status) {
        return terms.phases().contains(phase(status));
    }

    private RecordPhase phase(Status status) {
        return switch (status.phase()) {
            case RUN_PHASE_READY -> RecordPhase.RECORD_PHASE_READY;
            case RUN_PHASE_LEASED -> RecordPhase.RECORD_PHASE_LEASED;
            case RUN_PHASE_WAITING ->
                QueueState.isReady(status, clockMs) ? RecordPhase.RECORD_PHASE_READY : RecordPhase.RECORD_PHASE_WAITING;
            case RUN_PHASE_PARKED -> RecordPhase.RECORD_PHASE_PARKED;
            case RUN_PHASE_DEAD -> RecordPhase.RECORD_PHASE_DEAD;
            default -> RecordPhase.RECORD_PHASE_SETTLED;
        };
    }

    PeekedRecords read(List<StatusRange> runs) {
        for (StatusRange run : runs) {
            long offset = run.from();
            while (offset < run.to()) {
                if (found.size() == terms.recordsMax() || lookedAt == LOOKED_AT_MAX) {
                    return new PeekedRecords(found, offset);
                }
                lookedAt++;
                RecordCache.Found record = records.at(offset);
                boolean isHeld = run.status().phase() == RunPhase.RUN_PHASE_LEASED
                        || run.status().phase() == RunPhase.RUN_PHASE_PARKED;
                if (isHeld || (record != null && !TimeToLive.isOver(record, wallMs))) {
                    long size = record == null ? 0 : RecordCache.size(record.record());
                    if (!found.isEmpty() && bytes + size > terms.bytesMax()) {
                        return new PeekedRecords(found, offset);
                    }
                    bytes += size;
                    found.add(peeked(offset, run.status(), record));
                }
                offset = record == null && !isHeld ? Math.max(offset + 1, records.endOfGap(offset)) : offset + 1;
            }
        }
        return new PeekedRecords(found, continueAt);
    }

    private Peeked peeked(long offset, Status status, RecordCache.@Nullable Found record) {
        Status.Failure failure = status.failure();
        boolean isKept = NonExpiringLeases.isKept(status);
        return new Peeked(
                offset,
                phase(status),
                status.delivered(),
                status.failed(),
                status.member(),
                isKept ? 0 : Math.max(0, status.dueMs() - clockMs),
                isKept ? Math.max(1, clockMs - status.leasedMs()) : 0,
                failure == null ? "" : failure.reason(),
                failure == null ? 0 : failure.lastMs(),
                record == null ? 0 : record.appendMs(),
                record == null ? null : record.record());
    }
}
