package io.holdfast.protocols.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaFormat;
import io.holdfast.v1.SchemaReference;
import io.holdfast.v1.SchemaVersion;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts between the JSON of the REST API and the messages of {@code SchemaService}. */
final class SchemaJson {
    private static final int INVALID_SCHEMA = SchemaError.SCHEMA_ERROR_INVALID_SCHEMA_VALUE;
    private static final List<String> DATA_CONTRACT =
            List.of("metadata", "ruleSet", "schemaTagsToAdd", "schemaTagsToRemove");

    private SchemaJson() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static SchemaDefinition definition(JsonNode body) {
        DATA_CONTRACT.forEach(field -> checkUnused(body, field, INVALID_SCHEMA));
        SchemaDefinition.Builder definition = SchemaDefinition.newBuilder().setText(text(body, "schema"));
        if (isUsed(body.path("schemaType"))) {
            definition.setFormatValue(constant(
                    "schemaType", body.path("schemaType").asString(""), SchemaFormat.getDescriptor(), INVALID_SCHEMA));
        }
        if (body.hasNonNull("references") && !body.path("references").isArray()) {
            throw ErrorCodes.refusal(INVALID_SCHEMA, "set references to an array");
        }
        for (JsonNode reference : body.path("references")) {
            definition
                    .addReferencesBuilder()
                    .setName(text(reference, "name"))
                    .setSubject(text(reference, "subject"))
                    .setVersion(version(reference.path("version").asString(""), INVALID_SCHEMA));
        }
        return definition.build();
    }

    /** Clients send such fields empty. To ignore one that is not empty could turn off the encryption of a field. */
    static void checkUnused(JsonNode body, String field, int code) {
        if (isUsed(body.path(field))) {
            throw ErrorCodes.refusal(code, "leave out " + field + ": Holdfast's schema registry does not support it");
        }
    }

    private static boolean isUsed(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT, ARRAY -> Streams.stream(value).anyMatch(SchemaJson::isUsed);
            case MISSING, NULL -> false;
            case BOOLEAN -> value.asBoolean();
            default -> !value.asString("").isEmpty();
        };
    }

    /** JSON can escape half of a surrogate pair, which could not be stored. */
    private static String text(JsonNode object, String field) {
        JsonNode text = object.path(field);
        if (!text.isString() || !UTF_8.newEncoder().canEncode(text.asString())) {
            throw ErrorCodes.refusal(INVALID_SCHEMA, "set " + field + " to a string of Unicode characters");
        }
        return text.asString("");
    }

    /** Returns 0 for the latest. */
    static int version(String text, int code) {
        if (Ascii.equalsIgnoreCase(text, "latest") || text.equals("-1")) {
            return 0;
        }
        Integer version = Ints.tryParse(text);
        if (version == null || version < 1) {
            throw ErrorCodes.refusal(code, "name a version from 1 to " + Integer.MAX_VALUE + ", or latest");
        }
        return version;
    }

    /** 0 if it is missing. Clients also send -1 for that. */
    static int number(JsonNode body, String field) {
        Integer number = Ints.tryParse(body.hasNonNull(field) ? body.path(field).asString("") : "0");
        if (number == null) {
            throw Refusal.invalid("set " + field + " to an integer of at most " + Integer.MAX_VALUE);
        }
        return Math.max(0, number);
    }

    /** The number of the constant that a field names. */
    static int constant(String field, String value, EnumDescriptor type, int code) {
        return constants(type)
                .filter(constant -> name(constant).equals(value))
                .findFirst()
                .orElseThrow(
                        () -> ErrorCodes.refusal(code, "set " + field + " to one of " + String.join(", ", names(type))))
                .getNumber();
    }

    private static List<String> names(EnumDescriptor type) {
        return constants(type).map(SchemaJson::name).toList();
    }

    private static Stream<EnumValueDescriptor> constants(EnumDescriptor type) {
        return type.getValues().stream().filter(constant -> constant.getNumber() != 0);
    }

    /** AVRO for SCHEMA_FORMAT_AVRO. */
    static String name(EnumValueDescriptor constant) {
        return constant.getName().substring(constant.getName().indexOf('_', "SCHEMA_".length()) + 1);
    }

    static ObjectNode subjectAndVersion(SchemaVersion version) {
        return object().put("subject", version.getSubject()).put("version", version.getVersion());
    }

    static ObjectNode of(SchemaVersion version) {
        ObjectNode json = subjectAndVersion(version).put("id", version.getId());
        json.setAll(of(version.getDefinition()));
        return version.getDeleted() ? json.put("deleted", true) : json;
    }

    static ObjectNode of(SchemaDefinition definition) {
        ObjectNode json = object().put("schemaType", name(definition.getFormat().getValueDescriptor()));
        for (SchemaReference reference : definition.getReferencesList()) {
            json.withArrayProperty("references")
                    .addObject()
                    .put("name", reference.getName())
                    .put("subject", reference.getSubject())
                    .put("version", reference.getVersion());
        }
        return json.put("schema", definition.getText());
    }
}
