package io.holdfast.protocols.jms.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.StoredMessages;
import io.holdfast.protocols.jms.amqp10.SectionsFuzzer;
import io.netty.buffer.Unpooled;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/** A target for Jazzer, which the profile {@code fuzz} runs. Any frame is refused or read, and a message that was read can be delivered. */
public final class OpenWireFuzzer {
    private OpenWireFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        readAndDeliver(input, false);
        readAndDeliver(input, true);
    }

    private static void readAndDeliver(byte[] input, boolean isTight) {
        JmsMessage stored;
        try {
            if (!(new OpenWireCodec(OpenWireCodec.VERSION_MAX, isTight)
                            .read(Unpooled.wrappedBuffer(Ints.toByteArray(input.length), input))
                    instanceof Message message)) {
                return;
            }
            stored = StoredMessages.of(OpenWireMessages.read(message, 1 << 20));
        } catch (Refusal invalid) {
            return;
        }
        deliver(stored);
        SectionsFuzzer.deliver(stored);
    }

    public static void deliver(JmsMessage stored) {
        OpenWireMessages.Outgoing out =
                OpenWireMessages.write(stored, StoredMessages.QUEUE, new MessageId("ID:a:1:1:1"));
        assertThat(new OpenWireCodec(OpenWireCodec.VERSION_MAX)
                        .write(out.message(), out.body())
                        .size())
                .isGreaterThan(out.body().size());
    }
}
