package io.holdfast.cli.schema;

import io.holdfast.client.ResolvedSchema;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaVersion;
import io.holdfast.node.schema.SchemaFormats;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.record.SchemaFraming;
import io.holdfast.v1.SchemaFormat;
import tools.jackson.core.JacksonException;

/**
 * A schema of the registry that this process has parsed.
 *
 * @param characters of its text and of all references
 */
record LocalSchema(SchemaVersion version, ParsedSchema parsed, int characters) {
    /** @throws SchemaException if this version of the command cannot parse the schema */
    static LocalSchema of(ResolvedSchema resolved) {
        SchemaDefinition definition = resolved.schema().definition();
        SchemaFormat format = switch (definition.format()) {
            case AVRO -> SchemaFormat.SCHEMA_FORMAT_AVRO;
            case PROTOBUF -> SchemaFormat.SCHEMA_FORMAT_PROTOBUF;
            case JSON -> SchemaFormat.SCHEMA_FORMAT_JSON;
            case PULSAR -> SchemaFormat.SCHEMA_FORMAT_PULSAR;
        };
        int referenced =
                resolved.references().values().stream().mapToInt(String::length).sum();
        return new LocalSchema(
                resolved.schema(),
                SchemaFormats.parse(format, definition.text(), resolved.references()),
                definition.text().length() + referenced);
    }

    /** @throws IllegalArgumentException if the JSON does not match; the message names the field */
    byte[] encode(String json, String messageName) {
        try {
            return SchemaFraming.frame(version.id(), parsed.encode(json, messageName));
        } catch (SchemaException e) {
            String problem = String.valueOf(e.getMessage());
            throw new IllegalArgumentException(
                    e.getCause() instanceof JacksonException
                            ? "write JSON on one line, as jq -c does: " + problem.replace(" at line 1, ", " at ")
                            : "version " + version.version() + " of " + version.subject() + " refuses it: " + problem,
                    e);
        }
    }
}
