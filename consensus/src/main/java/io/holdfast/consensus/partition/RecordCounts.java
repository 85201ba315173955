package io.holdfast.consensus.partition;

import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.RecordCount;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/**
 * Counts the local records of a replica for all reports. An offset has no record if a recovery has skipped it, or if compaction, an abort or the
 * rules of a stream have removed the record. Any thread; a call blocks only for the local disk.
 */
final class RecordCounts {
    private static final int READ_BYTES_PER_SECOND = 32 << 20;
    private static final int READ_BYTES_MAX = 8 << 20;

    /** One for the process, because a report can cover thousands of partitions. */
    private static final RateLimiter READS = RateLimiter.create(READ_BYTES_PER_SECOND);

    private final PartitionReplica replica;

    RecordCounts(PartitionReplica replica) {
        this.replica = replica;
    }

    RecordCount between(long fromOffset, long untilOffset) {
        long end = replica.highWatermark();
        long from = Math.max(fromOffset, replica.log().localStart());
        long until = Math.min(untilOffset, end);
        if (from >= until) {
            return RecordCount.NONE;
        }
        try {
            return replica.stream().isStream()
                    ? RecordCount.exactly(Math.max(0, inStreamFrom(from) - (until == end ? 0 : inStreamFrom(until))))
                    : inLog(from, until);
        } catch (Refusal unreadable) { // reports are needed most while a replica is damaged or replaced
            return RecordCount.atMost(replica.log().skipped().used(from, until));
        }
    }

    private long inStreamFrom(long offset) {
        return replica.stream().count(0, StreamFilter.ALL, offset);
    }

    private RecordCount inLog(long from, long until) {
        AtomicLong asked = new AtomicLong();
        IntPredicate mayRead = bytes -> asked.addAndGet(bytes) <= READ_BYTES_MAX && READS.tryAcquire(bytes);
        RecordCount sum = RecordCount.NONE;
        long at = from;
        for (OffsetRange skipped : replica.log().skipped().between(from, until).ranges()) {
            sum = sum.plus(inFiles(at, skipped.from(), mayRead));
            at = skipped.until();
        }
        return sum.plus(inFiles(at, until, mayRead));
    }

    private RecordCount inFiles(long from, long until, IntPredicate mayRead) {
        return from == until
                ? RecordCount.NONE
                : replica.ask(
                        open -> open.log().count(from, until, open.compactedTo(), mayRead),
                        hibernated -> hibernated.count(new OffsetRange(from, until), mayRead));
    }
}
