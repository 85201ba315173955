package io.holdfast.node.gateway.kafka;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.TooLongFrameException;

/** Each of Kafka's requests begins with its length, in four bytes. */
final class KafkaFrames {
    /** As Kafka's default. Clients cannot ask for this limit, and several fill their requests up to it. */
    static final int BYTES_MAX = 100 << 20;

    private KafkaFrames() {}

    /** Reads the length of the next request; 0 if it has not arrived yet. */
    static int readLength(ByteBuf head) {
        if (head.readableBytes() < Integer.BYTES) {
            return 0;
        }
        int claimed = head.readInt();
        if (claimed <= 0) {
            throw new CorruptedFrameException("a request of " + claimed + " bytes");
        }
        if (claimed > BYTES_MAX) {
            throw new TooLongFrameException("a request of " + claimed + " bytes, the limit is " + BYTES_MAX);
        }
        return claimed;
    }
}
