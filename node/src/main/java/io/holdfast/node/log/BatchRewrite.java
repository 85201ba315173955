package io.holdfast.node.log;

import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Encodes a checked batch again with changed records. It keeps its compression and its producer. Any thread. */
final class BatchRewrite {
    private BatchRewrite() {}

    /** The same batch unless one of its records has such a header. */
    static RecordBatch ifAny(RecordBatch batch, Predicate<RecordHeader> header, UnaryOperator<LogRecord> change) {
        AtomicBoolean found = new AtomicBoolean();
        batch.forEachStored(0, (delta, record) -> {
            if (record.headers().stream().anyMatch(header)) {
                found.set(true);
            }
        });
        return found.get() ? of(batch, change) : batch;
    }

    static RecordBatch of(RecordBatch batch, UnaryOperator<LogRecord> change) {
        try {
            RecordBatchBuilder changed = new RecordBatchBuilder(batch.compression());
            if (batch.producerId() != RecordBatch.NO_PRODUCER) {
                changed.producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
            }
            batch.forEach(RecordBatch.PLAIN_BYTES_MAX, (delta, record) -> changed.add(change.apply(record)));
            return new RecordBatch(changed.build());
        } catch (InvalidBatchException e) {
            throw new IllegalStateException("the batch was checked before", e);
        }
    }
}
