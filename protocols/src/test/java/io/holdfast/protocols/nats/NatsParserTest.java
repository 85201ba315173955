package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NatsParserTest {
    private static final long SEED = Seeds.first();
    private static final int ROUNDS = Seeds.count(500);

    private final Random random = new Random(SEED);

    private static List<String> parse(String input) {
        return ParsedCommands.of(input.getBytes(ISO_8859_1));
    }

    @Test
    void shouldReadTheSameCommandsFromAnySplit() {
        for (int round = 0; round < ROUNDS; round++) {
            List<String> expected = new ArrayList<>();
            byte[] input = script(expected);
            int pieceMax = 1 << random.nextInt(10);

            assertThat(ParsedCommands.of(input, () -> 1 + random.nextInt(pieceMax)))
                    .as("seed %d", SEED)
                    .isEqualTo(expected);
        }
    }

    @Test
    void shouldAnswerDamagedInputTheSameWayForAnySplit() {
        for (int round = 0; round < ROUNDS; round++) {
            byte[] input = script(new ArrayList<>());
            for (int changes = 1 << random.nextInt(8); changes > 0; changes--) {
                input[random.nextInt(input.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt() : " \r\n09:.".charAt(random.nextInt(7)));
            }
            NatsParserFuzzer.fuzzerTestOneInput(input);
        }
    }

    private byte[] script(List<String> expected) {
        StringBuilder input = new StringBuilder();
        for (int count = 1 + random.nextInt(20); count > 0; count--) {
            String subject = "s" + random.nextInt(30) + ".x";
            String other = random.nextBoolean() ? null : "r" + random.nextInt();
            String payload = payload();
            switch (random.nextInt(6)) {
                case 0 -> {
                    input.append(line("PUB", subject, other, payload.length()) + payload + "\r\n");
                    expected.add("publish " + subject + " " + other + " null " + payload);
                }
                case 1 -> {
                    String block = "NATS/1.0 404 None\r\nName: " + random.nextInt() + "\r\nb:\r\n\r\n";
                    input.append(line("HPUB", subject, other, block.length(), block.length() + payload.length()));
                    input.append(block + payload + "\r\n");
                    expected.add("publish " + subject + " " + other + " " + block + " " + payload);
                }
                case 2 -> {
                    input.append(line("sub", subject, other, count));
                    expected.add("subscribe " + subject + " " + other + " " + count);
                }
                case 3 -> {
                    input.append(line("Unsub", "a", other == null ? null : count));
                    expected.add("unsubscribe a " + (other == null ? 0 : count));
                }
                case 4 -> {
                    input.append(line("CONNECT", "{\"auth_token\":", "\"key\",", "\"name\": [{}]}"));
                    expected.add("connect Bearer key");
                }
                default -> {
                    input.append(line("PING") + line("+OK") + line("pong"));
                    expected.addAll(List.of("ping", "pong"));
                }
            }
        }
        return input.toString().getBytes(ISO_8859_1);
    }

    private String payload() {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(9))];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1) + (random.nextBoolean() ? "" : "\r\nPING\r\n");
    }

    private String line(Object... words) {
        StringBuilder line = new StringBuilder(words[0].toString());
        for (int i = 1; i < words.length; i++) {
            if (words[i] != null) {
                line.append(List.of(" ", "\t", " \t ").get(random.nextInt(3))).append(words[i]);
            }
        }
        return line + List.of("\r\n", "\n", " \r\n").get(random.nextInt(3));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUB",
                "PUB a",
                "PUB a -1",
                "PUB a x",
                "PUB a b c 1",
                "PUB a 99999999999999999999",
                "HPUB a 1",
                "HPUB a 2 1",
                "HPUB a b c d 1 1",
                "SUB a",
                "SUB a b c d",
                "UNSUB",
                "CONNECT",
                "CONNECT []",
                "CONNECT {} x"
            })
    void shouldRefuseMalformedArguments(String line) {
        assertThat(parse(line + "\r\nPING\r\n")).containsExactly("error Parser Error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " PING", "GET / HTTP/1.1", "PUBa 0", "PUB a 1\r\nxy"})
    void shouldRefuseWhatIsNoCommand(String line) {
        assertThat(parse(line + "\r\n")).containsExactly("error Unknown Protocol Operation");
    }

    @Test
    void shouldRefuseWhatIsTooLargeBeforeItsEnd() {
        assertThat(parse("PUB a 500\r\n")).isEmpty();
        assertThat(parse("PUB a 501\r\n")).containsExactly("error Maximum Payload Violation");
        assertThat(parse("HPUB a 1 4294967297\r\n")).containsExactly("error Maximum Payload Violation");
        assertThat(parse("SUB " + "a".repeat(4_096))).containsExactly("error maximum control line exceeded");
        assertThat(parse("CONNECT " + " ".repeat(30_000) + "{}\r\n")).containsExactly("connect null");
        assertThat(parse("CONNECT " + " ".repeat(40_000))).containsExactly("error maximum control line exceeded");
        assertThat(parse("SUB a " + "1".repeat(65) + "\r\n")).containsExactly("error Parser Error");
    }

    @Test
    void shouldSkipAMessageWithAnInvalidSubject() {
        assertThat(parse("PUB a.* 1\r\nx\r\nPUB a b..c 0\r\n\r\nPUB a 0\r\n\r\n"))
                .containsExactly("invalid a.*", "invalid a", "publish a null null ");
    }
}
