package io.holdfast.node.gateway;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** One buffer of {@link OutgoingBytes}, and what its bytes count for. The lock of that object guards it until it is written. */
final class OutgoingChunk {
    final ByteBuf bytes;
    int answerBytes;
    int deliveryBytes;
    /** What it has taken of the {@link SocketMemory}. */
    int countedBytes;

    /** Completes the last frame of the buffer, which then takes no further frames. */
    @Nullable
    OutgoingBody body;

    /** Runs when the body is no longer needed, unless the connection closes before. */
    Runnable afterBody = () -> {};

    OutgoingChunk(ByteBuf bytes) {
        this.bytes = bytes;
    }

    boolean hasRoom(int size) {
        return body == null && bytes.writableBytes() >= size;
    }
}
