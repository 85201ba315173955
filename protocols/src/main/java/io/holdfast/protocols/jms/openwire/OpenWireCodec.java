package io.holdfast.protocols.jms.openwire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.jms.OpenWireValues;
import io.netty.buffer.ByteBuf;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.activemq.command.Command;
import org.apache.activemq.openwire.BooleanStream;
import org.apache.activemq.openwire.DataStreamMarshaller;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteArrayOutputStream;
import org.apache.activemq.util.ByteSequence;
import org.jspecify.annotations.Nullable;

/** Reads and writes the frames of one connection, without a cache and without stack traces. One thread. */
final class OpenWireCodec {
    static final int VERSION_MIN = 9;
    static final int VERSION_MAX = 12;

    /** Stands for the body of a message, which is not copied into its frame. */
    private static final byte[] BODY = new byte[0];

    private final OpenWireFormat format;
    private final DataStreamMarshaller[] marshallers;

    /** In the loose encoding, with which each connection begins. */
    OpenWireCodec(int version) {
        this(version, false);
    }

    OpenWireCodec(int version, boolean isTight) {
        format = new OpenWireFormat(version);
        format.setTightEncodingEnabled(isTight);
        marshallers = GuardedMarshaller.install(format);
    }

    /**
     * @param frame with its size in front
     * @throws Refusal if it is invalid
     */
    Command read(ByteBuf frame) {
        try {
            return (Command) Objects.requireNonNull(format.unmarshal(new GuardedMarshaller.Input(frame)));
        } catch (IOException | RuntimeException | AssertionError e) { // the codec asserts that it has enough flags
            throw e instanceof Refusal refusal ? refusal : Refusal.invalid("send a valid frame of OpenWire");
        }
    }

    static ByteString bytes(@Nullable ByteSequence sequence) {
        return sequence == null
                ? ByteString.EMPTY
                : UnsafeByteOperations.unsafeWrap(sequence.data, sequence.offset, sequence.length);
    }

    /** As the content of a message, it makes {@link #write} insert the body. */
    static ByteSequence placeOf(ByteString body) {
        return new ByteSequence(BODY, 0, body.size());
    }

    ByteString write(Command command, ByteString body) {
        Output out = new Output();
        try {
            out.writeByte(command.getDataStructureType());
            DataStreamMarshaller marshaller = marshallers[command.getDataStructureType()];
            if (format.isTightEncodingEnabled()) {
                BooleanStream flags = new BooleanStream();
                marshaller.tightMarshal1(format, command, flags);
                flags.marshal(out);
                marshaller.tightMarshal2(format, command, out, flags);
            } else {
                marshaller.looseMarshal(format, command, out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteString around = bytes(out.toByteSequence());
        return OpenWireValues.withSize(
                around.substring(0, out.bodyAt).concat(body).concat(around.substring(out.bodyAt)));
    }

    private static final class Output extends DataOutputStream {
        int bodyAt;

        Output() {
            super(new ByteArrayOutputStream(256));
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            if (bytes == BODY) {
                bodyAt = size();
            } else {
                super.write(bytes, offset, length);
            }
        }

        ByteSequence toByteSequence() {
            return ((ByteArrayOutputStream) out).toByteSequence();
        }
    }
}
