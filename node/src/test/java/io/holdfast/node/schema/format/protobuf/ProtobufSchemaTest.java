package io.holdfast.node.schema.format.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufSchemaTest {
    @ParameterizedTest
    @CsvSource({"order.proto, 0", "legacy.proto, 1"})
    void shouldGiveATextAndItsDescriptorOneIdentity(String name, int index) throws IOException {
        ParsedSchema schema = parse(source(name));

        assertThat(parse(base64(fromProtoc(index))).text()).isEqualTo(schema.text());
        assertThat(parse(schema.serializedText()).text()).isEqualTo(schema.text());
        assertThat(parse(source(name).replace("\n", "\r\n") + "//").text()).isEqualTo(schema.text());
        assertThat(parse(schema.normalizedText()).text()).isEqualTo(schema.normalizedText());
    }

    @Test
    void shouldSerializeAsProtocDoes() throws IOException {
        FileDescriptorProto.Builder ours =
                FileDescriptorProto.parseFrom(
                        Base64.getDecoder().decode(parse(source("order.proto")).serializedText()))
                        .toBuilder();
        FileDescriptorProto.Builder theirs = fromProtoc(0).toBuilder().setName("default");

        // The entries of the map in this option have another order.
        ours.getMessageTypeBuilder(0).clearOptions();
        theirs.getMessageTypeBuilder(0).clearOptions();
        assertThat(ours.build()).isEqualTo(theirs.build());
    }

    @Test
    void shouldKeepTheLayoutOfStoredTexts() {
        ParsedSchema schema = proto3("package p; import 'confluent/meta.proto'; option (undeclared).x = 'é';"
                + "message A { .p.A.E e = 2 [(confluent.field_meta).tags = 'PII']; enum E { Z = 0; } repeated MEntry m = 1;"
                + "message MEntry { option map_entry = true; string key = 1; A value = 2; } }");

        assertThat(schema.text()).isEqualTo("""
                syntax = "proto3";
                package p;

                import "confluent/meta.proto";

                option (undeclared).x = "é";

                message A {
                  E e = 2 [(confluent.field_meta) = {tags: ["PII"]}];
                  map<string, A> m = 1;

                  enum E {
                    Z = 0;
                  }
                }
                """);
        assertThat(schema.normalizedText()).containsSubsequence("m = 1", "e = 2");
    }

    @Test
    void shouldImportStandardFilesWithAndWithoutReferences() {
        for (String name : StandardImports.CONFLUENT.keySet()) {
            assertThat(proto3("import '" + name + "';").text()).contains(name);
        }
        String name = "google/protobuf/descriptor.proto";
        String copy = parse(base64(DescriptorProtos.getDescriptor().toProto())).text();
        String text =
                "import 'confluent/meta.proto'; import 'confluent/types/decimal.proto'; import 'google/type/date.proto';"
                        + "option (confluent.file_meta).doc = 'x'; message A { optional confluent.type.Decimal a = 1; optional google.type.Date b = 2; }";

        assertThat(ProtobufSchema.parse(text, Map.of(name, copy)).text())
                .isEqualTo(parse(text).text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            message A { int32 a = 1 } | schema:1:
            message A { B b = 1; } | "B" is not defined
            message A { int32 a = 1; int32 b = 1; } | already been used
            message A { int32 a = 536870912; } | highest field number
            message A { reserved 1 to 3; int32 a = 3; } | A.a: its number or name is reserved
            message A { map<float, int32> a = 1; } | a key must be
            message A { option map_entry = true; } | a map entry needs
            option optimize_for = 1.5; | invalid option optimize_for
            import "src/test/resources/schema/protobuf/legacy.proto"; | needs a reference
            /* | no end
            """)
    void shouldRefuseAnInvalidFile(String text, String problem) {
        refused(() -> proto3(text), problem);
    }

    @Test
    void shouldRefuseOtherInput() {
        refused(() -> parse(" "), "empty");
        refused(() -> parse("invalid"), "neither");
        refused(() -> parse("edition = '2023';"), "edition");
        refused(
                () -> parse(base64(
                        FileDescriptorProto.newBuilder().setSyntax("editions").build())),
                "editions");
        refused(() -> ProtobufSchema.parse("import 'a';", Map.of("a", "import 'a';")), "imports itself");
    }

    @Test
    void shouldRefuseDeepAndHugeFiles() {
        refused(() -> proto3("message A {".repeat(20_000)), "levels");
        refused(() -> proto3("message A {" + "map<".repeat(20_000)), "levels");
        refused(() -> proto3("option (a)" + ".b".repeat(20_000) + " = 1;"), "levels");
        refused(() -> proto3("message A { int32 a = 1 [default" + " .b".repeat(20_000) + " = 1]; }"), "levels");
        refused(() -> proto3("option (a) = " + "9".repeat(1_000) + ";"), "characters");
        refused(() -> proto3("message Abcdefgh {".repeat(100) + "}".repeat(100)), "characters");
        refused(() -> proto3("message A {}".repeat(5_001)), "top-level types");
        refused(() -> proto3("message A { reserved " + "1,".repeat(50_000) + "1; }"), "declarations");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            int32 a = 1; string b = 2; | uint64 c = 1; float d = 3; | |
            string a = 1; | repeated bytes a = 1; | |
            E a = 1; enum E { Z = 0; } | int32 a = 1; | |
            map<int32, A> a = 1; | map<int64, A> b = 1; | |
            int32 a = 1; | oneof o { int32 a = 1; A b = 2; } | |
            int32 a = 1; | sint32 a = 1; | A.a | sint32 for the reader, but int32 for the writer
            optional int32 a = 1; | repeated int32 a = 1; | A.a | label
            A a = 1; | B a = 1; message B {} | A.a | message A.B for the reader
            message B {} | int32 a = 1; | A.B | lacks this message
            map<int32, A> a = 1; | map<int32, bool> a = 1; | A.AEntry.value | bool
            oneof o { A a = 1; A b = 2; } | oneof o { A a = 1; } | A.b | oneof o lacks
            oneof o { A a = 1; } A b = 2; | oneof o { A a = 1; A b = 2; } | A.b | together
            oneof p { A a = 1; } oneof q { A b = 2; } | oneof o { A a = 1; A b = 2; } | A.b | together
            repeated int32 a = 1; | int32 a = 1; | A.a | packs
            """)
    void shouldCompareMessages(String writer, String reader, String field, String reason) {
        List<Incompatibility> problems =
                proto3("message A {" + reader + "}").problemsReading(proto3("message A {" + writer + "}"));

        assertThat(problems)
                .hasSize(field == null ? 0 : 1)
                .allMatch(problem ->
                        problem.field().equals(field) && problem.reason().contains(reason));
    }

    @Test
    void shouldComparePackagesAndImportedMessages() {
        String text = "import 'b'; message A { optional B b = 1; }";
        ParsedSchema writer = ProtobufSchema.parse(text, Map.of("b", "message B { required int32 x = 1; }"));
        ParsedSchema reader =
                ProtobufSchema.parse("package p;" + text, Map.of("b", "message B { required int32 y = 2; }"));

        assertThat(reader.problemsReading(writer))
                .extracting(Incompatibility::field)
                .containsExactly("", "B.x", "B.y");
    }

    @Test
    void shouldEncodeAndDecodeWithMessageIndexes() throws IOException {
        ParsedSchema schema = parse(source("order.proto"));
        String json =
                "{\"remark\":\"<é> \\\\u003c\",\"order_id\":\"7\",\"line_by_name\":{},\"time\":\"2020-01-01T00:00:00Z\",\"marks\":[1]}";

        assertThat(schema.encode(json, "")).startsWith(0, 10);
        assertThat(schema.decode(ByteBuffer.wrap(schema.encode(json, "shop.v1.Order"))))
                .isEqualTo(json);
        assertThat(schema.encode("{\"count\":5}", "Order.Line")).containsExactly(4, 0, 4, 8, 5);
        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {4, 0, 4, 8, 5}))).isEqualTo("{\"count\":5}");
        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {4, 0, 2, 8, 5}))).isEqualTo("{\"count\":5}");
    }

    @Test
    void shouldFindANestedMessageWhetherOrNotItsSerializerCountsTheEntriesOfMaps() {
        ParsedSchema schema = proto3(
                "message A { map<string, string> m = 1; message B { string b = 1; } message C { int32 c = 1; } }");

        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {4, 0, 2, 10, 1, 'x'})))
                .isEqualTo("{\"b\":\"x\"}");
        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {4, 0, 2, 8, 5}))).isEqualTo("{\"c\":5}");
    }

    @Test
    void shouldNotGuessBetweenTwoNestedMessages() {
        String nested = "message B { int32 paid = 1; } message C { int32 owed = 1; }";
        String map = "map<string, string> m = 1;";
        ByteBuffer second = ByteBuffer.wrap(new byte[] {4, 0, 2, 8, 5});

        refused(() -> proto3("message A {" + map + nested + "}").decode(second), "A.B or A.C");
        assertThat(proto3("message A {" + nested + map + "}").decode(second)).isEqualTo("{\"owed\":5}");
        assertThat(proto3("message A {" + map + nested + "}").decode(second, "A.B"))
                .isEqualTo("{\"paid\":5}");
        assertThat(proto3("message A {" + map + nested + "}").decode(second, "A.C"))
                .isEqualTo("{\"owed\":5}");
    }

    @Test
    void shouldNotTakeAMessageWithAnUnknownFieldForItsNeighbour() {
        ParsedSchema schema = proto3(
                "message A { map<string, string> m = 1; message B { string b = 1; } message C { int32 c = 2; } }");
        ByteBuffer forwarded = ByteBuffer.wrap(new byte[] {4, 0, 2, 16, 9});

        refused(() -> schema.decode(forwarded), "A.B or A.C");
        assertThat(schema.decode(forwarded, "A.C")).isEqualTo("{\"c\":9}");
        assertThat(schema.decode(ByteBuffer.wrap(schema.encode("{\"b\":\"x\"}", "A.B"))))
                .isEqualTo("{\"b\":\"x\"}");
    }

    @Test
    void shouldRefuseBadRecords() throws IOException {
        ParsedSchema schema = parse(source("order.proto"));

        refused(() -> schema.encode("{}", "Absent"), "[Order, Note]");
        refused(() -> schema.encode("{\"absent\":1}", ""), "absent");
        refused(() -> schema.encode("{} {}", ""), "more text");
        for (byte[] payload : new byte[][] {{}, {1}, {2, 18}, {0, 10, 5}, {0, 12}}) {
            refused(() -> schema.decode(ByteBuffer.wrap(payload)), "cannot decode");
        }
    }

    @Test
    void shouldLimitTheDepthOfAny() {
        Any nested = Any.getDefaultInstance();
        for (int i = 0; i < 300; i++) {
            nested = Any.pack(nested);
        }
        ByteString payload =
                ByteString.copyFrom(new byte[1]).concat(Any.pack(nested).toByteString());
        ParsedSchema schema = proto3("import 'google/protobuf/any.proto'; message A { google.protobuf.Any a = 2; }");

        refused(() -> schema.decode(payload.asReadOnlyByteBuffer()), "levels");
    }

    private static void refused(Runnable call, String problem) {
        assertThatThrownBy(call::run).isInstanceOf(SchemaException.class).hasMessageContaining(problem);
    }

    private static ParsedSchema proto3(String declarations) {
        return parse("syntax = 'proto3';" + declarations);
    }

    private static ParsedSchema parse(String text) {
        return ProtobufSchema.parse(text, Map.of());
    }

    private static String base64(FileDescriptorProto file) {
        return Base64.getEncoder().encodeToString(file.toByteArray());
    }

    private static String source(String name) throws IOException {
        return Resources.toString(Resources.getResource("schema/protobuf/" + name), UTF_8);
    }

    private static FileDescriptorProto fromProtoc(int index) throws IOException {
        return DescriptorProtos.FileDescriptorSet.parseFrom(
                        Resources.toByteArray(Resources.getResource("schema/protobuf/descriptors.bin")))
                .getFile(index);
    }
}
