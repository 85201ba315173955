package io.holdfast.node.schema.format.pulsar;

import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.avro.AvroSchema;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A type of Pulsar with its definition and properties, as a JSON object. See docs/formats/schemas.md. */
public final class PulsarSchema implements ParsedSchema {
    private final JsonNode source;
    private final String type;

    /** Pulsar also describes JSON in Avro's notation. */
    private final @Nullable AvroSchema avro;

    private final String rootMessage;
    private final List<PulsarSchema> keyAndValue;

    private PulsarSchema(JsonNode source) {
        if (!source.path("type").isString()) {
            throw new SchemaException("a schema of Pulsar is an object with a type, such as {\"type\":\"STRING\"}");
        }
        this.source = source;
        type = source.path("type").asString("");
        String definition = source.path("schema").asString("");
        avro = type.equals("AVRO") || type.equals("JSON") ? (AvroSchema) AvroSchema.parse(definition, Map.of()) : null;
        rootMessage = type.equals("PROTOBUF_NATIVE")
                ? JsonText.readSchema(definition).path("rootMessageTypeName").asString("")
                : "";
        keyAndValue = type.equals("KEY_VALUE")
                ? List.of(new PulsarSchema(source.path("key")), new PulsarSchema(source.path("value")))
                : List.of();
    }

    public static ParsedSchema parse(String text) {
        return new PulsarSchema(JsonText.sorted(JsonText.readSchema(text)));
    }

    @Override
    public String text() {
        return source.toString();
    }

    /** Has no properties, because each client library sends its own for the same schema. */
    @Override
    public String normalizedText() {
        return normalized().toString();
    }

    private ObjectNode normalized() {
        ObjectNode normal = JsonNodeFactory.instance.objectNode().put("type", type);
        if (keyAndValue.isEmpty()) {
            return normal.put("schema", avro == null ? source.path("schema").asString("") : avro.normalizedText());
        }
        normal.set("key", keyAndValue.get(0).normalized());
        return normal.set("value", keyAndValue.get(1).normalized());
    }

    @Override
    public String indentedText() {
        return JsonText.indented(text());
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        PulsarSchema other = (PulsarSchema) writer;
        if (!type.equals(other.type)) {
            return List.of(new Incompatibility("", "the type " + type + " is not " + other.type));
        }
        if (!rootMessage.equals(other.rootMessage)) {
            return List.of(new Incompatibility("", "the message " + rootMessage + " is not " + other.rootMessage));
        }
        if (avro != null && other.avro != null) {
            return avro.problemsIgnoringRecordNames(other.avro); // programs name their classes as they like
        }
        return IntStream.range(0, keyAndValue.size())
                .mapToObj(i -> keyAndValue.get(i).problemsReading(other.keyAndValue.get(i)))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public String decode(ByteBuffer payload) {
        throw notFramed();
    }

    @Override
    public byte[] encode(String json, String messageName) {
        throw notFramed();
    }

    private static SchemaException notFramed() {
        return new SchemaException("use a client of Pulsar: its messages do not begin with the id of a schema");
    }
}
