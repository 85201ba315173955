package io.holdfast.consensus.partition;

import io.holdfast.consensus.compaction.Compactions;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.stream.IncomingRecord;
import io.holdfast.consensus.stream.StreamTable;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.CompactCommand;
import io.holdfast.internal.v1.StreamCommand;
import io.holdfast.internal.v1.StreamReply;
import io.holdfast.internal.v1.StreamRules;
import io.holdfast.storage.log.FrameId;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects the table of a stream with the log and the queue groups, while an entry is applied. Only the apply thread calls it. */
final class StreamApplier {
    private final PartitionState partition;
    private final StreamTable table;

    /** Of the current entry; null unless it appends to a stream. */
    private @Nullable ByteBuffer payload;

    StreamApplier(PartitionState partition) {
        this.partition = partition;
        table = partition.table(StreamTable.TYPE);
    }

    boolean concerns(AppendCommand append) {
        return append.getBatchesCount() > 0 && (append.hasStream() || table.isStream());
    }

    void beginAppend(FrameId id, AppendCommand append, PartitionLog log, long nowMs) throws IOException {
        if (concerns(append)) {
            begin(append.getStream(), log, nowMs);
            payload = append.getBatchesList().stream().anyMatch(PartitionState::isInPayload)
                    ? PartitionState.payload(id, append, log)
                    : ByteBuffer.allocate(0);
        }
    }

    private void begin(StreamRules rules, PartitionLog log, long nowMs) throws IOException {
        table.begin(rules, nowMs);
        log.begin(table.config().getFirstOffset());
    }

    /** The records of the batch at this position of the payload. Empty unless the topic is a stream. */
    List<IncomingRecord> decode(BatchHeader batch, int position) {
        if (payload == null) {
            return List.of();
        }
        return table.decode(
                PartitionState.isInPayload(batch)
                        ? payload.slice(payload.position() + position, batch.getSize())
                        : batch.getScheduled().getBatch().asReadOnlyByteBuffer());
    }

    /** @param skip how many of the records were stored before; the next one has the offset */
    void appended(BatchHeader batch, List<IncomingRecord> records, int skip, long offset, long appendMs)
            throws IOException {
        if (skip < records.size()) {
            table.add(records.subList(skip, records.size()), offset - skip, appendMs, BatchApplier.deferring(batch));
        }
    }

    StreamReply apply(StreamCommand command, PartitionLog log, long nowMs) throws IOException {
        begin(command.getRules(), log, nowMs);
        long removed = table.remove(ranges(command.getRemovedList()));
        if (command.hasErased()) {
            removed += erase(command.getErased(), log);
        }
        List<OffsetRange> released = ranges(command.getReleasedList());
        table.released(released);
        partition.trim(log, command.getReleasedBefore());
        log.remove(released.stream()
                .filter(range -> range.until() > log.startOffset())
                .toList());
        return StreamReply.newBuilder().setRemoved(removed).build();
    }

    /** The log removes the record also if it is the first one, because a trim would leave its bytes in the segment. */
    private long erase(long offset, PartitionLog log) throws IOException {
        List<OffsetRange> record = List.of(new OffsetRange(offset, offset + 1));
        long removed = table.remove(record);
        table.released(record);
        log.remove(record);
        table.erased(offset);
        return removed;
    }

    /** The log has lost these records. */
    void drop(List<OffsetRange> ranges) throws IOException {
        if (table.isStream()) {
            table.remove(ranges);
            table.released(ranges);
            endEntry();
        }
    }

    private static List<OffsetRange> ranges(List<Long> encoded) {
        return Compactions.removed(
                CompactCommand.newBuilder().addAllRemoved(encoded).build());
    }

    void endEntry() throws IOException {
        payload = null;
        if (table.isStream()) {
            QueueTable queues = partition.table(QueueTable.TYPE);
            table.end().forEach(range -> queues.recordsRemoved(range.from(), range.until()));
        }
    }
}
