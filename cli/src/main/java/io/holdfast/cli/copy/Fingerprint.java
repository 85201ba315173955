package io.holdfast.cli.copy;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.holdfast.client.RestoredBatch;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stands for the record at an offset, whatever batch it is part of. */
public record Fingerprint(long offset, long appendMs, HashCode content) {
    /** Null if the batches have no such record. */
    public static @Nullable Fingerprint in(List<RestoredBatch> batches, long offset) {
        List<Fingerprint> found = new ArrayList<>();
        for (RestoredBatch batch : batches) {
            if (batch.firstOffset() <= offset && offset < batch.endOffset()) {
                int wanted = (int) (offset - batch.firstOffset());
                new RecordBatch(batch.bytes())
                        .forEachStored(
                                wanted,
                                delta -> delta == wanted,
                                (delta, record) ->
                                        found.add(new Fingerprint(offset, batch.appendTimeMs(), contentOf(record))));
            }
        }
        return found.isEmpty() ? null : found.get(0);
    }

    public static HashCode contentOf(LogRecord record) {
        RecordBatchBuilder single = new RecordBatchBuilder(Compression.NONE);
        single.add(record);
        return Hashing.murmur3_128().hashBytes(single.build());
    }
}
