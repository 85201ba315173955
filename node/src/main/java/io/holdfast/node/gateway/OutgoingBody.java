package io.holdfast.node.gateway;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import java.util.Iterator;

/** The rest of a frame, which stays on the heap until a socket takes it. Other connections can share its bytes. One thread at a time. */
final class OutgoingBody {
    private final Iterator<ByteString> parts;
    private ByteString part = ByteString.EMPTY;
    private int remainingBytes;

    OutgoingBody(Iterable<ByteString> parts) {
        this.parts = parts.iterator();
        for (ByteString one : parts) {
            remainingBytes += one.size();
        }
    }

    int remainingBytes() {
        return remainingBytes;
    }

    /** Copies the next bytes. The buffer must have room for them. */
    void copyTo(ByteBuf buffer, int count) {
        remainingBytes -= count;
        int end = buffer.writerIndex() + count;
        while (buffer.writerIndex() < end) {
            if (part.isEmpty()) {
                part = parts.next();
            }
            int at = buffer.writerIndex();
            int length = Math.min(part.size(), end - at);
            part.substring(0, length).copyTo(buffer.nioBuffer(at, length));
            buffer.writerIndex(at + length);
            part = part.substring(length);
        }
    }
}
