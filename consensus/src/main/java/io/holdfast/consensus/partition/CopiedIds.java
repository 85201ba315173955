package io.holdfast.consensus.partition;

import io.holdfast.consensus.dedup.KnownId;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.schedule.PreparedRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the message ids of records that a restore or a mirror has copied. Replicas must agree on them, so a change needs a feature level. */
final class CopiedIds {
    private CopiedIds() {}

    /**
     * The ids of a batch, without numbers. That of a prepared record counts only at its commit. The window of a scheduled record began when
     * its original accepted it, and only its timestamp tells when that was.
     *
     * @param place the first offset of the batch, or its number in the schedule
     * @param dueMs null if the batch is in the log
     */
    static List<KnownId> of(ByteBuffer batch, long appendMs, long place, @Nullable Long dueMs) {
        List<KnownId> ids = new ArrayList<>();
        new RecordBatch(batch).forEachStored(0, (offsetDelta, record) -> {
            MessageId id = MessageId.of(record);
            if (!id.isNone() && !PreparedRecord.isMarked(record)) {
                boolean wasScheduled = record.header(HeaderNames.DELIVER_AT_MS) != null;
                long acceptedMs = wasScheduled ? Math.clamp(record.timestampMs(), 0, appendMs) : appendMs;
                ids.add(new KnownId(0, id, acceptedMs, place + offsetDelta, dueMs));
            }
        });
        return ids;
    }
}
