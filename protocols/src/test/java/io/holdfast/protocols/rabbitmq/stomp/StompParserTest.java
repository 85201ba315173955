package io.holdfast.protocols.rabbitmq.stomp;

import static io.holdfast.protocols.rabbitmq.stomp.StompVersion.V1_0;
import static io.holdfast.protocols.rabbitmq.stomp.StompVersion.V1_2;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the text of a frame, {@code |} stands for LF and {@code ^} for NUL. */
class StompParserTest {
    private static final long SEED = Seeds.first();
    private static final int ROUNDS = Seeds.count(200);

    private final Random random = new Random(SEED);

    private static ParsedFrames parse(String text, StompVersion version) {
        return ParsedFrames.of(text.replace('|', '\n').replace('^', '\0').getBytes(ISO_8859_1), version);
    }

    private static ByteString bytes(String latin1) {
        return ByteString.copyFrom(latin1, ISO_8859_1);
    }

    @Test
    void shouldReadTheSameFramesFromAnySplit() {
        for (int round = 0; round < ROUNDS; round++) {
            List<StompFrame> expected = new ArrayList<>();
            byte[] input = script(expected, round % 20 == 0 ? ParsedFrames.BODY_BYTES_MAX : 50);
            int pieceMax = 1 << random.nextInt(17);

            assertThat(ParsedFrames.of(input, V1_2, () -> 1 + random.nextInt(pieceMax)))
                    .as("seed %d", SEED)
                    .isEqualTo(new ParsedFrames(expected, ""));
        }
    }

    @Test
    void shouldAnswerDamagedInputTheSameWayForAnySplit() {
        for (int round = 0; round < ROUNDS; round++) {
            byte[] input = script(new ArrayList<>(), 50);
            for (int changes = (1 << random.nextInt(6)) - 1; changes > 0; changes--) {
                input[random.nextInt(input.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt() : "\0\r\n\\:9".charAt(random.nextInt(6)));
            }
            FrameParserFuzzer.fuzzerTestOneInput(input);
        }
    }

    private byte[] script(List<StompFrame> expected, int bodyBytesMax) {
        StringBuilder input = new StringBuilder();
        for (int count = 1 + random.nextInt(6); count > 0; count--) {
            String end = random.nextBoolean() ? "\n" : "\r\n";
            boolean hasLength = random.nextBoolean();
            String body = text(random.nextInt(bodyBytesMax + 1), hasLength ? "a\0\r\nÿ" : "a\r\nÿ");
            Map<String, String> headers = new LinkedHashMap<>();
            headers.put("destination", "/queue/" + random.nextInt(10));
            for (int more = random.nextInt(5); more > 0; more--) {
                headers.put(text(1 + random.nextInt(5), "n :\\\r\n"), text(random.nextInt(9), "c :\\\r\n\0ÿ"));
            }
            if (hasLength) {
                headers.put("content-length", Integer.toString(body.length()));
            }
            input.append(end.repeat(random.nextInt(3))).append("SEND").append(end);
            Map<String, ByteString> parsed = new LinkedHashMap<>();
            headers.forEach((name, value) -> {
                input.append(escaped(name)).append(':').append(escaped(value)).append(end);
                parsed.put(name, bytes(value));
            });
            input.append(end).append(body).append('\0');
            expected.add(new StompFrame("SEND", parsed, bytes(body)));
        }
        return input.toString().getBytes(ISO_8859_1);
    }

    private String text(int length, String alphabet) {
        StringBuilder text = new StringBuilder();
        random.ints(length, 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
        return text.toString();
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\")
                .replace(":", "\\c")
                .replace("\r", "\\r")
                .replace("\n", "\\n");
    }

    @Test
    void shouldKeepTheFirstOfRepeatedHeadersAndEscapeOnlyFromVersion11On() {
        String frame = "SEND|a: b\\c:|a:second||^";

        assertThat(parse(frame, V1_2).frames().get(0).headers()).isEqualTo(Map.of("a", bytes(" b::")));
        assertThat(parse(frame, V1_0).frames().get(0).trimmed().headers()).isEqualTo(Map.of("a", bytes("b\\c:")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "V1_0 M|a\\cb:x:\\\\n%00\\r||^|",
                "V1_1 M|a\\cb:x\\c\\\\\\n%00~||^|",
                "V1_2 M|a\\cb:x\\c\\\\\\n%00\\r||^|"
            })
    void shouldWriteOnlyTheEscapesThatAVersionAllows(StompVersion version, String expected) {
        byte[] frame =
                new StompFrameWriter("M", version).header("a:b", "x:\\\n\0\r").end();

        assertThat(new String(frame, ISO_8859_1)
                        .replace('\n', '|')
                        .replace('\0', '^')
                        .replace('\r', '~'))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SEND|no colon||^",
                "SEND|:no name||^",
                "SEND|a:\\t||^",
                "SEND|a:\\||^",
                "SEND|ÿ:b||^",
                "SEND|content-length:-1||^",
                "SEND|content-length:x||^",
                "SEND|content-length:99999999999999999999||^",
                "SEND|content-length:1||ab^"
            })
    void shouldRefuseWhatIsNoFrame(String text) {
        assertThat(parse(text, V1_2)).isEqualTo(new ParsedFrames(List.of(), "Malformed frame"));
    }

    @Test
    void shouldIgnoreTheLengthOfOtherFramesThanSend() {
        assertThat(parse("ACK|content-length:5||^ACK||^", V1_2).frames()).hasSize(2);
    }

    @Test
    void shouldRefuseWhatIsTooLargeBeforeItsEnd() {
        int max = ParsedFrames.BODY_BYTES_MAX;
        assertThat(List.of(
                        "SEND|content-length:" + max + "||", "SEND||" + "x".repeat(max), "SEND|" + "a:b|".repeat(256)))
                .allMatch(text -> parse(text, V1_2).error().isEmpty());
        assertThat(List.of(
                        "SEND|content-length:" + (max + 1) + "||",
                        "SEND||" + "x".repeat(max + 1),
                        "SEND|" + "a:b|".repeat(257),
                        "SEND|" + ("a:" + "b".repeat(1_000) + "|").repeat(33),
                        "x".repeat(StompParser.HEAD_BYTES_MAX)))
                .allMatch(text -> parse(text, V1_2).error().equals("Frame too large"));
    }
}
