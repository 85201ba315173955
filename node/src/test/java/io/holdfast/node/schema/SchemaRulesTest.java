package io.holdfast.node.schema;

import static io.holdfast.node.schema.RegistryNode.assertRefused;
import static io.holdfast.node.schema.RegistryNode.avro;
import static io.holdfast.node.schema.RegistryNode.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.record.SchemaFraming;
import io.holdfast.v1.CheckSchemaRequest;
import io.holdfast.v1.DecodeValuesRequest;
import io.holdfast.v1.DecodedValue;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.LookUpSchemaRequest;
import io.holdfast.v1.ResolvedSchemaReference;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaMode;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.SchemaVersion;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaRulesTest {
    private final RegistryNode node = new RegistryNode(new FakeSchemaLog());

    @Test
    void shouldGiveEqualSchemasOneId() {
        SchemaVersion first = node.register("a", avro("'string'"));

        assertThat(node.register("a", avro("\uFEFF{ 'type': 'string' }\r\n"))).isEqualTo(first);
        assertThat(node.register("b", avro("'string'")).getId()).isEqualTo(1);
        assertThat(node.register("c", avro("'int'")).getId()).isEqualTo(2);
    }

    @Test
    void shouldFindAVersionThatWasStoredWithoutNormalizing() {
        SchemaVersion stored = node.register("a", avro("{'type':'int','z':1,'y':2,'x':3}"));
        LookUpSchemaRequest request = LookUpSchemaRequest.newBuilder()
                .setSubject("a")
                .setDefinition(avro("{'type':'int','y':2,'z':1,'x':3}"))
                .build();
        assertRefused(SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND, () -> SchemaQueries.lookUp(node.current(), request));

        node.configure("", SchemaSettings.newBuilder().setNormalize(true));

        assertThat(SchemaQueries.lookUp(node.current(), request).getSchema()).isEqualTo(stored);
        assertThat(node.register("a", request.getDefinition())).isEqualTo(stored);
    }

    /** Of int, long, float and double, each reads those before it. */
    @ParameterizedTest
    @CsvSource({
        "NONE, int long, int long float double",
        "BACKWARD, float long, long float double",
        "BACKWARD_TRANSITIVE, float long, float double",
        "FORWARD, int long, int long",
        "FORWARD_TRANSITIVE, int long, int",
        "FULL, int long, long",
        "FULL_TRANSITIVE, int long, ''"
    })
    void shouldCompareAsTheLevelSays(String level, String history, String accepted) {
        node.configure("", SchemaSettings.newBuilder().setCompatibility(SchemaCompatibility.SCHEMA_COMPATIBILITY_NONE));
        Splitter.on(' ').split(history + " boolean").forEach(type -> node.register("a", avro("'" + type + "'")));
        node.delete("a", 0, false);
        node.configure(
                "a",
                SchemaSettings.newBuilder()
                        .setCompatibility(SchemaCompatibility.valueOf("SCHEMA_COMPATIBILITY_" + level)));

        assertThat(Stream.of("int", "long", "float", "double")
                        .filter(this::isCompatible)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(accepted);
    }

    private boolean isCompatible(String type) {
        CheckSchemaRequest request = CheckSchemaRequest.newBuilder()
                .setSubject("a")
                .setDefinition(avro("'" + type + "'"))
                .build();
        return SchemaQueries.check(node.current(), request).getIncompatibilitiesCount() == 0;
    }

    @Test
    void shouldNameTheFieldOfAnIncompatibleChange() {
        node.register("a", avro("{'type':'record','name':'R','fields':[]}"));

        assertThatThrownBy(() -> node.register(
                        "a", avro("{'type':'record','name':'R','fields':[{'name':'price','type':'int'}]}")))
                .hasMessageContainingAll("BACKWARD", "version 1", "price", "default");
    }

    @Test
    void shouldDeleteInTwoSteps() {
        node.register("a", numbered(1));
        node.register("a", numbered(2));
        node.register("b", numbered(1));
        assertRefused(SchemaError.SCHEMA_ERROR_SUBJECT_NOT_SOFT_DELETED, () -> node.delete("a", true));
        assertRefused(SchemaError.SCHEMA_ERROR_VERSION_NOT_SOFT_DELETED, () -> node.delete("a", 2, true));
        assertRefused(SchemaError.SCHEMA_ERROR_VERSION_NOT_FOUND, () -> node.delete("a", 3, false));

        assertThat(node.delete("a", 0, false)).containsExactly(2);
        assertThat(node.latest("a").getSchema().getVersion()).isEqualTo(1);
        assertThat(node.get(2).getDeleted()).isTrue();
        assertRefused(SchemaError.SCHEMA_ERROR_VERSION_SOFT_DELETED, () -> node.delete("a", 2, false));
        assertThat(node.register("a", numbered(2)).getId()).isEqualTo(2);

        assertThat(node.delete("a", false)).containsExactly(1, 3);
        assertRefused(SchemaError.SCHEMA_ERROR_SUBJECT_NOT_FOUND, () -> node.latest("a"));
        assertRefused(SchemaError.SCHEMA_ERROR_SUBJECT_SOFT_DELETED, () -> node.delete("a", false));

        assertThat(node.delete("a", true)).containsExactly(1, 2, 3);
        assertRefused(SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND, () -> node.get(2));
        assertThat(node.get(1).getSubject()).isEqualTo("b");
    }

    @Test
    void shouldKeepAReferenceWhileItsReferrerIsReadable() {
        SchemaDefinition referrer = avro("['null','Id']", "Id");
        assertRefused(SchemaError.SCHEMA_ERROR_INVALID_SCHEMA, () -> node.register("a", referrer));
        node.register("Id", numbered(1));
        int id = node.register("a", referrer).getId();
        assertRefused(SchemaError.SCHEMA_ERROR_REFERENCE_EXISTS, () -> node.delete("Id", false));

        node.delete("a", false);
        node.delete("Id", false);
        assertRefused(SchemaError.SCHEMA_ERROR_REFERENCE_EXISTS, () -> node.delete("Id", true));
        assertRefused(SchemaError.SCHEMA_ERROR_INVALID_SCHEMA, () -> node.register("b", referrer));

        node.delete("a", true);
        node.delete("Id", true);
        node.register("Id", numbered(2));
        node.setMode("a", SchemaMode.SCHEMA_MODE_IMPORT);
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", referrer, id, 1));
    }

    @Test
    void shouldRefuseTwoSchemasForOneNameOfAReference() {
        node.register("Id", numbered(1));
        node.register("R", avro("{'type':'record','name':'R','fields':[{'name':'id','type':'Id'}]}", "Id"));
        SchemaDefinition both = avro("['R','Id']", "R", "Id");
        node.register("a", both);
        node.register("Id", numbered(2));

        assertThatThrownBy(() -> node.register("b", both)).hasMessageContaining("two schemas with the name 'Id'");
    }

    @Test
    void shouldImportIdsAndVersions() {
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", numbered(1), 70, 5));
        node.setMode("", SchemaMode.SCHEMA_MODE_IMPORT);
        SchemaVersion imported = node.register("a", numbered(1), 70, 5);
        node.register("a", avro("'int'"), 20, 2);
        node.register("b", numbered(1), 30, 1);

        assertThat(node.register("a", numbered(1), 70, 5))
                .isEqualTo(imported)
                .isEqualTo(node.latest("a").getSchema());
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", numbered(2), 71, 5));
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", numbered(2)));
        node.purge("a");
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", numbered(2), 70, 5));
        assertThat(node.register("a", numbered(1), 70, 5)).isEqualTo(imported);

        node.setMode("", SchemaMode.SCHEMA_MODE_READWRITE);
        assertThat(node.register("a", numbered(2)).getId()).isGreaterThan(SchemaIds.JUMP_MIN);
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.setMode("", SchemaMode.SCHEMA_MODE_IMPORT));
    }

    @Test
    void shouldNotWrapAroundAfterTheLastIdOrVersion() {
        node.setMode("a", SchemaMode.SCHEMA_MODE_IMPORT);
        node.register("a", numbered(1), Integer.MAX_VALUE, Integer.MAX_VALUE);

        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", numbered(2), 1, 0));
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("b", numbered(2)));
    }

    @Test
    void shouldOnlyFindSchemasWhileItIsReadOnly() {
        SchemaVersion first = node.register("a", numbered(1));
        node.setMode("", SchemaMode.SCHEMA_MODE_READONLY);

        assertThat(node.register("a", numbered(1))).isEqualTo(first);
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.register("a", numbered(2)));
        assertRefused(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, () -> node.delete("a", false));
        assertRefused(
                SchemaError.SCHEMA_ERROR_NOT_PERMITTED,
                () -> node.configure("a", SchemaSettings.newBuilder().setNormalize(true)));
    }

    @Test
    void shouldListInPages() {
        for (String subject : List.of("a", "b/1", "b/2", "hidden")) {
            node.register(subject, numbered(1));
            node.register(subject, numbered(2));
        }
        node.delete("a", 2, false);
        node.delete("b/2", false);
        node.hidden.add("hidden");

        assertThat(listed(ListSchemasRequest.newBuilder())).isEqualTo("a:1 b/1:1 b/1:2");
        assertThat(listed(ListSchemasRequest.newBuilder().setLatestOnly(true).setIncludeDeleted(true)))
                .isEqualTo("a:1 b/1:2 b/2:2");
        assertThat(listed(ListSchemasRequest.newBuilder().setSubjectPrefix("b/")))
                .isEqualTo("b/1:1 b/1:2");
        assertThat(listed(ListSchemasRequest.newBuilder().setSubject("a").setIncludeDeleted(true)))
                .isEqualTo("a:1 a:2");
        assertThat(listed(ListSchemasRequest.newBuilder().setId(1))).isEqualTo("a:1 b/1:1");
        assertRefused(
                SchemaError.SCHEMA_ERROR_SUBJECT_NOT_FOUND,
                () -> listed(ListSchemasRequest.newBuilder().setSubject("b/2")));
        assertThatThrownBy(() -> listed(ListSchemasRequest.newBuilder().setPageToken("x")))
                .hasMessageContaining("page_token");
    }

    private String listed(ListSchemasRequest.Builder request) {
        return node.list(request).stream()
                .map(one -> one.getSubject() + ":" + one.getVersion())
                .collect(Collectors.joining(" "));
    }

    @Test
    void shouldNotRevealASchemaThroughReferences() {
        node.register("Id", numbered(1));
        node.register("R", avro("{'type':'record','name':'R','fields':[{'name':'id','type':'Id'}]}", "Id"));
        int id = node.register("a", avro("['null','R']", "R")).getId();
        assertThat(node.latest("a").getResolvedReferencesList())
                .map(ResolvedSchemaReference::getName)
                .containsExactly("Id", "R");
        assertThat(listed(ListSchemasRequest.newBuilder().setReferencedSubject("Id")))
                .isEqualTo("R:1");

        node.hidden.add("Id");

        assertThatThrownBy(() -> node.get(1)).hasMessage("denied");
        assertThatThrownBy(() -> isCompatible("int")).hasMessage("denied");
        assertThatThrownBy(() -> node.latest("a")).hasMessage("denied");
        assertThatThrownBy(() -> node.register("b", avro("['int','R']", "R"))).hasMessage("denied");
        assertThat(decode(SchemaFraming.frame(id, new byte[1])))
                .map(DecodedValue::getError)
                .containsExactly("denied");
    }

    @Test
    void shouldDecodeEachValueByItself() {
        int id = node.register("a", avro("'string'")).getId();
        String json = "\"" + "x".repeat(SchemaDecoding.CHARS_MAX / 2) + "\"";
        byte[] large = SchemaFraming.frame(
                id, node.current().parse(node.current().table().schema(id)).encode(json, ""));

        List<DecodedValue> values = decode(
                new byte[] {0, 1},
                SchemaFraming.frame(9, new byte[1]),
                SchemaFraming.frame(id, new byte[] {8}),
                large,
                large,
                SchemaFraming.frame(id, new byte[1]));

        assertThat(values).map(DecodedValue::getJson).containsExactly("", "", "", json, "", "\"\"");
        assertThat(values)
                .map(value -> !value.getError().isEmpty())
                .containsExactly(false, true, true, false, true, false);
        assertThat(values).map(DecodedValue::getSkipped).containsExactly(false, false, false, false, true, false);
    }

    private List<DecodedValue> decode(byte[]... values) {
        DecodeValuesRequest request = DecodeValuesRequest.newBuilder()
                .addAllValues(Stream.of(values).map(ByteString::copyFrom).toList())
                .build();
        return SchemaDecoding.decode(node.current(), request).getValuesList();
    }

    @Test
    void shouldRefuseWhatExceedsALimit() {
        for (String subject : List.of("", "a\nb", "\uD800", ":.context:a", "a".repeat(VersionKey.NAME_CHARS_MAX + 1))) {
            assertRefused(SchemaError.SCHEMA_ERROR_INVALID_SUBJECT, () -> node.register(subject, numbered(1)));
        }
        assertRefused(
                SchemaError.SCHEMA_ERROR_TOO_LARGE,
                () -> node.register("a", avro("'int'" + " ".repeat(SchemaLimits.TEXT_BYTES_MAX))));
        node.register("Id", numbered(1));
        String[] references =
                Collections.nCopies(SchemaLimits.REFERENCES_MAX + 1, "Id").toArray(String[]::new);
        assertRefused(SchemaError.SCHEMA_ERROR_INVALID_SCHEMA, () -> node.register("a", avro("'int'", references)));
    }
}
