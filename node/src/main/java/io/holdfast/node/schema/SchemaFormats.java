package io.holdfast.node.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.node.schema.format.avro.AvroSchema;
import io.holdfast.node.schema.format.json.JsonSchema;
import io.holdfast.node.schema.format.protobuf.ProtobufSchema;
import io.holdfast.node.schema.format.pulsar.PulsarSchema;
import io.holdfast.v1.SchemaFormat;
import java.util.Map;

/** Chooses the parser of a format, and applies the limits that all formats share. */
public final class SchemaFormats {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private SchemaFormats() {}

    /**
     * Parses the text of a schema.
     *
     * @param references the texts of all direct and indirect references by their names, dependencies first
     * @throws SchemaException if the schema is invalid, or exceeds a limit
     */
    public static ParsedSchema parse(SchemaFormat format, String text, Map<String, String> references) {
        checkSize(text, references);
        String plain = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        if (plain.isBlank()) {
            throw new SchemaException("the schema is empty");
        }
        return switch (format) {
            case SCHEMA_FORMAT_UNSPECIFIED, SCHEMA_FORMAT_AVRO -> AvroSchema.parse(plain, references);
            case SCHEMA_FORMAT_PROTOBUF -> ProtobufSchema.parse(plain, references);
            case SCHEMA_FORMAT_JSON -> JsonSchema.parse(plain, references);
            case SCHEMA_FORMAT_PULSAR -> PulsarSchema.parse(plain);
            case UNRECOGNIZED -> throw new SchemaException("this version does not know the format of the schema");
        };
    }

    /** Returns the bytes of all texts. */
    static int checkSize(String text, Map<String, String> references) {
        int bytes = text.getBytes(UTF_8).length;
        if (bytes > SchemaLimits.TEXT_BYTES_MAX) {
            throw new SchemaException(
                    "the schema has " + bytes + " bytes, and the limit is " + SchemaLimits.TEXT_BYTES_MAX);
        }
        for (String referenced : references.values()) {
            bytes += referenced.getBytes(UTF_8).length;
            if (bytes > SchemaLimits.RESOLVED_BYTES_MAX) {
                throw new SchemaException(
                        "the schema and its references have more than " + SchemaLimits.RESOLVED_BYTES_MAX + " bytes");
            }
        }
        return bytes;
    }
}
