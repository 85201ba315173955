package io.holdfast.node.schema.format.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.junit.jupiter.api.Test;

class AvroSchemaTest {
    private static final String MONEY = "{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}";
    private static final String TIMESTAMP = "{'type':'long','logicalType':'timestamp-millis'}";
    private static final String CHAIN = record("Link", "{'name':'next','type':['null','Link']}");

    @Test
    void shouldIgnoreSpellingButKeepDefaultsAndLogicalTypes() {
        String plain = record("R", "{'name':'a','type':" + MONEY + "},{'name':'b','type':'double','default':1.0}");

        assertThat(parse("\uFEFF// note\r\n{ 'type' : 'string' }\r\n").text()).isEqualTo("\"string\"");
        assertThat(parse(plain).text()).isEqualTo(json(plain));
        assertThat(parse(parse(plain).indentedText()).text()).isEqualTo(json(plain));
        assertThat(parse("{'name':'n.F','type':'fixed','size':1,'y':1,'x':2,'aliases':['B','A']}")
                        .normalizedText())
                .isEqualTo(
                        json("{'type':'fixed','name':'F','namespace':'n','size':1,'x':2,'y':1,'aliases':['A','B']}"));
    }

    @Test
    void shouldUseReferencesAndKeepThemAsNames() {
        Map<String, String> references = new LinkedHashMap<>();
        references.put("Link", json(CHAIN));
        references.put("Head", json(record("Head", "{'name':'first','type':{'type':'Link'}}")));

        ParsedSchema schema = AvroSchema.parse(json("['null', 'Head']"), references);

        assertThat(schema.normalizedText()).isEqualTo(json("['null','Head']"));
        assertThat(decode(schema, "020200")).isEqualTo(json("{'first':{'next':{'next':null}}}"));
        refused(() -> parse(references.get("Head")), "first: the type Link is not defined");
    }

    @Test
    void shouldTolerateMistakesOnlyInImportedSchemas() {
        ParsedSchema imported = parse(record("R", "{'name':'a','type':'string','default':null}"));

        assertThat(decode(imported, "0278")).isEqualTo(json("{'a':'x'}"));
        refused(imported::checkNew, "R.a: invalid default: expected a string, but found null");
        refused(parse(record("my-app.R", ""))::checkNew, "'my-app' is not a valid name");
        refused(parse(record("R", "{'name':'a','type':'R','default':{}}"))::checkNew, "levels of nesting");
    }

    @Test
    void shouldNameAnIncompatibleFieldInsideAUnion() {
        String order = record("Order", "{'name':'lines','type':['null',{'type':'array','items':LINE}]}");
        ParsedSchema writer = parse(order.replace("LINE", record("Line", "{'name':'n','type':'long'}")));
        ParsedSchema reader =
                parse(order.replace("LINE", record("Line", "{'name':'n','type':'int'},{'name':'tax','type':'int'}")));

        assertThat(reader.problemsReading(writer))
                .containsExactly(
                        new Incompatibility("lines[].n", "the reader's type int cannot read the writer's type long"),
                        new Incompatibility(
                                "lines[].tax", "the reader's field has no default, and the writer lacks the field"));
    }

    @Test
    void shouldGiveTheVerdictsOfAvrosLibrary() {
        List<String> types = new ArrayList<>(List.of(
                "'int'",
                "'long'",
                "'float'",
                "'double'",
                "'string'",
                MONEY,
                "[]",
                "['null','long']",
                "['int','float']",
                CHAIN,
                "{'type':'array','items':'int'}",
                "{'type':'array','items':'long'}",
                "{'type':'map','values':'int'}",
                "{'type':'enum','name':'E','symbols':['A']}",
                "{'type':'enum','name':'E','symbols':['A','B']}",
                "{'type':'enum','name':'E','symbols':['C'],'default':'C'}",
                "{'type':'fixed','name':'F','size':1}",
                "{'type':'fixed','name':'F','size':2}",
                "{'type':'fixed','name':'G','size':1,'aliases':['F']}"));
        for (String field : List.of(
                "",
                "{'name':'a','type':'int'}",
                "{'name':'a','type':'long','default':1}",
                "{'name':'b','type':'int','aliases':['a']}")) {
            types.add(record("Link", field));
            types.add("[" + CHAIN + "," + record("other.Link", field) + "]");
        }
        List<Schema> schemas = types.stream()
                .map(type -> new Schema.Parser().parse(json(type)))
                .toList();

        for (Schema reader : schemas) {
            for (Schema writer : schemas) {
                assertThat(AvroCompatibility.problems(reader, writer).isEmpty())
                        .as("%s reads %s", reader, writer)
                        .isEqualTo(SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                                .getResult()
                                .getIncompatibilities()
                                .isEmpty());
            }
        }
    }

