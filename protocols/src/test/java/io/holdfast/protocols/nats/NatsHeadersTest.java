package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.protocols.nats.headers.NatsHeaders;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NatsHeadersTest {
    private static List<RecordHeader> parse(String block) {
        return NatsHeaders.parse(block.getBytes(UTF_8));
    }

    private static String write(List<RecordHeader> headers, HeaderSupport support) {
        return new String(NatsHeaders.write(headers, support), UTF_8);
    }

    @Test
    void shouldKeepStatusCaseOrderAndRepetitionsInARecord() {
        String block = "NATS/1.0 404 No Messages\r\nb: 1\r\nNats-Msg-Id: id\r\nB: a: b \r\nb: \r\nc: grün\r\n\r\n";

        List<RecordHeader> stored = List.copyOf(parse(block));

        assertThat(stored)
                .extracting(RecordHeader::name)
                .containsExactly(NatsHeaders.STATUS, "b", HeaderNames.MESSAGE_ID, "B", "b", "c");
        assertThat(write(stored, HeaderSupport.UTF_8)).isEqualTo(block);
        assertThat(write(stored, HeaderSupport.ASCII)).isEqualTo(block.replace("ü", "%C3%BC"));
        assertThat(NatsHeaders.write(stored, HeaderSupport.NONE)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"NATS/1.0\r\n\r\n", "NATS/1.0 503\r\n\r\n", "NATS/1.0\r\na:1\r\nb:\t 2\r\n\r\n"})
    void shouldPassOnTheSameBytes(String block) {
        assertThat(write(parse(block), HeaderSupport.ASCII)).isEqualTo(block);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "abc",
                "NATS/1.0\r\n",
                "NATS/1.0\r\na\r\n\r\n",
                "NATS/1.0\r\n: a\r\n\r\n",
                "NATS/1.0\r\n\r\na: b\r\n\r\n",
                "NATS/1.0 5\r\n\r\n"
            })
    void shouldRefuseAMalformedBlock(String block) {
        assertThatThrownBy(() -> parse(block)).isInstanceOf(Refusal.class);
    }

    @Test
    void shouldRefuseALargeBlock() {
        assertThatThrownBy(() -> parse("NATS/1.0\r\n" + "a:\r\n".repeat(20_000) + "\r\n"))
                .hasMessageContaining("at most 65536 bytes");
    }

    @Test
    void shouldEscapeWhatNatsCannotCarry() {
        List<RecordHeader> headers = List.of(
                new RecordHeader(NatsHeaders.STATUS, "503\r\na: b".getBytes(UTF_8)),
                new RecordHeader("a b:\n", new byte[] {'x', (byte) 0xFF}),
                new RecordHeader("", new byte[] {'x'}),
                new RecordHeader("none", null));

        assertThat(write(headers, HeaderSupport.UTF_8))
                .isEqualTo("NATS/1.0\r\nholdfast-nats-status: 503%0D%0Aa: b\r\na%20b%3A%0A: x%FF\r\nnone: \r\n\r\n");
    }

    @Test
    void shouldWriteAWellFormedBlockForAnyHeaders() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        for (int round = 0; round < 300; round++) {
            List<RecordHeader> headers = new ArrayList<>();
            for (int count = random.nextInt(5); count > 0; count--) {
                String name = random.nextInt(4) == 0 ? NatsHeaders.STATUS : new String(bytes(random), ISO_8859_1);
                headers.add(new RecordHeader(name, bytes(random)));
            }
            ParsedCommands.checkBlock(headers);
        }
    }

    private static byte[] bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(30)];
        random.nextBytes(bytes);
        return bytes;
    }
}
