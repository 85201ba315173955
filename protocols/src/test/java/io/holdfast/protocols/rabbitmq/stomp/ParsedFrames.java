package io.holdfast.protocols.rabbitmq.stomp;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * What the parser makes of some bytes.
 *
 * @param error the title of the error that follows the frames; empty if there is none
 */
record ParsedFrames(List<StompFrame> frames, String error) {
    static final int BODY_BYTES_MAX = 100_000;

    static ParsedFrames of(byte[] input, StompVersion version) {
        return of(input, version, () -> input.length);
    }

    /** @param pieces the sizes in which the bytes arrive */
    static ParsedFrames of(byte[] input, StompVersion version, IntSupplier pieces) {
        ByteBuf passed = Unpooled.buffer();
        StompParser parser = new StompParser(passed::writeBytes);
        parser.connected(version, BODY_BYTES_MAX);
        List<StompFrame> frames = new ArrayList<>();
        ByteBuf arrived = Unpooled.wrappedBuffer(input);
        try {
            for (int end = 0; end < input.length; ) {
                end = Math.min(input.length, end + pieces.getAsInt());
                arrived.writerIndex(end);
                for (StompFrame frame = parser.read(arrived); frame != null; frame = parser.read(arrived)) {
                    ByteString body = ByteString.copyFrom(passed.nioBuffer()).concat(frame.body());
                    frames.add(new StompFrame(frame.command(), frame.headers(), body));
                    passed.clear();
                }
            }
        } catch (StompError e) {
            return new ParsedFrames(frames, e.title);
        }
        return new ParsedFrames(frames, "");
    }
}
