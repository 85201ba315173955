package io.holdfast.protocols.jms;

import com.google.common.base.Preconditions;
import com.google.common.primitives.Primitives;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.TypedValues;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.TypeDecoder;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Section;
import org.jspecify.annotations.Nullable;

/** Reads and writes values and sections in the encoding of AMQP 1.0. Methods throw a {@link Refusal} for invalid input. Any thread. */
public final class AmqpValues {
    private static final Decoder DECODER = CodecFactory.getDefaultDecoder();
    private static final Encoder ENCODER = CodecFactory.getDefaultEncoder();
    private static final int SECTIONS_MAX = 1_000;

    /**
     * A section that is not decoded yet.
     *
     * @param value its bytes after the descriptor
     */
    public record Encoded(Class<?> type, ByteString whole, ByteString value) {
        public boolean isBody() {
            return type == Data.class || type == AmqpValue.class || type == AmqpSequence.class;
        }

        public Object decode() {
            byte[] bytes = whole.toByteArray();
            AmqpNesting.checkFirst(ByteBuffer.wrap(bytes));
            return guarded(() -> DECODER.readObject(buffer(bytes), newState()));
        }
    }

    private AmqpValues() {}

    public static ProtonBuffer buffer(byte[] bytes) {
        return ProtonByteArrayBufferAllocator.wrapped(bytes).setWriteOffset(bytes.length);
    }

    public static byte[] bytes(@Nullable ProtonBuffer buffer) {
        byte[] bytes = new byte[buffer == null ? 0 : buffer.getReadableBytes()];
        if (buffer != null) {
            buffer.readBytes(bytes, 0, bytes.length);
        }
        return bytes;
    }

    private static DecoderState newState() {
        return DECODER.newDecoderState().setDepthLimit(TypedValues.DEPTH_MAX);
    }

    /** The results refer to the array. */
    public static List<Encoded> sections(byte[] message) {
        AmqpNesting.checkSkipped(ByteBuffer.wrap(message));
        return guarded(() -> {
            ProtonBuffer in = buffer(message);
            ByteString all = UnsafeByteOperations.unsafeWrap(message);
            DecoderState state = newState();
            List<Encoded> sections = new ArrayList<>();
            while (in.isReadable()) {
                int start = in.getReadOffset();
                TypeDecoder<?> type = DECODER.readNextTypeDecoder(in, state);
                Preconditions.checkArgument(
                        Section.class.isAssignableFrom(type.getTypeClass()) && sections.size() < SECTIONS_MAX);
                int value = in.getReadOffset();
                type.skipValue(in, state);
                sections.add(new Encoded(
                        type.getTypeClass(),
                        all.substring(start, in.getReadOffset()),
                        all.substring(value, in.getReadOffset())));
            }
            return sections;
        });
    }

    private static <T> T guarded(Supplier<T> decoding) {
        try {
            return decoding.get();
        } catch (RuntimeException e) {

            throw Refusal.invalid("send a valid message of AMQP 1.0, with at most " + SECTIONS_MAX + " sections and "
                    + TypedValues.DEPTH_MAX + " levels of nesting");
        }
    }

    public static ByteString write(Object value) {
        ProtonBuffer out = ProtonBufferAllocator.defaultAllocator().allocate(256);
        return guarded(() -> {
            ENCODER.writeObject(out, ENCODER.newEncoderState(), value);
            return UnsafeByteOperations.unsafeWrap(bytes(out));
        });
    }

    /** The map or list in a body of one section, with the types of JMS; null for all other bodies. */
    public static @Nullable Object collectionIn(ByteString body) {
        List<Encoded> sections = sections(body.toByteArray());
        Object value = sections.size() == 1 ? ((Section<?>) sections.get(0).decode()).getValue() : null;
        return value instanceof Map || value instanceof List ? JmsValues.convert(value, AmqpValues::toJms) : null;
    }

    public static Object toJms(Object value) {
        if (value instanceof Binary binary) {
            return binary.asByteArray();
        }
        if (value instanceof UnsignedByte
                || value instanceof UnsignedShort
                || value instanceof UnsignedInteger
                || value instanceof UnsignedLong) {
            return ((Number) value).longValue();
        }
        if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(i -> JmsValues.convert(Array.get(value, i), AmqpValues::toJms))
                    .toList();
        }
        return Primitives.isWrapperType(value.getClass()) ? value : value.toString();
    }

    public static Object fromJms(Object value) {
        return value instanceof byte[] bytes ? new Binary(bytes) : value;
    }
}
