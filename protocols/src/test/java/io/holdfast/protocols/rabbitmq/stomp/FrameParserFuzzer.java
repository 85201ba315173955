package io.holdfast.protocols.rabbitmq.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.message.BrokerMessage;
import java.util.function.Consumer;

/**
 * A target for Jazzer, which the profile {@code fuzz} runs. Any bytes give frames or STOMP's error, however they arrive. So do the headers
 * of these frames, and no message that they make can forge a frame.
 */
public final class FrameParserFuzzer {
    private FrameParserFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        for (StompVersion version : StompVersion.values()) {
            ParsedFrames whole = ParsedFrames.of(input, version);
            assertThat(ParsedFrames.of(input, version, () -> 1 + input.length % 7))
                    .isEqualTo(whole);
            for (StompFrame frame : whole.frames()) {
                read(frame, ConnectFrame::of);
                read(frame, SubscribeHeaders::of);
                read(frame, send -> QueueHeaders.ofSubscription(send, StompDestination.of(send), "client"));
                read(frame, FrameParserFuzzer::deliver);
            }
        }
    }

    private static void read(StompFrame frame, Consumer<StompFrame> reading) {
        try {
            reading.accept(frame);
        } catch (StompError e) {
            assertThat(ParsedFrames.of(e.frame(StompVersion.V1_2, null), StompVersion.V1_2)
                            .frames())
                    .singleElement()
                    .returns("ERROR", StompFrame::command);
        }
    }

    private static void deliver(StompFrame send) {
        BrokerMessage message = MessageHeaders.toMessage(send, StompDestination.of(send), 0);
        for (StompVersion version : StompVersion.values()) {
            StompFrameWriter frame = new StompFrameWriter("SEND", version); // only its length counts for the parser
            MessageHeaders.write(message, frame);
            ParsedFrames again = ParsedFrames.of(frame.end(message.body()), version);
            if (!again.error().equals("Frame too large")) { // escapes make headers longer
                assertThat(again.frames()).singleElement().returns(message.body(), StompFrame::body);
            }
        }
    }
}
