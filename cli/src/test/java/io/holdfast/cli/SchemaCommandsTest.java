package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.record.SchemaFraming;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Schemas and typed records on the command line. */
class SchemaCommandsTest {
    private static final String AVRO = """
            {"type": "record", "name": "Item", "fields": [
              {"name": "id", "type": "long"}, {"name": "name", "type": "string"}]}
            """;
    private static final String ITEM = "{\"id\":9007199254740993,\"name\":\"café\"}";
    private static final Pattern DOCUMENTED_FILE =
            Pattern.compile("`([\\w.-]+)`:\n\n```\\w*\n(.*?)```", Pattern.DOTALL);

    @TempDir
    static Path folder;

    private static EmbeddedNode node;
    private static HoldfastClient client;
    private static int itemId;

    @BeforeAll
    static void start() throws Exception {
        node = EmbeddedNode.start();
        client = node.connect();
        itemId = client.schemas()
                .register("item", SchemaDefinition.of(SchemaFormat.AVRO, AVRO))
                .id();
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    @Test
    void shouldRunTheCommandsOfTheManual() throws IOException {
        String page = Files.readString(Path.of("../docs/guide/schemas.md"));
        for (MatchResult file : DOCUMENTED_FILE.matcher(page).results().toList()) {
            page = page.replace(
                    " " + file.group(1), " '" + Files.writeString(folder.resolve(file.group(1)), file.group(2)) + "'");
        }
        StringBuilder printed = new StringBuilder();
        for (String line :
                page.lines().filter(one -> one.startsWith("    holdfast ")).toList()) {
            printed.append(ShellLine.of(line).with("-a", node.address()).run(line.contains("# no:") ? 1 : 0));
        }
        assertThat(printed).contains("{\"id\":1001,\"item\":\"lamp\"}", "currency", "permanently");
    }

    @Test
    void shouldRegisterAFileAsEditorsSaveIt() throws IOException {
        for (byte[] saved : List.of(
                ("\uFEFF" + AVRO).getBytes(UTF_8), AVRO.replace("\n", "\r\n").getBytes(UTF_16))) {
            Path file = Files.write(folder.resolve("Item.AVSC"), saved);
            assertThat(output("", "schema register item '" + file + "' -o json"))
                    .contains("\"version\":1,\"id\":" + itemId + ",");
        }
        assertThat(output(output("", "schema show item"), "schema register item - --format avro -o json"))
                .contains("\"version\":1,");
        assertThat(client.schemas()
                        .lookUp("item", SchemaDefinition.of(SchemaFormat.AVRO, AVRO))
                        .id())
                .isEqualTo(itemId);
    }

    @Test
    void shouldExplainMistakes() throws IOException {
        Path misnamed = Files.writeString(folder.resolve("item.json"), AVRO);
        assertThat(error(2, "", "schema register item '" + misnamed + "'")).contains("looks like Avro");
        assertThat(output(AVRO, "schema check typo - --format avro")).contains("typo has no versions");
        assertThat(error(1, "{", "produce any --schema item")).contains("on one line", "JSON at column 2");
        String changed = AVRO.replace("long", "boolean");
        assertThat(error(1, changed, "schema register item - --format avro")).contains("id", "boolean");
        assertThat(new String(
                        run(1, changed.getBytes(UTF_8), "schema check item - --format avro -o json")
                                .out(),
                        UTF_8))
                .contains("\"field\":\"id\"");
        assertThat(error(2, AVRO, "schema register item -")).contains("give --format");
        assertThat(error(2, AVRO, "schema register item - --format avro --reference x"))
                .contains("NAME=SUBJECT");
        assertThat(error(2, "", "schema show")).contains("either a subject or --id");
        assertThat(error(2, "", "schema config '' --compatibility none")).contains("it is empty");
        assertThat(error(1, ITEM, "produce any --schema unknown")).contains("unknown");
        assertThat(error(2, ITEM, "produce any --schema-version 1")).contains("need --schema");
    }

    @Test
    void shouldEncodeGoodLinesAndNameTheFieldOfOthers() {
        client.topics().create("lines", 1, 1);
        byte[] saved = (ITEM + "\r\n\r\n{\"id\": true, \"name\": \"\"}\r\n" + ITEM).getBytes(UTF_16);

        assertThat(run(1, saved, "produce lines --schema item").err())
                .containsPattern("1 records failed.*line 3: .*\\bid\\b");

        assertThat(output("", "consume lines --decode").lines()).containsExactly(ITEM, ITEM);
        assertThat(output("", "consume lines --decode --queue workers -n 1")).isEqualTo(ITEM + "\n");
        assertThat(output("", "queue peek lines workers --decode")).contains(ITEM);
        assertThat(output("", "queue poll lines workers --decode --wait 30s")).contains("\"value_json\":" + ITEM);
        assertThat(output("", "consume lines")).startsWith("\0");
        assertThat(output("", "consume lines -o json")).doesNotContain("value_json");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            avro | {"type":"record","name":"R","fields":[{"name":"id","type":"int"},{"name":"code","type":"string"},\
            {"name":"price","type":["null","double"]},{"name":"paid","type":"boolean"},{"name":"tags","type":{"type":"array","items":"int"}}]} | "price":null,
            json | {"allOf":[{"$ref":"#/$defs/r"}],"$defs":{"r":{"properties":{"id":{"type":"integer"},"code":{"type":"string"},\
            "price":{"oneOf":[{"type":"null"},{"type":"number"}]},"paid":{"type":"boolean"},"tags":{"type":"array"}}}}} | "price":null,
            protobuf | syntax = "proto3"; message R { int32 id = 1; string code = 2; optional double price = 3; bool paid = 4; repeated int32 tags = 5; } | ''
            """)
    void shouldGiveCellsTheTypesOfTheSchema(String format, String schema, String noPrice) {
        String topic = "csv-" + format;
        client.topics().create(topic, 1, 1);
        output(schema, "schema register " + topic + " - --format " + format);

        output(
                "ID;code;Price;paid;tags\r\n 1 ;007;1.234,5;TRUE;[1,2]\r\n2.0;;;no;[]\r\n",
                "produce " + topic + " -i csv --schema " + topic);

        assertThat(output("", "consume " + topic + " --decode").lines())
                .containsExactly(
                        "{\"id\":1,\"code\":\"007\",\"price\":1234.5,\"paid\":true,\"tags\":[1,2]}",
                        "{\"id\":2,\"code\":\"\"," + noPrice + "\"paid\":false,\"tags\":[]}");
    }

    @Test
    void shouldLetLaterRowsDecideTheDecimalMark() {
        client.topics().create("prices", 1, 1);
        output(
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"price\",\"type\":\"double\"}]}",
                "schema register prices - --format avro");
        String produce = "produce prices -i csv --schema prices";

        assertThat(error(1, "price\n1.234\n7\n\"12,50\"\n", produce)).contains("can be 1.234 or 1234");
        assertThat(error(1, "price\n1.234\n" + (" ".repeat(999) + "\n").repeat(1001) + "\"3,5\"\n", produce))
                .contains("can be 1.234 or 1234");
        output("price\n2.345\n0.5\n", produce);
        output("price\n3.456\n", produce);

        assertThat(output("", "consume prices --decode").lines())
                .map(line -> line.replaceAll("[^0-9.]", ""))
                .containsExactly("7.0", "12.5", "3.5", "2.345", "0.5", "3.456");
    }

    @Test
    void shouldNotGuessTheMeaningOfACell() {
        client.topics().create("cells", 1, 1);
        output(
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"},"
                        + "{\"name\":\"day\",\"type\":{\"type\":\"int\",\"logicalType\":\"date\"}}]}",
                "schema register cells-value - --format avro");
        output("syntax = \"proto3\"; message K { int32 id = 1; }", "schema register cells-key - --format protobuf");
        String produce = "produce cells -i csv --schema cells-value --key-column id --key-schema cells-key";

        assertThat(error(
                        1,
                        "id;day\n1.234;2024-02-01\n1,2E+15;2024-02-01\n1;01/02/2024\n1;45323\nx;2024-02-01",
                        produce))
                .contains("5 records failed", "can be 1.234 or 1234", "with all digits", "01/02/2024", "45323");
        assertThat(error(1, "id\tday\n7,5\t1.2.2024\n12.000\t1.2.2024", produce))
                .contains("can be 12.000 or 12000");
        output("id;day\n1.234;1.2.2024", produce + " --decimal-mark comma");

        assertThat(output("", "consume cells -o json --decode"))
                .contains("\"key_json\":{\"id\":1234}", "\"value_json\":{\"id\":1234,\"day\":\"2024-02-01\"}");
    }

    @Test
    void shouldDecodeANestedMessageAsTheUserSays() {
        client.topics().create("nested", 1, 1);
        output(
                "syntax = \"proto3\"; message A { map<int32, int32> m = 1; message B { int32 paid = 1; } message C { int32 owed = 1; } }",
                "schema register nested-value - --format protobuf");
        output("{\"paid\": 5}", "produce nested --schema nested-value --schema-message A.B");

        assertThat(error(0, "", "consume nested --decode")).contains("A.B or A.C", "--decode-as");
        assertThat(output("", "consume nested --decode-as A.B")).isEqualTo("{\"paid\":5}\n");
    }

    @Test
    void shouldEncodeKeysAndAChosenMessage() {
        client.topics().create("pairs", 1, 1);
        output("{\"type\": \"string\"}", "schema register pairs-key - --format json");
        output(
                "syntax = \"proto3\"; message A {} message B { int32 n = 1; }",
                "schema register pairs-value - --format protobuf");

        output(
                "\"k\"={\"n\": 7}",
                "produce pairs --key-separator = --key-schema pairs-key --schema pairs-value --schema-message B");
        output("\"k\"", "produce pairs --delete --key-schema pairs-key");

        assertThat(output("", "consume pairs -o json --decode").lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains("\"key_json\":\"k\"", "\"value_json\":{\"n\":7}"),
                        second -> assertThat(second).contains("\"key_json\":\"k\"", "\"value\":null"));
    }

    @Test
    void shouldKeepEveryByteOfRecordsThatOnlyLookTyped() {
        List.of("mixed", "copy").forEach(topic -> client.topics().create(topic, 1, 1));
        try (Producer producer = client.newProducer()) {
            for (byte[] value : List.of(
                    new byte[] {0, 1},
                    SchemaFraming.frame(9999, new byte[] {-1}),
                    SchemaFraming.frame(itemId, new byte[] {2}),
                    SchemaFraming.frame(itemId, new byte[] {2, 0, 0}))) {
                producer.send(ProducerRecord.of("mixed", null, value)).join();
            }
        }
        CommandRun decoded = run(0, new byte[0], "consume mixed --decode");
        assertThat(decoded.out()).isEqualTo(values("mixed"));
        assertThat(decoded.err()).hasLineCount(2).contains("schema id 9999");

        output(ITEM, "produce mixed --schema item");
        output(output("", "consume mixed -o json --decode"), "produce copy -i json");
        assertThat(values("copy")).isEqualTo(values("mixed"));

        String edited = output("", "consume mixed -o json --decode --from @4").replace("café", "tea");
        output(edited, "produce copy -i json --schema item");
        assertThat(output("", "consume copy --decode --from @5")).isEqualTo(ITEM.replace("café", "tea") + "\n");
        assertThat(error(1, "{\"value_json\": " + ITEM + "}", "produce copy -i json"))
                .contains("name a schema for the value");
    }

    private static byte[] values(String topic) {
        return run(0, new byte[0], "consume " + topic).out();
    }

    private static String output(String input, String command) {
        return new String(run(0, input.getBytes(UTF_8), command).out(), UTF_8);
    }

    private static String error(int code, String input, String command) {
        return run(code, input.getBytes(UTF_8), command).err();
    }

    private static CommandRun run(int code, byte[] input, String command) {
        List<String> arguments =
                ShellLine.of("holdfast " + command).with("-a", node.address()).arguments();
        CommandRun run = CommandRun.withInput(input, arguments.toArray(String[]::new));
        assertThat(run.code()).as("%s%n%s", command, run.err()).isEqualTo(code);
        return run;
    }
}
