package io.holdfast.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The records of a batch, decompressed but not decoded. All their counts, lengths and offsets are checked before the first record is
 * decoded. So the memory is proportional to the actual bytes. Not thread-safe. Close it after use.
 */
final class PlainRecords implements AutoCloseable {
    /** Smallest record: seven fields of one byte. It limits the record count that a batch can claim. */
    static final int RECORD_BYTES_MIN = 7;

    private static final int MEMORY_BYTES = 256 << 10;
    private static final int GROWTH = 4;
    private static final ByteBuffer PREPARED_BY =
            ByteBuffer.wrap(HeaderNames.PREPARED_BY.getBytes(StandardCharsets.UTF_8));
    /** Arrays to decompress into. Decoded records are copies, so an array can be reused at once. */
    private static final BlockingQueue<byte[]> MEMORY =
            new ArrayBlockingQueue<>(2 * Runtime.getRuntime().availableProcessors());

    private final ByteBuffer body;
    private final int count;
    private final int lastDelta;
    private final long baseTimestamp;
    /** Reusable array, returned on close. */
    private byte @Nullable [] memory;

    private PlainRecords(ByteBuffer body, RecordBatch batch, byte @Nullable [] memory) {
        this.body = body;
        this.count = batch.recordCount();
        this.lastDelta = batch.lastOffsetDelta();
        this.baseTimestamp = batch.baseTimestampMs();
        this.memory = memory;
    }

    /**
     * @param compressed the part of the batch after its header
     * @param bytesMax limit of the decompressed size
     */
    static PlainRecords of(RecordBatch batch, ByteBuffer compressed, int bytesMax) throws InvalidBatchException {
        Compression compression = batch.compression();
        if (compression == Compression.NONE) {
            if (compressed.remaining() > bytesMax) {
                throw tooLarge(bytesMax);
            }
            return new PlainRecords(compressed.slice(), batch, null);
        }
        byte[] kept = MEMORY.poll();
        byte[] array = kept == null ? new byte[MEMORY_BYTES] : kept;
        byte[] reusable = array;
        try {
            int size = Decompressor.decompress(compression, compressed, array);
            while (size == Decompressor.TOO_SHORT && array.length <= bytesMax) {
                array = new byte[(int) Math.min(bytesMax + 1L, (long) GROWTH * array.length)];
                size = Decompressor.decompress(compression, compressed, array);
            }
            if (size == Decompressor.TOO_SHORT || size > bytesMax) {
                throw tooLarge(bytesMax);
            }
            boolean isReused = array == reusable;
            PlainRecords records =
                    new PlainRecords(ByteBuffer.wrap(array, 0, size).slice(), batch, isReused ? reusable : null);
            reusable = isReused ? null : reusable;
            return records;
        } finally {
            if (reusable != null) {
                MEMORY.offer(reusable);
            }
        }
    }

    private static BatchTooLargeException tooLarge(int bytesMax) {
        return new BatchTooLargeException("the records take more than " + bytesMax + " bytes decompressed");
    }

    @Override
    public void close() {
        byte[] mine = memory;
        if (mine != null) {
            memory = null;
            MEMORY.offer(mine);
        }
    }

    // ---- checks

    /**
     * Checks that the records match the header and their own lengths.
     *
     * @param headersMax limit for all records together
     * @return bytes of the largest record, as {@link LogRecord#sizeInBytes} counts them
     */
    int check(int headersMax) throws InvalidBatchException {
        return check(headersMax, true);
    }

