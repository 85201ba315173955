package io.holdfast.protocols.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** A target for Jazzer, which the profile {@code fuzz} runs. Any bytes are a request, or get an error of the protocol. */
public final class FrameFuzzer {
    private FrameFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        ByteBuf in = Unpooled.wrappedBuffer(input);
        try {
            while (in.readableBytes() >= FrameCodec.PREFIX_BYTES && in.readableBytes() >= FrameCodec.frameBytes(in)) {
                RocketMqFrame frame = FrameCodec.decode(in.readSlice(FrameCodec.frameBytes(in)));
                RocketMqFrame answer = frame.answer(Response.OK);
                assertThat(FrameCodec.decode(
                                Unpooled.wrappedBuffer(FrameCodec.encode(answer).toByteArray())))
                        .isEqualTo(answer);
                new SendRequest(frame).messages().forEach(FrameFuzzer::deliver);
            }
        } catch (Refusal | RocketMqError e) {
            assertThat(RocketMqError.response(e).remark()).isNotEmpty();
        }
    }

    private static void deliver(RocketMqMessage sent) {
        Record record = sent.toRecord()
                .setDeliverAt(Headers.timestamp(DueTimes.of(sent, 0)))
                .build();
        ByteString delivered =
                MessageCodec.encode(RocketMqMessage.of(record), "t", MessagePosition.of(0), 0, new byte[8]);
        assertThat(delivered.asReadOnlyByteBuffer().getInt()).isEqualTo(delivered.size());
    }
}
