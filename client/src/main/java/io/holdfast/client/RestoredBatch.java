package io.holdfast.client;

import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;

/**
 * A batch of records with the place that a restore gives it.
 *
 * @param appendTimeMs in milliseconds since 1970
 * @param bytes in the format of {@code docs/formats/record-batch.md}
 */
public record RestoredBatch(long firstOffset, long appendTimeMs, ByteBuffer bytes) {
    /** The offset after its last record. */
    public long endOffset() {
        return firstOffset + new RecordBatch(bytes).offsetCount();
    }
}
