package io.holdfast.cli.copy;

import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.RestoredBatch;
import io.holdfast.node.log.BackupOperations;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The batches of a partition between their read and their append. Not thread-safe. */
public final class BatchQueue {

    /** About what a batch takes besides its bytes, in a call and in the heap. */
    private static final int BATCH_BYTES = 128;

    private final Deque<RestoredBatch> batches = new ArrayDeque<>();
    private long bytes;
    private long stored;
    private long read;

    /** @param end of the target */
    public BatchQueue(long end) {
        stored = end;
        read = end;
    }

    /** Where the target ends. */
    public long stored() {
        return stored;
    }

    /** Where the next read begins. */
    public long read() {
        return read;
    }

    public long bytes() {
        return bytes;
    }

    public void add(List<RestoredBatch> more, long next) {
        more.stream().map(batch -> from(batch, read)).filter(Objects::nonNull).forEach(batch -> {
            batches.add(batch);
            bytes += size(batch);
        });
        read = Math.max(read, next);
    }

    /** The next call. It has a larger batch alone, and a long gap only at its end. */
    public MirrorAdmin.Part next(long bytesMax, long start, long localStart) {
        List<RestoredBatch> part = new ArrayList<>();
        long end = stored;
        long sum = 0;
        for (RestoredBatch batch : batches) {
            sum += size(batch);
            if (batch.firstOffset() - end > BackupOperations.PLACED_GAP_MAX || (!part.isEmpty() && sum > bytesMax)) {
                return new MirrorAdmin.Part(stored, part, batch.firstOffset(), start, localStart);
            }
            part.add(batch);
            end = batch.endOffset();
        }
        return new MirrorAdmin.Part(stored, part, read, start, localStart);
    }

    /** Another mirror can have taken the target to any offset. */
    public void setStored(long end) {
        stored = end;
        read = Math.max(read, end);
        while (!batches.isEmpty() && batches.element().firstOffset() < end) {
            bytes -= size(batches.element());
            RestoredBatch rest = from(batches.remove(), end);
            if (rest != null) {
                batches.addFirst(rest);
                bytes += size(rest);
            }
        }
    }

    public void clear() {
        batches.clear();
        bytes = 0;
        read = stored;
    }

    private static long size(RestoredBatch batch) {
        return batch.bytes().remaining() + BATCH_BYTES;
    }

    /** Null if it has no record from this offset on. */
    private static @Nullable RestoredBatch from(RestoredBatch batch, long offset) {
        if (batch.firstOffset() >= offset) {
            return batch;
        }
        if (batch.endOffset() <= offset) {
            return null;
        }
        try {
            RecordBatch whole = new RecordBatch(batch.bytes());
            whole.verify(); // the rest gets a new checksum
            ByteBuffer rest = whole.keeping(
                    (int) (offset - batch.firstOffset()),
                    whole.offsetCount(),
                    delta -> true,
                    RecordBatch.PLAIN_BYTES_MAX);
            return rest == null ? null : new RestoredBatch(offset, batch.appendTimeMs(), rest);
        } catch (InvalidBatchException e) {
            throw new IllegalStateException(
                    "the batch at offset " + batch.firstOffset() + " is damaged: " + e.getMessage(), e);
        }
    }
}
