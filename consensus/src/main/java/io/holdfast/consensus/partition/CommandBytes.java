package io.holdfast.consensus.partition;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.PartitionCommand;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the bytes of a {@link PartitionCommand} without copying its payload. The results share these bytes. */
final class CommandBytes {
    private static final int[] PAYLOAD_PATH = {PartitionCommand.APPEND_FIELD_NUMBER, AppendCommand.PAYLOAD_FIELD_NUMBER
    };
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private CommandBytes() {}

    static PartitionCommand parse(ByteBuffer command) throws IOException {
        CodedInputStream bytes = UnsafeByteOperations.unsafeWrap(command).newCodedInput();
        bytes.enableAliasing(true);
        return PartitionCommand.parseFrom(bytes);
    }

    /**
     * The payload as a part of the command; empty if there is none. A parsed command offers only a read-only buffer, which the JDK copies to
     * compute a checksum.
     */
    static ByteBuffer payload(ByteBuffer command) throws IOException {
        return find(command, 0);
    }

    /** A field can occur several times, and the last value counts. */
    private static ByteBuffer find(ByteBuffer message, int depth) throws IOException {
        if (depth == PAYLOAD_PATH.length) {
            return message;
        }
        ByteBuffer found = NOTHING;
        CodedInputStream in = CodedInputStream.newInstance(message);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) != PAYLOAD_PATH[depth]) {
                in.skipField(tag);
                continue;
            }
            int length = in.readRawVarint32();
            int at = message.position() + in.getTotalBytesRead();
            in.skipRawBytes(length);
            ByteBuffer inner = find(message.slice(at, length), depth + 1);
            found = inner.hasRemaining() ? inner : found;
        }
        return found;
    }
}
