package io.holdfast.protocols.nats;

import static org.assertj.core.api.Assertions.assertThat;

/** A target for Jazzer, which the profile {@code fuzz} runs: any bytes give commands or NATS's error, however they arrive. */
public final class NatsParserFuzzer {
    private NatsParserFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        assertThat(ParsedCommands.of(input, () -> 1 + input.length % 7)).isEqualTo(ParsedCommands.of(input));
    }
}
