package io.holdfast.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes records into one batch: add them, then call {@link #build} once. Not thread-safe.
 *
 * <p>{@link #sizeInBytes} is exact for {@link Compression#NONE}. With compression it is an upper limit, because the records are stored
 * uncompressed if compression does not make them smaller.
 */
public final class RecordBatchBuilder {
    private static final int BYTES_AT_FIRST = 1024;

    private final Compression compression;
    /** Bytes before the records: room for the header, unless the records are compressed. */
    private final int reserved;

    private final GrowingBytes body;
    private long baseTimestamp;
    private long maxTimestamp = Long.MIN_VALUE;
    private int count;
    private int headerCount;
    private int lastDelta = -1;
    private long producerId = RecordBatch.NO_PRODUCER;
    private short producerEpoch = -1;
    private int baseSequence = -1;

    public RecordBatchBuilder(Compression compression) {
        this(compression, BYTES_AT_FIRST);
    }

    /** @param bytesExpected expected size of the batch before compression. If it is about right, nothing is copied */
    public RecordBatchBuilder(Compression compression, int bytesExpected) {
        this(compression, new byte[Math.max(BYTES_AT_FIRST, bytesExpected)]);
    }

    /** @param memory array to write the batch to, if it is large enough. The built batch may be a view of it. Its content is overwritten */
    public RecordBatchBuilder(Compression compression, byte[] memory) {
        this.compression = compression;
        reserved = compression == Compression.NONE ? RecordBatch.HEADER_BYTES : 0;
        body = new GrowingBytes(memory, reserved);
    }

    /** Upper limit of the bytes that a record adds to an uncompressed batch. */
    public static int sizeInBytesMax(LogRecord record) {
        long lengths = 5L + 1 + 10 + 5 + 5 + 5 + 5 + 10L * record.headers().size();
        return (int) Math.min(Integer.MAX_VALUE, lengths + record.sizeInBytes());
    }

    public void add(LogRecord record) {
        add(lastDelta + 1, record);
    }

    /** Adds a record with this offset delta, which must be higher than that of the previous record. */
    public void add(int offsetDelta, LogRecord record) {
        if (count == 0) {
            baseTimestamp = record.timestampMs();
        }
        long timestampDelta = record.timestampMs() - baseTimestamp;
        int length = 1 + Varints.size(timestampDelta) + Varints.size(offsetDelta);
        length += fieldSize(record.key())
                + fieldSize(record.value())
                + Varints.size(record.headers().size());
        byte[][] names = new byte[record.headers().size()][];
        for (int i = 0; i < names.length; i++) {
            RecordHeader header = record.headers().get(i);
            names[i] = header.name().getBytes(StandardCharsets.UTF_8);
            length += fieldSize(names[i]) + fieldSize(header.value());
        }
        Varints.write(body, length);
        body.write((byte) 0);
        Varints.write(body, timestampDelta);
        Varints.write(body, offsetDelta);
        writeField(record.key());
        writeField(record.value());
        Varints.write(body, names.length);
        for (int i = 0; i < names.length; i++) {
            writeField(names[i]);
            writeField(record.headers().get(i).value());
        }
        maxTimestamp = Math.max(maxTimestamp, record.timestampMs());
        lastDelta = offsetDelta;
        count++;
        headerCount += names.length;
    }

    public int recordCount() {
        return count;
    }

    /** Number of headers of all records together. */
    public int headerCount() {
        return headerCount;
    }

    public int sizeInBytes() {
        return RecordBatch.HEADER_BYTES - reserved + body.size();
    }

    /** Sets the idempotent producer of the batch. Sequence and epoch are cut to the size of their header fields. */
    public RecordBatchBuilder producer(long id, int epoch, long firstSequence) {
        producerId = id;
        producerEpoch = headerEpoch(epoch);
        baseSequence = headerSequence(firstSequence);
        return this;
    }

    /** The value of an epoch in the batch header. */
    public static short headerEpoch(int epoch) {
        return (short) (epoch & 0x7FFF);
    }

    /** The value of a sequence in the batch header. */
    public static int headerSequence(long sequence) {
        return (int) (sequence & 0x7FFF_FFFFL);
    }

    /** The finished batch, with base offset 0 and leader epoch 0. No more records can be added. */
    public ByteBuffer build() {
        if (count == 0) {
            throw new IllegalStateException("a batch needs at least one record");
        }
        byte[] compressed = compression == Compression.NONE ? null : compression.compress(body.array(), body.size());
        boolean isSmaller = compressed != null && compressed.length < body.size();
        ByteBuffer batch = compressed == null ? plain() : isSmaller ? withHeader(compressed) : withHeader(body());
        batch.putInt(RecordBatch.LENGTH_AT, batch.capacity() - RecordBatch.LENGTH_OVERHEAD);
        batch.put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC);
        batch.putShort(RecordBatch.ATTRIBUTES_AT, (short) (isSmaller ? compression : Compression.NONE).code());
        batch.putInt(RecordBatch.LAST_OFFSET_DELTA_AT, lastDelta);
        batch.putLong(RecordBatch.BASE_TIMESTAMP_AT, baseTimestamp);
        batch.putLong(RecordBatch.MAX_TIMESTAMP_AT, maxTimestamp);
        batch.putLong(RecordBatch.PRODUCER_ID_AT, producerId);
        batch.putShort(RecordBatch.PRODUCER_EPOCH_AT, producerEpoch);
        batch.putInt(RecordBatch.BASE_SEQUENCE_AT, baseSequence);
        batch.putInt(RecordBatch.RECORD_COUNT_AT, count);
        batch.putInt(RecordBatch.CRC_AT, RecordBatch.computeCrc(batch));
        return batch;
    }

    /** The array that the records were written to, or a copy if much of the array is unused. */
    private ByteBuffer plain() {
        byte[] bytes = body.array();
        int size = body.size();
        boolean fits = bytes.length - size <= size / 4;
        return ByteBuffer.wrap(fits ? bytes : Arrays.copyOf(bytes, size), 0, size)
                .slice();
    }

    private byte[] body() {
        return Arrays.copyOf(body.array(), body.size());
    }

    private static ByteBuffer withHeader(byte[] records) {
        return ByteBuffer.allocate(RecordBatch.HEADER_BYTES + records.length)
                .put(RecordBatch.HEADER_BYTES, records, 0, records.length);
    }

    private static int fieldSize(byte @Nullable [] field) {
        return field == null ? 1 : Varints.size(field.length) + field.length;
    }

    private void writeField(byte @Nullable [] field) {
        if (field == null) {
            Varints.write(body, -1);
        } else {
            Varints.write(body, field.length);
            body.write(field);
        }
    }
}
