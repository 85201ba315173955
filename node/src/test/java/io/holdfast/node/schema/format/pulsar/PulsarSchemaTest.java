package io.holdfast.node.schema.format.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.schema.format.ParsedSchema;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

class PulsarSchemaTest {
    @Test
    void shouldCompareRecordsByTheirFieldsAndNotByTheirNames() {
        ParsedSchema order = schema("Order", "string");

        assertThat(schema("Purchase", "string").problemsReading(order)).isEmpty();
        assertThat(schema("Purchase", "int").problemsReading(order)).hasSize(1);
    }

    private static ParsedSchema schema(String name, String itemType) {
        String definition = """
                {"type":"record","name":"%s","fields":[{"name":"line","type":["null",
                  {"type":"record","name":"%sLine","fields":[{"name":"item","type":"%s"}]}]}]}""".formatted(name, name, itemType);
        return PulsarSchema.parse(JsonNodeFactory.instance
                .objectNode()
                .put("type", "JSON")
                .put("schema", definition)
                .toString());
    }
}
