package io.holdfast.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Divides a batch whose records are too much for one batch, once they are decompressed. Kafka's producers limit a batch by its compressed
 * size, but readers need a limit of what they decode at once. The parts have the compression and the producer of the batch. One thread.
 */
public final class BatchSplit {
    /** Limit of a batch with its records decompressed. A split needs that much memory. */
    public static final int PLAIN_BYTES_MAX = 64 << 20;

    private final RecordBatch batch;
    private final Compression compression;
    private final int partBytesMax;
    private final int bytesMax;
    private final List<RecordBatch> parts = new ArrayList<>();
    private RecordBatchBuilder open;
    private int records;
    private long bytes;
    private int largestRecordBytes;

    private BatchSplit(RecordBatch batch, int partBytesMax, int bytesMax) throws InvalidBatchException {
        this.batch = batch;
        this.compression = batch.compression();
        this.partBytesMax = partBytesMax;
        this.bytesMax = bytesMax;
        this.open = new RecordBatchBuilder(compression);
    }

    /**
     * Checks the records of a batch that has passed {@link RecordBatch#verifyComplete}, and divides them.
     *
     * @param partBytesMax limit of each part before compression, unless it has a single record
     * @param bytesMax limit of all parts together after compression
     * @param mayBePrepared see {@link RecordBatch#verifyRecords(int, boolean)}
     * @throws BatchTooLargeException if the batch or its parts are too large, or one record has too many headers
     */
    public static BatchSplit of(RecordBatch batch, int partBytesMax, int bytesMax, boolean mayBePrepared)
            throws InvalidBatchException {
        BatchSplit split = new BatchSplit(batch, partBytesMax, bytesMax);
        try (PlainRecords plain = batch.plain(PLAIN_BYTES_MAX - RecordBatch.HEADER_BYTES)) {
            split.largestRecordBytes = plain.check(Integer.MAX_VALUE, mayBePrepared);
            if (split.largestRecordBytes > RecordBatch.PLAIN_BYTES_MAX / 2) {
                throw new BatchTooLargeException("a record takes " + split.largestRecordBytes + " bytes decompressed");
            }
            plain.forEach(delta -> true, (delta, record) -> split.add(record));
        }
        split.finishPart();
        if (split.bytes > bytesMax) {
            throw new BatchTooLargeException(
                    "the records take more than " + bytesMax + " bytes when they are compressed in parts");
        }
        return split;
    }

    /** In the order of their records. */
    public List<RecordBatch> parts() {
        return parts;
    }

    /** As {@link LogRecord#sizeInBytes} counts them. */
    public int largestRecordBytes() {
        return largestRecordBytes;
    }

    private void add(LogRecord record) {
        if (open.sizeInBytes() + (long) RecordBatchBuilder.sizeInBytesMax(record) > partBytesMax
                || open.headerCount() + record.headers().size() > RecordBatch.HEADERS_MAX) {
            finishPart();
        }
        if (bytes <= bytesMax) { // otherwise the split has failed
            open.add(record);
        }
    }

    private void finishPart() {
        if (open.recordCount() == 0) {
            return;
        }
        if (batch.producerId() != RecordBatch.NO_PRODUCER) {
            open.producer(batch.producerId(), batch.producerEpoch(), (long) batch.baseSequence() + records);
        }
        ByteBuffer part = open.build();
        records += open.recordCount();
        bytes += part.remaining();
        parts.add(new RecordBatch(part));
        open = new RecordBatchBuilder(compression);
    }
}
