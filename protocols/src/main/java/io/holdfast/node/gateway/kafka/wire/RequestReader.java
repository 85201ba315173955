package io.holdfast.node.gateway.kafka.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads the fields of one Kafka request. Only records may make a request large: other fields become objects of many times their size, so
 * their number and their bytes have limits.
 */
final class RequestReader extends ByteBufferAccessor {
    static final int FIELDS_MAX = 1 << 20;
    static final int FIELD_BYTES_MAX = 16 << 20;

    private final boolean lendsRecords;
    private int fields;
    private long fieldBytes;

    /** @param lendsRecords whether records refer to the bytes of the request. Otherwise they are copies */
    RequestReader(ByteBuffer request, boolean lendsRecords) {
        super(request);
        this.lendsRecords = lendsRecords;
    }

    /** Kafka's messages allocate a list for the length that it claims, unless that is above this number. */
    @Override
    public int remaining() {
        return Math.min(super.remaining(), FIELDS_MAX);
    }

    @Override
    public int readInt() {
        count(0);
        return super.readInt();
    }

    @Override
    public long readLong() {
        count(0);
        return super.readLong();
    }

    @Override
    public int readUnsignedVarint() {
        count(0);
        return super.readUnsignedVarint();
    }

    @Override
    public byte[] readArray(int size) {
        count(size);
        return super.readArray(size);
    }

    @Override
    public ByteBuffer readByteBuffer(int length) {
        return lendsRecords ? super.readByteBuffer(length) : ByteBuffer.wrap(super.readArray(length));
    }

    private void count(int bytes) {
        fieldBytes += bytes;
        if (++fields > FIELDS_MAX || fieldBytes > FIELD_BYTES_MAX) {
            throw new IllegalArgumentException("besides records, a request may have " + FIELDS_MAX + " fields and "
                    + FIELD_BYTES_MAX + " bytes of text");
        }
    }
}
