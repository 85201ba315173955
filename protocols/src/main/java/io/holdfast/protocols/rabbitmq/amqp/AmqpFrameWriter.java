package io.holdfast.protocols.rabbitmq.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes AMQP frames into an array that grows. One thread. */
final class AmqpFrameWriter {
    private static final int INITIAL_BYTES = 64;

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int size;
    private int frameSizeAt;

    /** Begins a frame, which {@link #end} completes. */
    AmqpFrameWriter frame(int type, int channel) {
        frameSizeAt = octet(type).uint16(channel).beginSized();
        return this;
    }

    AmqpFrameWriter method(int channel, AmqpMethod method) {
        return frame(AmqpFrames.METHOD, channel).uint16(method.classId).uint16(method.methodId);
    }

    AmqpFrameWriter end() {
        endSized(frameSizeAt);
        return octet(AmqpFrames.END);
    }

    /** Leaves room for the size of what follows. Returns the argument for {@link #endSized}. */
    int beginSized() {
        return reserve(Integer.BYTES);
    }

    void endSized(int at) {
        set(at, Integer.BYTES, size - at - Integer.BYTES);
    }

    /** Overwrites a number of 16 bits at an earlier {@link #size}. */
    void setUint16(int at, int value) {
        set(at, Short.BYTES, value);
    }

    AmqpFrameWriter flag(boolean value) {
        return octet(value ? 1 : 0);
    }

    AmqpFrameWriter octet(int value) {
        return number(Byte.BYTES, value);
    }

    AmqpFrameWriter uint16(int value) {
        return number(Short.BYTES, value);
    }

    AmqpFrameWriter int32(int value) {
        return number(Integer.BYTES, value);
    }

    /** An unsigned number of 32 bits; the highest one if the count is higher. */
    AmqpFrameWriter count(long value) {
        return number(Integer.BYTES, Math.min(value, 0xFFFF_FFFFL));
    }

    AmqpFrameWriter int64(long value) {
        return number(Long.BYTES, value);
    }

    /** Cuts a longer text after its last whole character that fits. */
    AmqpFrameWriter shortText(String text) {
        byte[] utf8 = text.getBytes(UTF_8);
        int length = Math.min(utf8.length, AmqpFrames.SHORT_TEXT_BYTES_MAX);
        while (length < utf8.length && (utf8[length] & 0xC0) == 0x80) {
            length--;
        }
        int at = octet(length).reserve(length);
        System.arraycopy(utf8, 0, bytes, at, length);
        return this;
    }

    AmqpFrameWriter shortBytes(ByteString value) {
        return value.size() > AmqpFrames.SHORT_TEXT_BYTES_MAX
                ? shortText(value.toStringUtf8())
                : octet(value.size()).bytes(value);
    }

    AmqpFrameWriter longBytes(ByteString value) {
        return int32(value.size()).bytes(value);
    }

    AmqpFrameWriter bytes(ByteString value) {
        int at = reserve(value.size());
        value.copyTo(ByteBuffer.wrap(bytes, at, value.size()));
        return this;
    }

    int size() {
        return size;
    }

    /** Its first {@link #size} bytes are the frames. */
    byte[] array() {
        return bytes;
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    void clear() {
        size = 0;
    }

    /** Makes room for so many more bytes at once. */
    void expect(int length) {
        if (length > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(size + length, 2 * bytes.length));
        }
    }

    private AmqpFrameWriter number(int length, long value) {
        set(reserve(length), length, value);
        return this;
    }

    private void set(int at, int length, long value) {
        for (int i = 0; i < length; i++) {
            bytes[at + i] = (byte) (value >>> Byte.SIZE * (length - 1 - i));
        }
    }

    private int reserve(int length) {
        expect(length);
        size += length;
        return size - length;
    }
}
