package io.holdfast.chaos;

import static io.holdfast.chaos.RegistryCaller.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The REST API of the schema registry. A comment such as karapace#89 names a report by a user of another registry. */
class SchemaRestIT {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";
    private static final String INT = "{'schema':'\\'int\\''}";
    private static final String LONG = "{'schema':'\\'long\\''}";

    private static EmbeddedNode node;
    private final RegistryCaller rest = caller(Map.of("Content-Type", MEDIA_TYPE));

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static RegistryCaller caller(Map<String, String> headers) {
        return new RegistryCaller(HTTP, node.schemaRegistryUrl(), headers);
    }

    private static ObjectNode avro(String name, String type) {
        return schema(
                "AVRO", "{'type':'record','name':'" + name + "','fields':[{'name':'amount','type':'" + type + "'}]}");
    }

    private static String intWith(String fields) {
        return INT.replace("}", "," + fields + "}");
    }

    /** karapace#89, redpanda#4970 */
    @Test
    void shouldFindAnAvroSchemaInAnotherSpelling() {
        int id = rest.register("spelled", avro("shop.Key", "int"));
        ObjectNode other = schema(
                "AVRO",
                "{'fields': [{'type':'int', 'name':'amount'}], 'namespace':'shop', 'name':'Key', 'type':'record'}");
        assertThat(rest.ok("POST /subjects/spelled", other).path("id").asInt()).isEqualTo(id);

        int string = rest.register("primitive", schema("AVRO", "{'type': 'string'}"));
        rest.expect(
                "GET /schemas/ids/" + string + "?subject=copy-value",
                "",
                "{'schemaType':'AVRO','schema':'\\'string\\''}");
        rest.expect("GET /schemas/ids/" + string + "/schema", "", "'string'");
    }

    /** karapace#442, karapace#1060, schema-registry#2956, schema-registry#3477 */
    @Test
    void shouldFindAProtobufSchemaByItsTextAndByItsDescriptor() throws IOException {
        ObjectNode text = schema(
                "PROTOBUF",
                "syntax = 'proto3'; import 'google/protobuf/struct.proto';"
                        + " message Note { google.protobuf.Struct free_form = 2; int32 id = 1; }");
        int id = rest.register("notes", text);
        String serialized = rest.ok("GET /subjects/notes/versions/latest?format=serialized", "")
                .path("schema")
                .asString();
        String stored = rest.send("GET /subjects/notes/versions/1/schema", "").body();

        assertThat(FileDescriptorProto.parseFrom(Base64.getDecoder().decode(serialized))
                        .getMessageType(0)
                        .getName())
                .isEqualTo("Note");
        for (ObjectNode same : List.of(text, schema("PROTOBUF", serialized), schema("PROTOBUF", stored))) {
            assertThat(rest.register("notes", same)).isEqualTo(id);
            for (String normalize : List.of("False", "True")) {
                assertThat(rest.ok("POST /subjects/notes?normalize=" + normalize, same)
                                .path("id")
                                .asInt())
                        .isEqualTo(id);
            }
        }
        rest.expect("GET /subjects/notes/versions", "", "[1]");
    }

    /** redpanda#23038 */
    @Test
    void shouldAcceptOnlyEmptyRulesAndMetadata() {
        rest.register("rules", intWith("'metadata':null,'ruleSet':null,'references':null,'id':-1,'version':0"));
        rest.register("rules", intWith("'metadata':{'tags':{}},'ruleSet':{'domainRules':[]}"));

        String rules = "{'domainRules':[{'type':'ENCRYPT'}]}";
        assertThat(rest.expectError("POST /subjects/rules/versions", intWith("'ruleSet':" + rules), 42201))
                .contains("ruleSet");
        assertThat(rest.expectError("PUT /config", "{'defaultRuleSet':" + rules + "}", 422))
                .contains("defaultRuleSet");
    }

    /** karapace#1273 */
    @Test
    void shouldAnswerUnknownRoutesWithAnErrorCode() {
        rest.expectError("GET /associations/resources/-/orders?resourceType=topic", "", 404);
        rest.expectError("PATCH /subjects", "", 405);
    }

    /** redpanda#19863 */
    @Test
    void shouldSetAndDeleteTheConfigOfASubject() {
        rest.expect("PUT /config/set", "{'compatibility':'full_transitive'}", "{'compatibility':'FULL_TRANSITIVE'}");
        rest.expect("GET /config/set", "", "{'compatibilityLevel':'FULL_TRANSITIVE'}");
        rest.expectError("GET /mode/set", "", 40409);

        caller(Map.of()).expect("DELETE /config/set", "", "{'compatibilityLevel':'FULL_TRANSITIVE'}");

        rest.expectError("GET /config/set", "", 40408);
        rest.expect("GET /config/set?defaultToGlobal=true", "", "{'compatibilityLevel':'BACKWARD'}");
        rest.expect("GET /config/", "", "{'compatibilityLevel':'BACKWARD'}");
    }

    /** redpanda#12892 */
    @Test
    void shouldListTheReferrersOfExistingVersions() {
        String subject = "/subjects/shop%2Fmoney+tax";
        rest.ok("POST " + subject + "/versions", avro("Money", "int"));
        ObjectNode bill = avro("Bill", "Money");
        bill.putArray("references")
                .addObject()
                .put("name", "Money")
                .put("subject", "shop/money+tax")
                .put("version", 1);
        int id = rest.register("bills", bill);
        rest.register("bills-copy", bill);

        assertThat(rest.ok("GET /schemas/ids/" + id, "")).isEqualTo(bill);
        rest.expect("GET /schemas/ids/" + id + "/subjects", "", "['bills','bills-copy']");
        rest.expect("GET " + subject + "/versions/1/referencedby", "", "[" + id + "]");
        rest.expectError("GET " + subject + "/versions/50/referencedby", "", 40402);
        rest.expectError("GET /subjects/absent/versions/1/referencedby", "", 40401);
        rest.expectError("DELETE " + subject, "", 42206);
    }

