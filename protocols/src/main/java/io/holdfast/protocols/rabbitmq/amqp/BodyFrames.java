package io.holdfast.protocols.rabbitmq.amqp;

import com.google.protobuf.ByteString;
import java.util.AbstractList;

/** The AMQP frames of a body, each as its head, its payload and its end. It copies nothing of the body, and makes each part when it is read. */
final class BodyFrames extends AbstractList<ByteString> {
    private static final int PARTS = 3;
    private static final ByteString END = ByteString.copyFrom(new byte[] {(byte) AmqpFrames.END});

    private final int channel;
    private final ByteString body;
    private final int payloadBytesMax;

    BodyFrames(int channel, ByteString body, int frameBytesMax) {
        this.channel = channel;
        this.body = body;
        payloadBytesMax = frameBytesMax - AmqpFrames.OVERHEAD;
    }

    @Override
    public int size() {
        return PARTS * ((body.size() + payloadBytesMax - 1) / payloadBytesMax);
    }

    @Override
    public ByteString get(int index) {
        int from = index / PARTS * payloadBytesMax;
        int length = Math.min(payloadBytesMax, body.size() - from);
        return switch (index % PARTS) {
            case 0 ->
                ByteString.copyFrom(
                        new AmqpFrameWriter()
                                .octet(AmqpFrames.BODY)
                                .uint16(channel)
                                .int32(length)
                                .array(),
                        0,
                        AmqpFrames.HEAD_BYTES);
            case 1 -> body.substring(from, from + length);
            default -> END;
        };
    }
}
