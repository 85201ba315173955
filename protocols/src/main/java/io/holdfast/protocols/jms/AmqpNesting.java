package io.holdfast.protocols.jms;

import io.holdfast.consensus.Refusal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;

/**
 * Walks over an encoded value of AMQP 1.0 before protonj2 reads it. That decoder does not limit the nesting of descriptors, and creates an
 * exception for each descriptor that is no number. The upper four bits of a format code tell how the value is laid out.
 */
public final class AmqpNesting {
    static final int LEVELS_MAX = 64;
    static final int NAMED_DESCRIPTORS_MAX = 1_000;

    private final ByteBuffer in;
    private final boolean entersCollections;
    private int values;
    private int namedDescriptors;

    private AmqpNesting(ByteBuffer in, boolean entersCollections) {
        this.in = in;
        this.entersCollections = entersCollections;
    }

    /**
     * Checks the first value with all that it contains.
     *
     * @throws Refusal if it is malformed or beyond a limit
     */
    public static void checkFirst(ByteBuffer encoded) {
        new AmqpNesting(encoded, true).next();
    }

    /** Checks all values, as far as a decoder reads them in order to skip them. */
    static void checkSkipped(ByteBuffer encoded) {
        AmqpNesting walk = new AmqpNesting(encoded, false);
        while (encoded.hasRemaining()) {
            walk.next();
        }
    }

    private void next() {
        try {
            sameType(1, 0);
        } catch (BufferUnderflowException e) {
            throw malformed();
        }
    }

    /** A constructor, and the values that share it. Only an array has more than one. */
    private void sameType(long count, int level) {
        if (level > LEVELS_MAX) {
            throw Refusal.invalid("nest lists, maps, arrays and descriptors at most " + LEVELS_MAX + " deep");
        }
        byte code = in.get();
        if (code == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            descriptor(level);
            sameType(count, level + 1);
            return;
        }
        for (long i = 0; i < count; i++) {
            value(code, level);
        }
    }

    private void descriptor(int level) {
        int start = in.position();
        sameType(1, level + 1);
        boolean isNumber = in.get(start) == EncodingCodes.SMALLULONG || in.get(start) == EncodingCodes.ULONG;
        if (!isNumber && ++namedDescriptors > NAMED_DESCRIPTORS_MAX) {
            throw Refusal.invalid("send at most " + NAMED_DESCRIPTORS_MAX + " descriptors that are no numbers");
        }
    }

    private void value(byte code, int level) {
        if (++values > in.limit()) { // the elements of an array can have no bytes
            throw malformed();
        }
        int layout = Byte.toUnsignedInt(code) >> 4;
        if (layout < 0x4) {
            throw malformed();
        } else if (layout < 0xa) {
            skip(layout == 0x4 ? 0 : 1L << (layout - 0x5));
        } else if (layout < 0xc || !entersCollections) {
            skip(number(layout));
        } else {
            collection(layout, level + 1);
        }
    }

    /** Like the decoder, it follows the count of the elements, and not their size. */
    private void collection(int layout, int level) {
        skip(layout % 2 == 0 ? 1 : Integer.BYTES);
        long count = number(layout);
        if (layout >= 0xe) {
            sameType(count, level);
            return;
        }
        for (long i = 0; i < count; i++) {
            sameType(1, level);
        }
    }

    private long number(int layout) {
        return layout % 2 == 0 ? Byte.toUnsignedLong(in.get()) : Integer.toUnsignedLong(in.getInt());
    }

    private void skip(long bytes) {
        if (bytes > in.remaining()) {
            throw malformed();
        }
        in.position(in.position() + (int) bytes);
    }

    private static Refusal malformed() {
        return Refusal.invalid("send valid values of AMQP 1.0");
    }
}
