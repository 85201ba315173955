package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.node.Node;
import io.holdfast.record.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What goes in by produce comes out by consume, byte for byte. */
class RecordBytesTest {
    private static final String HOST = OneNode.newHost();
    private static final String ADDRESS = HOST + ":7400";
    private static final long SEED = Seeds.first();

    @TempDir
    static Path directory;

    private static Node node;
    private static HoldfastClient client;
    private static int topics;

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start(directory.resolve("data"), HOST);
        client = HoldfastClient.connect(ADDRESS);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static String newTopic() {
        String name = "t" + topics++;
        client.topics().create(name, 1, 1);
        return name;
    }

    private static void produce(String topic, byte[] input, String... more) {
        CommandRun run = produceAny(topic, input, more);
        assertThat(run.code()).as(run.err()).isZero();
    }

    private static CommandRun produceAny(String topic, byte[] input, String... more) {
        List<String> arguments = new ArrayList<>(List.of("produce", topic, "-a", ADDRESS));
        arguments.addAll(List.of(more));
        return CommandRun.withInput(input, arguments.toArray(String[]::new));
    }

    private static byte[] consume(String topic, String... more) {
        List<String> arguments = new ArrayList<>(List.of("consume", topic, "-a", ADDRESS));
        arguments.addAll(List.of(more));
        return CommandRun.of(arguments.toArray(String[]::new)).out();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "caf\u00e9\n",
                "a\rb\r\n",
                "\n\n",
                "a\u0000b\n\u0000\n",
                "\u00ff\u00fe\n",
                "\u00ef\u00bb\u00bfa\n",
                " a \t\n",
                "\u0085\u000b\f\n"
            })
    void shouldKeepBytes(String input) {
        String topic = newTopic();
        produce(topic, input.getBytes(ISO_8859_1));
        assertThat(consume(topic)).isEqualTo(input.getBytes(ISO_8859_1));
    }

    @Test
    void shouldKeepAnyBytes() {
        Random random = new Random(SEED);
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (int i = 0; i < 2_000; i++) {
            byte[] line = new byte[random.nextInt(i % 100 == 0 ? 100_000 : 50)];
            random.nextBytes(line);
            lines.writeBytes(line);
            lines.write('\n');
        }
        String topic = newTopic();
        produce(topic, lines.toByteArray());
        assertThat(consume(topic)).as("seed %s", SEED).isEqualTo(lines.toByteArray());

        String copy = newTopic();
        produce(copy, consume(topic, "-o", "json"), "--input", "json");
        assertThat(consume(copy)).as("seed %s", SEED).isEqualTo(lines.toByteArray());
    }

    @Test
    void shouldTakeALastLineWithoutItsEnd() {
        String topic = newTopic();
        produce(topic, "a\n\nb".getBytes(UTF_8));
        produce(topic, new byte[0]);
        assertThat(consume(topic)).isEqualTo("a\n\nb\n".getBytes(UTF_8));
    }

    @Test
    void shouldPutRecordsBackFromJson() {
        String topic = newTopic();
        List<RecordHeader> headers = List.of(
                new RecordHeader("trace", "1".getBytes(UTF_8)),
                new RecordHeader("other", new byte[] {(byte) 0xE9, 0}),
                new RecordHeader("trace", "2".getBytes(UTF_8)));
        try (Producer producer = client.newProducer()) {
            producer.send(new ProducerRecord(topic, 0, "k".getBytes(UTF_8), "two\nlines".getBytes(UTF_8), headers, 5));
            producer.send(new ProducerRecord(topic, 0, new byte[] {-1}, null, List.of(), -7));
            producer.send(new ProducerRecord(topic, 0, null, new byte[0], List.of(), 1_700_000_000_123L));
        }
        String copy = newTopic();

        produce(copy, consume(topic, "-o", "json"), "-i", "json");

        assertThat(all(copy)).isEqualTo(all(topic)).hasSize(3);
        assertThat(consume(copy, "-o", "json")).asString(UTF_8).contains("\"1\"", "\"2\"");
    }

    private static List<String> all(String topic) {
        List<String> all = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            for (ReceivedRecord one : reader) {
                all.add(text(one.key()) + "=" + text(one.value()) + " at " + one.timestampMs() + " with "
                        + one.headers().stream()
                                .map(header -> header.name() + ":" + text(header.value()))
                                .toList());
            }
        }
        return all;
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "none" : "'" + new String(bytes, ISO_8859_1) + "'";
    }

    @Test
    void shouldNameLinesThatAreNoRecords() {
        String topic = newTopic();
        CommandRun run = produceAny(topic, "{\"value\": \"a\"}\n{\"vaule\": \"a\"}\nb\n".getBytes(UTF_8), "-i", "json");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("1 records acknowledged", "2 records failed", "line 2", "vaule");
        assertThat(consume(topic)).isEqualTo("a\n".getBytes(UTF_8));
    }

    @Test
    void shouldNameTheLimitOfTheTopic() {
        String topic = newTopic();
        String large = "x".repeat(3 << 20);
        for (List<String> form : List.of(
                List.of("raw", "a\n" + large),
                List.of("json", "{}\n{\"value\": \"" + large + "\"}"),
                List.of("csv", "a\n" + large))) {
            CommandRun run = produceAny(topic, form.get(1).getBytes(UTF_8), "-i", form.get(0));
            assertThat(run.code()).isEqualTo(1);
            assertThat(run.err()).contains("line 2", "at most 1048576 bytes");
        }
    }

    @Test
    void shouldPutBackARecordWhoseJsonIsSixTimesLarger() {
        String topic = newTopic();
        String copy = newTopic();
        produce(topic, new byte[1_000_000]);
        produce(copy, consume(topic, "-o", "json"), "-i", "json");
        assertThat(consume(copy)).isEqualTo(consume(topic)).hasSize(1_000_001);
    }

    @Test
    void shouldSendTheRowsBeforeABrokenQuoteAndNameEachLine() {
        String topic = newTopic();
        byte[] rows = "id;n\n007;1\n8\n;2\n9;\"open\n10;3\n".getBytes(UTF_8);
        CommandRun run = produceAny(topic, rows, "-i", "csv", "--key-column", "id");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("1 records acknowledged", "2 records failed", "line 3", "line 4", "line 5 and");
        assertThat(all(topic)).singleElement().asString().startsWith("'007'='{\"id\":\"007\",\"n\":\"1\"}'");
    }

    @Test
    void shouldPreferAnOptionToTheFieldOfALine() {
        String topic = newTopic();
        produce(topic, "{\"priority\": 1}".getBytes(UTF_8), "-i", "json", "--priority", "7");
        assertThat(all(topic)).singleElement().asString().endsWith("[holdfast-priority:'7']");
    }

    @Test
    void shouldRefuseAnIdThatIsNotUtf8() {
        String topic = newTopic();
        CommandRun refused = produceAny(topic, new byte[0], "--id-separator", " ");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("--dedup-window").hasLineCount(1);

        CommandRun.output("topic", "update", topic, "--dedup-window", "1h", "-a", ADDRESS);
        CommandRun run =
                produceAny(topic, "\u00e9 a\n\u00e8 b\nid c\nid d\n".getBytes(ISO_8859_1), "--id-separator", " ");
        assertThat(run.err()).contains("2 records failed", "line 1: its message id is not UTF-8");
        assertThat(consume(topic)).isEqualTo("c\n".getBytes(UTF_8));
    }
}
