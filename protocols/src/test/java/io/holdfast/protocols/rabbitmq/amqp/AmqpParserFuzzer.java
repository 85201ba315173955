package io.holdfast.protocols.rabbitmq.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import java.util.List;

/** A target for Jazzer, which the profile {@code fuzz} runs: any bytes give commands or AMQP's error, however they arrive. */
public final class AmqpParserFuzzer {
    private static final byte[] PUBLISH = ClientFrames.method(1, new AMQP.Basic.Publish.Builder().build());

    private AmqpParserFuzzer() {}

    /** Random bytes hardly ever form a frame, so the input is also tried as the payload of one. */
    public static void fuzzerTestOneInput(byte[] input) {
        check(input);
        check(ClientFrames.frame(AmqpFrames.METHOD, 1, input));
        check(ClientFrames.join(List.of(PUBLISH, ClientFrames.frame(AmqpFrames.HEADER, 1, input))));
    }

    private static void check(byte[] input) {
        assertThat(ParsedCommands.of(input, () -> 1 + input.length % 7)).isEqualTo(ParsedCommands.of(input));
    }
}