    @Test
    void shouldWriteJsonForPeople() {
        both("'long'", "feffffffffffffffff01", "9223372036854775807");
        both("[" + MONEY + "]", "0004fb1e", "-12.50");
        both(TIMESTAMP, "01", "'1969-12-31T23:59:59.999Z'");
        both("{'type':'int','logicalType':'date'}", "02", "'1970-01-02'");
        both("{'type':'long','logicalType':'time-micros'}", "02", "'00:00:00.000001'");
        both(
                "{'type':'fixed','name':'U','size':16,'logicalType':'uuid'}",
                "ab".repeat(16),
                "'abababab-abab-abab-abab-abababababab'");
        both("['null','string']", "020278", "'x'");
        both("['int','long']", "0202", "{'long':1}");
        both("['string','float']", "020000c07f", "{'float':'NaN'}");
        both("'bytes'", "419b", "'A\\u009b'");
        both("{'type':'string','java-class':'java.math.BigInteger'}", "0278", "'x'");
    }

    @Test
    void shouldFillInDefaultsAndNameAWrongField() {
        ParsedSchema schema = parse(record(
                "R",
                "{'name':'at','type':['null'," + TIMESTAMP + "]},{'name':'sums','type':{'type':'array','items':" + MONEY
                        + "},'default':['d']}"));

        assertThat(decode(schema, encode(schema, "{'at':{'long':0}}\r\n")))
                .isEqualTo(json("{'at':'1970-01-01T00:00:00Z','sums':[1.00]}"));
        refused(() -> encode(schema, "{}"), "at: the field is missing");
        refused(() -> encode(schema, "{'at':null,'sum':[]}"), "sum: R has no such field");
        refused(() -> encode(schema, "{'at':'today'}"), "at: expected null or a timestamp-millis such as");
        refused(
                () -> encode(schema, "{'at':null,'sums':['1.5',0.001]}"),
                "sums[1]: expected a decimal with precision 6");
        refused(() -> encode(schema, "{'at':1e999999999}"), "exponent");
        refused(() -> encode(parse("'int'"), "2147483648"), "expected an int");
        refused(
                () -> encode(parse("[" + record("A", "") + "," + record("B", "") + "]"), "{}"),
                "several of the types [A, B]");
    }

    @Test
    void shouldRefuseBadSchemas() {
        refused(() -> parse(""), "a value is missing");
        refused(() -> parse("'int' 'long'"), "more text follows");
        refused(() -> parse("{'type':'record','name':'R'}"), "Record has no fields");
        refused(() -> parse("[".repeat(100_000)), "levels of nesting");
        refused(() -> parse(record("n".repeat(600), "")), "at most 512 characters");
        for (int direction : List.of(1, -1)) {
            String chain = IntStream.range(0, 300)
                    .mapToObj(i -> record("R" + i, "{'name':'a','type':'R" + Math.floorMod(i + direction, 300) + "'}"))
                    .collect(Collectors.joining(",", "[", "]"));
            refused(() -> parse(chain), "levels of nesting");
        }
    }

    @Test
    void shouldNotExpandSharedTypesWithoutLimit() {
        String doubling = record("R0", "{'name':'" + "x".repeat(500) + "','type':'null'}");
        for (int i = 1; i < 60; i++) {
            doubling = record("R" + i, "{'name':'a','type':" + doubling + "},{'name':'b','type':'R" + (i - 1) + "'}");
        }
        ParsedSchema schema = parse(doubling);

        assertThat(schema.problemsReading(parse(doubling.replace("null", "int"))))
                .hasSize(1);
        refused(() -> decode(schema, ""), "characters as JSON");
    }

    @Test
    void shouldRefuseBadRecords() {
        refused(() -> decode(parse("'string'"), "feffffff0f"), "the length 2147483647");
        refused(() -> decode(parse("'string'"), "02ff"), "not valid UTF-8");
        refused(() -> decode(parse("{'type':'fixed','name':'F','size':2000000000}"), "00"), "the length 2000000000");
        refused(() -> decode(parse("{'type':'array','items':'null'}"), "feffffff0f"), "claims more than");
        refused(() -> decode(parse("'int'"), "0000"), "bytes are left");
        refused(() -> decode(parse("'int'"), "ff".repeat(11)), "invalid number");
        refused(() -> decode(parse(CHAIN), "02"), "next.next: the record ends too early");
        refused(() -> decode(parse(CHAIN), "04"), "next: the union has no branch with the index 2");
        refused(() -> decode(parse(CHAIN), "02".repeat(10_000)), "levels of nesting");
    }

    private static void both(String type, String hex, String value) {
        assertThat(decode(parse(type), hex)).isEqualTo(json(value));
        assertThat(encode(parse(type), value)).isEqualTo(hex);
    }

    private static void refused(Runnable action, String message) {
        assertThatThrownBy(action::run).isInstanceOf(SchemaException.class).hasMessageContaining(message);
    }

    private static String decode(ParsedSchema schema, String hex) {
        return schema.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    private static String encode(ParsedSchema schema, String value) {
        return HexFormat.of().formatHex(schema.encode(json(value), ""));
    }

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    private static ParsedSchema parse(String text) {
        return AvroSchema.parse(json(text), Map.of());
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
