package io.holdfast.protocols.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.ServerError;

/** A target for Jazzer, which the profile {@code fuzz} runs. Any bytes are a frame or the payload of a send, or get an error of the protocol. */
public final class SendFuzzer {
    private SendFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        ByteBuf in = Unpooled.wrappedBuffer(input);
        try {
            if (in.isReadable(Integer.BYTES)) {
                assertThat(PulsarFrame.decode(in).command().hasType()).isTrue();
            }
        } catch (Refusal e) {
            assertThat(PulsarError.of(e).code()).isEqualTo(ServerError.NotAllowedError);
        }
        try {
            for (Record record :
                    SentBatch.of(new PulsarFrame(send(0), in)).unpack(0).records()) {
                ByteString delivered = PulsarMessages.frames(send(0), record).get(0);
                assertThat(ByteBufUtil.getBytes(SentBatch.of(decode(delivered)).body()))
                        .isEqualTo(record.getValue().toByteArray());
            }
        } catch (Refusal | PulsarError e) {
            assertThat(PulsarError.of(e).code()).isIn(ServerError.NotAllowedError, ServerError.ChecksumError);
        }
    }

    static BaseCommand send(long sequenceId) {
        BaseCommand command = PulsarFrame.of(BaseCommand.Type.SEND);
        command.setSend().setProducerId(1).setSequenceId(sequenceId);
        return command;
    }

    static PulsarFrame decode(ByteString frame) {
        ByteBuf bytes = Unpooled.wrappedBuffer(frame.toByteArray());
        assertThat(PulsarFrame.size(bytes)).isEqualTo(frame.size());
        return PulsarFrame.decode(bytes);
    }
}
