package io.holdfast.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * View of one encoded record batch, format version ("magic") 2 as Apache Kafka documents it. All numbers are
 * big-endian.
 *
 * <pre>
 *  0  int64   base offset            assigned by the log, outside the CRC
 *  8  int32   length                 of what follows this field
 * 12  int32   leader epoch           assigned by the log, outside the CRC: the topic's, or the Raft term
 * 16  int8    magic                  2
 * 17  uint32  CRC32C                 of everything from position 21 to the end
 * 21  int16   attributes             bits 0-2 compression; all others must be 0
 * 23  int32   last offset delta      record count - 1, or more if the log has let some of the records go
 * 27  int64   base timestamp         ms
 * 35  int64   max timestamp          ms
 * 43  int64   producer id            -1: none
 * 51  int16   producer epoch         low 15 bits; -1 in a stored batch of a transaction
 * 53  int32   base sequence          low 31 bits; there, those of the transaction's number
 * 57  int32   record count
 * 61  records, compressed together
 * </pre>
 *
 * The view neither copies nor checks on construction; {@link #verify} does the checking. Not thread-safe only in that
 * the underlying bytes may change; reads are absolute and share no position.
 */
public final class RecordBatch {
    public static final int HEADER_BYTES = 61;
    /** Bytes before the part that the length field counts. */
    public static final int LENGTH_OVERHEAD = 12;

    public static final byte MAGIC = 2;
    public static final long NO_PRODUCER = -1;

    static final int LENGTH_AT = 8;
    static final int LEADER_EPOCH_AT = 12;
    static final int MAGIC_AT = 16;
    static final int CRC_AT = 17;
    static final int ATTRIBUTES_AT = 21;
    static final int LAST_OFFSET_DELTA_AT = 23;
    static final int BASE_TIMESTAMP_AT = 27;
    static final int MAX_TIMESTAMP_AT = 35;
    static final int PRODUCER_ID_AT = 43;
    static final int PRODUCER_EPOCH_AT = 51;
    static final int BASE_SEQUENCE_AT = 53;
    static final int RECORD_COUNT_AT = 57;
    private static final int TRANSACTIONAL = 0x10;
    private static final short NO_EPOCH = -1;

    /**
     * Limit of the headers of all records together. Each header is up to three objects, so a limit of bytes would not limit their memory.
     */
    public static final int HEADERS_MAX = 1 << 16;
    /** Nodes store no larger batch, including its header, whatever their settings. Larger ones are not decoded. */
    public static final int PLAIN_BYTES_MAX = 32 << 20;

    private static final int OFFSETS_MAX = PLAIN_BYTES_MAX / PlainRecords.RECORD_BYTES_MIN;

    private final ByteBuffer bytes;

    /** @param bytes one batch, from position to limit; not copied */
    public RecordBatch(ByteBuffer bytes) {
        this.bytes = bytes.slice();
    }

    /** Size of the batch that starts at the buffer's position; -1 if the buffer ends before its length field does. */
    public static int sizeAt(ByteBuffer buffer) {
        if (buffer.remaining() < LENGTH_OVERHEAD) {
            return -1;
        }
        return buffer.getInt(buffer.position() + LENGTH_AT) + LENGTH_OVERHEAD;
    }

    /** Whether the buffer has one batch and nothing else, and its header names no compression. */
    public static boolean isOneUncompressed(ByteBuffer buffer) {
        return buffer.remaining() >= HEADER_BYTES
                && sizeAt(buffer) == buffer.remaining()
                && (buffer.getShort(buffer.position() + ATTRIBUTES_AT) & Compression.CODE_MASK) == 0;
    }

    /** How many records the batches in a buffer claim to have. It checks nothing, and stops at bytes that are no batch. */
    public static int recordsIn(ByteBuffer batches) {
        long records = 0;
        int at = batches.position();
        while (batches.limit() - at >= HEADER_BYTES) {
            int size = LENGTH_OVERHEAD + batches.getInt(at + LENGTH_OVERHEAD - Integer.BYTES);
            if (size < HEADER_BYTES || size > batches.limit() - at) {
                break;
            }
            records += Math.max(0, batches.getInt(at + HEADER_BYTES - Integer.BYTES));
            at += size;
        }
        return (int) Math.min(Integer.MAX_VALUE, records);
    }

    public int sizeInBytes() {
        return bytes.remaining();
    }

    public ByteBuffer bytes() {
        return bytes.duplicate();
    }

    public long baseOffset() {
        return bytes.getLong(0);
    }

    public int crc() {
        return bytes.getInt(CRC_AT);
    }

    public int recordCount() {
        return bytes.getInt(RECORD_COUNT_AT);
    }

    /** Number of offsets that the batch covers, which is the number of records that it had when it was appended. */
    public int offsetCount() {
        return bytes.getInt(LAST_OFFSET_DELTA_AT) + 1;
    }

    int lastOffsetDelta() {
        return bytes.getInt(LAST_OFFSET_DELTA_AT);
    }

    long baseTimestampMs() {
        return bytes.getLong(BASE_TIMESTAMP_AT);
    }

    public long maxTimestampMs() {
        return bytes.getLong(MAX_TIMESTAMP_AT);
    }

    /** The largest timestamp of a stored or verified batch. Some clients leave it out of the header, so this may decompress the records. */
    public long largestTimestampMs() {
        if (maxTimestampMs() >= Math.max(0, baseTimestampMs())) {
            return maxTimestampMs();
        }
        try (PlainRecords records = plain(PLAIN_BYTES_MAX)) {
            records.check(HEADERS_MAX);
            return records.largestTimestampMs();
        } catch (InvalidBatchException e) {
            return maxTimestampMs(); // as forEachStored shows such a batch
        }
    }

    public long producerId() {
        return bytes.getLong(PRODUCER_ID_AT);
    }

    public short producerEpoch() {
        return bytes.getShort(PRODUCER_EPOCH_AT);
    }

    public int baseSequence() {
        return bytes.getInt(BASE_SEQUENCE_AT);
    }

    public Compression compression() throws InvalidBatchException {
        return Compression.of(bytes.getShort(ATTRIBUTES_AT));
    }

    /** Writes the fields that the log assigns. The CRC does not cover them. */
    public static void stamp(ByteBuffer batch, long baseOffset, long term) {
        batch.putLong(batch.position(), baseOffset);
        stampEpoch(batch, (int) term);
    }

    /** Writes the leader epoch, which the CRC does not cover. */
    public static void stampEpoch(ByteBuffer batch, int epoch) {
        batch.putInt(batch.position() + LEADER_EPOCH_AT, epoch);
    }

    /** Changes the producer and the sequence of a finished batch, and computes its CRC again. */
    public static void assign(ByteBuffer batch, long producerId, int epoch, long firstSequence) {
        int at = batch.position();
        batch.putLong(at + PRODUCER_ID_AT, producerId);
        batch.putShort(at + PRODUCER_EPOCH_AT, RecordBatchBuilder.headerEpoch(epoch));
        batch.putInt(at + BASE_SEQUENCE_AT, RecordBatchBuilder.headerSequence(firstSequence));
        batch.putInt(at + CRC_AT, computeCrc(batch));
    }

    /** Whether the bytes are an undamaged batch with the attribute that Kafka's producers set in a transaction. */
    public boolean isTransactional() {
        return bytes.remaining() >= HEADER_BYTES
                && bytes.get(MAGIC_AT) == MAGIC
                && (bytes.getShort(ATTRIBUTES_AT) & TRANSACTIONAL) != 0
                && !hasWrongChecksum();
    }

    /**
     * This batch, or a copy without the attribute if it {@link #isTransactional}. Stored batches never have the attribute: it tells Kafka's
     * readers to expect a marker record, and {@link #verify} refuses it.
     */
    public RecordBatch withoutTransactional() {
        if (!isTransactional()) {
            return this;
        }
        ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes()).flip();
        copy.putShort(ATTRIBUTES_AT, (short) (copy.getShort(ATTRIBUTES_AT) & ~TRANSACTIONAL));
        copy.putInt(CRC_AT, computeCrc(copy));
        return new RecordBatch(copy);
    }

    /**
     * A copy that names its transaction in place of its epoch and sequence, which nobody needs once it is stored. The log has no marker
     * records, so nothing else shows where a transaction ends.
     */
    public RecordBatch withTransaction(long producerId, long number) {
        ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes()).flip();
        copy.putLong(PRODUCER_ID_AT, producerId);
        copy.putShort(PRODUCER_EPOCH_AT, NO_EPOCH);
        copy.putInt(BASE_SEQUENCE_AT, RecordBatchBuilder.headerSequence(number));
        copy.putInt(CRC_AT, computeCrc(copy));
        return new RecordBatch(copy);
    }

    /** The low 31 bits of the number that {@link #withTransaction} has set. */
    public OptionalInt transactionNumber() {
        return producerId() != NO_PRODUCER && producerEpoch() == NO_EPOCH
                ? OptionalInt.of(baseSequence())
                : OptionalInt.empty();
    }

    /** CRC32C of everything after the CRC field. */
    public static int computeCrc(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        ByteBuffer covered = batch.slice();
        covered.position(ATTRIBUTES_AT);
        crc.update(covered);
        return (int) crc.getValue();
    }

    /** Whether the bytes are a batch of this format that was changed after its checksum was computed. */
    public boolean hasWrongChecksum() {
        return bytes.remaining() >= HEADER_BYTES && bytes.get(MAGIC_AT) == MAGIC && computeCrc(bytes) != crc();
    }

    /**
     * Checks a batch that is to be appended: like {@link #verify}, and no record may be missing.
     *
     * @throws InvalidBatchException with a message that names the field
     */
    public void verifyComplete() throws InvalidBatchException {
        verify();
        if (offsetCount() != recordCount()) {
            throw new InvalidBatchException(
                    "last offset delta " + lastOffsetDelta() + " does not match " + recordCount() + " records");
        }
    }

    /**
     * Checks that the bytes are exactly one undamaged batch with a valid header. Does not check the records: see {@link #verifyRecords}.
     *
     * @throws InvalidBatchException with a message that names the field
     */
    public void verify() throws InvalidBatchException {
        int size = bytes.remaining();
        if (size < HEADER_BYTES) {
            throw new InvalidBatchException(
                    "batch of " + size + " bytes is shorter than a header (" + HEADER_BYTES + ")");
        }
        long claimed = (long) bytes.getInt(LENGTH_AT) + LENGTH_OVERHEAD;
        if (claimed != size) {
            throw new InvalidBatchException("batch says " + claimed + " bytes but has " + size);
        }
        if (bytes.get(MAGIC_AT) != MAGIC) {
            throw new InvalidBatchException("batch format " + bytes.get(MAGIC_AT) + " is not " + MAGIC);
        }
        if (hasWrongChecksum()) {
            throw new InvalidBatchException("batch does not match its checksum: it was damaged on the way");
        }
        int attributes = bytes.getShort(ATTRIBUTES_AT);
        if ((attributes & ~Compression.CODE_MASK) != 0) {
            throw new InvalidBatchException("batch attributes 0x" + Integer.toHexString(attributes & 0xFFFF)
                    + " set bits that are not allowed here");
        }
        Compression compression = compression();
        int count = recordCount();
        if (count <= 0) {
            throw new InvalidBatchException("batch of " + count + " records");
        }
        if (lastOffsetDelta() < count - 1 || lastOffsetDelta() >= OFFSETS_MAX) {
            throw new InvalidBatchException(
                    "last offset delta " + lastOffsetDelta() + " does not match " + count + " records");
        }
        if (compression == Compression.NONE && (long) count * PlainRecords.RECORD_BYTES_MIN > size - HEADER_BYTES) {
            throw new InvalidBatchException(count + " records do not fit " + (size - HEADER_BYTES) + " bytes");
        }
    }

    /**
     * Checks that the records match the header and their own lengths, and computes their size. Decompresses the records, but creates no
     * objects for them.
     *
     * @param plainBytesMax limit of the decompressed size
     * @return bytes of the largest record, as {@link LogRecord#sizeInBytes} counts them
     * @throws BatchTooLargeException if the records are larger
     */
    public int verifyRecords(int plainBytesMax) throws InvalidBatchException {
        return verifyRecords(plainBytesMax, true);
    }

    /** @param mayBePrepared if false, no record may have the header {@link HeaderNames#PREPARED_BY} */
    public int verifyRecords(int plainBytesMax, boolean mayBePrepared) throws InvalidBatchException {
        try (PlainRecords records = plain(plainBytesMax)) {
            return records.check(HEADERS_MAX, mayBePrepared);
        }
    }

    PlainRecords plain(int plainBytesMax) throws InvalidBatchException {
        ByteBuffer body = bytes.duplicate();
        body.position(HEADER_BYTES);
        return PlainRecords.of(this, body, plainBytesMax);
    }

    /** Gets the records of {@link #forEach}. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Gets one record.
         *
         * @param offsetDelta the record's offset is {@code baseOffset() + offsetDelta}
         */
        void visit(int offsetDelta, LogRecord record);
    }

    /**
     * Decodes the records of a batch in order. No record may be missing. The offset of a record is {@code baseOffset()} plus its position
     * in the list.
     *
     * @param plainBytesMax limit of the decompressed size
     */
    public List<LogRecord> records(int plainBytesMax) throws InvalidBatchException {
        List<LogRecord> records = new ArrayList<>();
        forEach(plainBytesMax, (offsetDelta, record) -> records.add(record));
        return records;
    }

    /**
     * Decodes the records in order. If it fails, the visitor has got none of them.
     *
     * @param plainBytesMax limit of the decompressed size
     */
    public void forEach(int plainBytesMax, Visitor visitor) throws InvalidBatchException {
        forEach(plainBytesMax, offsetDelta -> true, visitor);
    }

    private void forEach(int plainBytesMax, IntPredicate isWanted, Visitor visitor) throws InvalidBatchException {
        try (PlainRecords records = plain(plainBytesMax)) {
            records.check(HEADERS_MAX);
            records.forEach(isWanted, visitor);
        }
    }

    /**
     * Decodes the records of a stored batch in order. If this fails, the visitor gets a single record without key and value, at the first
     * offset. Its header {@link HeaderNames#UNDECODABLE} gives the reason. The batch has a correct checksum, so its producer sent it like
     * this, and the other replicas have the same bytes.
     *
     * @param firstDelta offset delta of the first record to return
     */
    public void forEachStored(int firstDelta, Visitor visitor) {
        forEachStored(firstDelta, offsetDelta -> true, visitor);
    }

    /** Like {@link #forEachStored(int, Visitor)}, but decodes only the records whose offset deltas are wanted. */
    public void forEachStored(int firstDelta, IntPredicate isWanted, Visitor visitor) {
        try {
            forEach(PLAIN_BYTES_MAX, isWanted, visitor);
        } catch (InvalidBatchException e) {
            byte[] reason = String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8);
            RecordHeader header = new RecordHeader(HeaderNames.UNDECODABLE, reason);
            if (isWanted.test(firstDelta)) {
                visitor.visit(firstDelta, new LogRecord(maxTimestampMs(), null, null, List.of(header)));
            }
        }
    }

    /**
     * Creates a batch with only some of the records. It covers the same offsets, and has the same header except for the fields that the log
     * assigns, which are 0.
     *
     * @param from offset delta that becomes the first offset
     * @param until offset delta before which the batch ends
     * @param kept whether the record with an offset delta stays
     * @return null if no record stays
     */
    public @Nullable ByteBuffer keeping(int from, int until, IntPredicate kept, int plainBytesMax)
            throws InvalidBatchException {
        RecordBatchBuilder part = new RecordBatchBuilder(compression());
        forEach(plainBytesMax, (offsetDelta, record) -> {
            if (offsetDelta >= from && offsetDelta < until && kept.test(offsetDelta)) {
                part.add(offsetDelta - from, record);
            }
        });
        if (part.recordCount() == 0) {
            return null;
        }
        ByteBuffer batch = part.build();
        batch.putInt(LAST_OFFSET_DELTA_AT, until - from - 1);
        batch.putLong(PRODUCER_ID_AT, producerId());
        batch.putShort(PRODUCER_EPOCH_AT, producerEpoch());
        batch.putInt(BASE_SEQUENCE_AT, baseSequence());
        batch.putInt(CRC_AT, computeCrc(batch));
        return batch;
    }
}
