package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaCompatibility;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaReference;
import io.holdfast.client.SchemaSettings;
import io.holdfast.client.SchemaVersion;
import io.holdfast.consensus.metadata.SchemaTopic;
import java.util.List;

/** From level 4 on: schemas of each format, a reference, both kinds of deletion, and settings. */
record StoredSchemas(HoldfastClient client) {

    static SchemaDefinition avro(String name) {
        return SchemaDefinition.of(
                SchemaFormat.AVRO,
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"" + name
                        + "\",\"type\":\"int\",\"default\":0}]}");
    }

    static SchemaDefinition referringTo(String subject, int version) {
        return new SchemaDefinition(
                SchemaFormat.AVRO,
                "{\"type\":\"array\",\"items\":\"R\"}",
                List.of(new SchemaReference("R", subject, version)));
    }

    private static List<SchemaDefinition> lasting(String name) {
        return List.of(
                avro(name),
                referringTo(name, 1),
                SchemaDefinition.of(
                        SchemaFormat.PROTOBUF, "syntax = \"proto3\"; message M { int32 " + name + " = 1; }"),
                SchemaDefinition.of(SchemaFormat.JSON, "{\"title\":\"" + name + "\"}"));
    }

    void write(String name) {
        SchemaAdmin schemas = client.schemas();
        schemas.updateSettings(name, SchemaSettings.of(SchemaCompatibility.NONE));
        lasting(name).forEach(one -> schemas.register(name, one));
        for (String field : List.of("soft", "gone")) {
            schemas.deleteVersion(
                    name, schemas.register(name, avro(name + field)).version(), false);
        }
        schemas.deleteVersion(name, 6, true);
    }

    /** A serializer must also find each schema again. */
    void assertKept(String name, int firstId) {
        SchemaAdmin schemas = client.schemas();
        assertThat(lasting(name))
                .map(one -> schemas.lookUp(name, one).id() - firstId)
                .containsExactly(0, 1, 2, 3);
        assertThat(schemas.versions(name, true))
                .map(SchemaVersion::isDeleted)
                .containsExactly(false, false, false, false, true);
        assertThat(schemas.settings(name).compatibility()).isEqualTo(SchemaCompatibility.NONE);
    }

    /** As an operator can. */
    void deleteRegistry() {
        client.mirrors().demote(client.mirrors().describe(SchemaTopic.NAME).status());
        client.topics().delete(SchemaTopic.NAME);
    }
}