    /** confluent-kafka-python#1127 */
    @Test
    void shouldDeleteInTwoSteps() {
        int id = rest.register("gone", avro("Gone", "int"));
        rest.ok("PUT /config/gone", "{'normalize':true}");
        rest.expectError("DELETE /subjects/gone?permanent=true", "", 40405);
        rest.expect("DELETE /subjects/gone", "", "[1]");
        rest.expectError("DELETE /subjects/gone", "", 40404);
        rest.expect("GET /config/gone", "", "{'compatibilityLevel':'BACKWARD','normalize':true}");
        rest.ok("GET /schemas/ids/" + id, "");

        rest.expect("DELETE /subjects/gone?permanent=True", "", "[1]");
        rest.expectError("GET /schemas/ids/" + id, "", 40403);
        rest.expectError("GET /config/gone", "", 40408);
    }

    @Test
    void shouldNameTheIncompatibleField() {
        String check = "POST /compatibility/subjects/paid/versions/latest";
        rest.expect(check, avro("Paid", "long"), "{'is_compatible':true}");
        rest.register("paid", avro("Paid", "long"));

        rest.expect(check, avro("Paid", "int"), "{'is_compatible':false}");
        assertThat(rest.ok(check + "?verbose=true", avro("Paid", "int"))
                        .at("/messages/0")
                        .asString())
                .contains("amount");
        assertThat(rest.expectError("POST /subjects/paid/versions", avro("Paid", "int"), 409))
                .contains("amount");
    }

    @Test
    void shouldImportWithIdAndVersion() {
        ObjectNode moved = schema("JSON", "{'title':'Moved'}").put("id", 5000).put("version", 3);
        rest.expectError("POST /subjects/moved/versions", moved, 42205);
        rest.expect("PUT /mode/moved", "{'mode':'IMPORT'}", "{'mode':'IMPORT'}");
        rest.register("moved", moved);
        rest.expect("DELETE /mode/moved", "", "{'mode':'IMPORT'}");

        rest.expect("GET /schemas/ids/5000/versions", "", "[{'subject':'moved','version':3}]");
        assertThat(rest.ok("GET /schemas?subjectPrefix=moved", "")).containsExactly(moved.put("subject", "moved"));
    }

    @Test
    void shouldSelectPartsOfLists() {
        List.of("list-a", "list-b", "list-c").forEach(subject -> rest.register(subject, INT));
        rest.register("list-a", LONG);
        rest.expect("DELETE /subjects/list-a/versions/latest", "", "2");
        rest.ok("DELETE /subjects/list-b", "");

        rest.expect("GET /subjects?subjectPrefix=:*:list-&limit=-1", "", "['list-a','list-c']");
        rest.expect("GET /subjects?subjectPrefix=list-&deleted=true&offset=1&limit=1", "", "['list-b']");
        rest.expect("GET /subjects?subjectPrefix=list-&deletedOnly=true", "", "['list-b']");
        rest.expect("GET /subjects/list-a/versions?deletedOnly=true", "", "[2]");
    }

    @Test
    void shouldRefuseBadInputWithItsCode() {
        String register = "POST /subjects/bad/versions";
        rest.expectError(register, "", 422);
        for (String body : List.of("{", "[]", "{'a':".repeat(5_000), intWith("'id':4294967297"))) {
            rest.expectError(register, body, 400);
        }
        for (String body : List.of(
                "{}",
                "{'schema':{'type':'int'}}",
                "{'schema':'{'}",
                "{'schema':'\\ud800'}",
                intWith("'schemaType':'XML'"),
                intWith("'references':1"),
                intWith("'references':[null]"),
                intWith("'references':[{'name':'A','subject':'absent','version':1}]"))) {
            rest.expectError(register, body, 42201);
        }
        rest.expectError(register, schema("AVRO", "x".repeat(1 << 20)), 42209);
        rest.expectError("POST /subjects/:.context:bad/versions", INT, 42208);
        rest.expectError("GET /subjects/bad/versions/0", "", 42202);
        rest.expectError("GET /schemas/ids/0", "", 40403);
        rest.expectError("GET /subjects?limit=all", "", 400);
        rest.expectError("PUT /config", "{'compatibility':'UNSPECIFIED'}", 42203);
        rest.expectError("PUT /mode", "{'mode':'OFF'}", 42204);
        caller(Map.of("Origin", "http://other.example")).expectError(register, INT, 40301);
        rest.expectError("GET /subjects/bad/versions", "", 40401);
    }

    @Test
    void shouldAnswerWithTheAcceptedMediaType() {
        for (String type : List.of(MEDIA_TYPE, "application/vnd.schemaregistry+json", "application/json")) {
            assertThat(caller(Map.of("Accept", type))
                            .send("GET /", "")
                            .headers()
                            .allValues("Content-Type"))
                    .containsExactly(type);
        }
        assertThat(rest.send("PUT /config", "{").headers().allValues("Content-Type"))
                .containsExactly(MEDIA_TYPE);
    }
}