    /** @param mayBePrepared if false, no record may have the header {@link HeaderNames#PREPARED_BY} */
    int check(int headersMax, boolean mayBePrepared) throws InvalidBatchException {
        if ((long) count * RECORD_BYTES_MIN > body.remaining()) {
            throw new InvalidBatchException(count + " records do not fit " + body.remaining() + " bytes");
        }
        ByteBuffer in = body.duplicate();
        int delta = -1;
        long headers = 0;
        int largest = 0;
        for (int i = 0; i < count; i++) {
            int length = Varints.readInt(in);
            if (length < 0 || length > in.remaining()) {
                throw new InvalidBatchException(
                        "record " + i + " says " + length + " bytes, " + in.remaining() + " are left");
            }
            int end = in.position() + length;
            in.limit(end); // a field must not extend into the next record
            skip(in, 1); // attributes, unused
            Varints.readLong(in); // timestamp delta
            int offsetDelta = Varints.readInt(in);
            if (offsetDelta <= delta || offsetDelta > lastDelta) {
                throw new InvalidBatchException("record " + i + " has offset delta " + offsetDelta);
            }
            delta = offsetDelta;
            int size = skipField(in, true) + skipField(in, true);
            int headerCount = Varints.readInt(in);
            headers += headerCount;
            if (headerCount < 0) {
                throw new InvalidBatchException("record " + i + " says " + headerCount + " headers");
            }
            if (headers > headersMax || headerCount > RecordBatch.HEADERS_MAX) {
                throw new BatchTooLargeException("the records have more than " + RecordBatch.HEADERS_MAX + " headers");
            }
            for (int h = 0; h < headerCount; h++) {
                int name = skipField(in, false);
                if (!mayBePrepared
                        && name == PREPARED_BY.remaining()
                        && in.slice(in.position() - name, name).equals(PREPARED_BY)) {
                    throw new InvalidBatchException("record " + i + " has the header " + HeaderNames.PREPARED_BY
                            + ", but only a scheduled batch can prepare records");
                }
                size += name + skipField(in, true);
            }
            if (in.hasRemaining()) {
                throw new InvalidBatchException("record " + i + " is not as long as it says");
            }
            largest = Math.max(largest, size);
            in.limit(body.limit());
        }
        if (in.hasRemaining()) {
            throw new InvalidBatchException(in.remaining() + " bytes are left after " + count + " records");
        }
        return largest;
    }

    /** Returns the field's length; 0 if it is absent. */
    private static int skipField(ByteBuffer in, boolean mayBeAbsent) throws InvalidBatchException {
        int length = Varints.readInt(in);
        if (length == -1 && mayBeAbsent) {
            return 0;
        }
        skip(in, length);
        return length;
    }

    private static void skip(ByteBuffer in, int length) throws InvalidBatchException {
        if (length < 0 || length > in.remaining()) {
            throw new InvalidBatchException("field of " + length + " bytes, " + in.remaining() + " are left");
        }
        in.position(in.position() + length);
    }

    // ---- decoding, after the check

    long largestTimestampMs() throws InvalidBatchException {
        ByteBuffer in = body.duplicate();
        long largest = Long.MIN_VALUE;
        for (int i = 0; i < count; i++) {
            int length = Varints.readInt(in);
            int end = in.position() + length;
            in.get(); // attributes
            largest = Math.max(largest, baseTimestamp + Varints.readLong(in));
            in.position(end);
        }
        return largest;
    }

    void forEach(IntPredicate isWanted, RecordBatch.Visitor visitor) throws InvalidBatchException {
        ByteBuffer in = body.duplicate();
        for (int i = 0; i < count; i++) {
            int length = Varints.readInt(in);
            int end = in.position() + length;
            in.get(); // attributes
            long timestamp = baseTimestamp + Varints.readLong(in);
            int offsetDelta = Varints.readInt(in);
            if (!isWanted.test(offsetDelta)) {
                in.position(end);
                continue;
            }
            byte[] key = readField(in);
            byte[] value = readField(in);
            visitor.visit(offsetDelta, new LogRecord(timestamp, key, value, readHeaders(in)));
        }
    }

    private static List<RecordHeader> readHeaders(ByteBuffer in) throws InvalidBatchException {
        int count = Varints.readInt(in);
        if (count == 0) {
            return List.of();
        }
        List<RecordHeader> headers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] name = new byte[Varints.readInt(in)];
            in.get(name);
            headers.add(new RecordHeader(new String(name, StandardCharsets.UTF_8), readField(in)));
        }
        return headers;
    }

    private static byte @Nullable [] readField(ByteBuffer in) throws InvalidBatchException {
        int length = Varints.readInt(in);
        if (length < 0) {
            return null;
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }
}
