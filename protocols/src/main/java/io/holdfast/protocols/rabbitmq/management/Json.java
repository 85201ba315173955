package io.holdfast.protocols.rabbitmq.management;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads and writes the JSON of the management API. */
final class Json {
    static final Response CREATED = new Response(201, ByteString.EMPTY, Map.of());
    static final Response NO_CONTENT = new Response(204, ByteString.EMPTY, Map.of());

    private Json() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** An array whose elements exist only while they are written. */
    static <T> Iterable<ObjectNode> lazily(List<T> items, Function<T, ObjectNode> json) {
        return () -> items.stream().map(json).iterator();
    }

    static Response error(int status, String error, String reason) {
        return JsonBodies.response(status, object().put("error", error).put("reason", reason));
    }

    static String text(JsonNode object, String name) {
        if (!object.path(name).isString()) {
            throw Refusal.invalid("key_missing: set " + name + " to a text");
        }
        return object.path(name).asString();
    }

    /** Erlang writes an empty table as an empty array. */
    static Map<String, TypedValue> table(JsonNode object, String name) {
        JsonNode table = object.path(name);
        if (!table.isObject() && object.hasNonNull(name) && !(table.isArray() && table.isEmpty())) {
            throw Refusal.invalid("set " + name + " to an object");
        }
        return fields(table);
    }

    private static Map<String, TypedValue> fields(JsonNode table) {
        Map<String, TypedValue> fields = new LinkedHashMap<>();
        table.properties().forEach(field -> fields.put(field.getKey(), typed(field.getValue())));
        return fields;
    }

    private static TypedValue typed(JsonNode value) {
        if (value.isIntegralNumber() && !value.canConvertToLong()) {
            throw Refusal.invalid("use integers of at most 64 bits");
        }
        return switch (value.getNodeType()) {
            case STRING -> TypedValues.of(value.asString());
            case BOOLEAN -> TypedValues.of(value.asBoolean());
            case NUMBER ->
                value.isIntegralNumber()
                        ? TypedValues.of(value.asLong())
                        : TypedValue.newBuilder().setFloat64(value.asDouble()).build();
            case ARRAY -> TypedValues.of(Streams.stream(value).map(Json::typed).toList());
            case OBJECT -> TypedValues.of(fields(value));
            default -> TypedValues.NULL;
        };
    }

    static ObjectNode of(Map<String, TypedValue> table) {
        ObjectNode object = object();
        new TreeMap<>(table).forEach((name, value) -> object.set(name, of(value)));
        return object;
    }

    private static JsonNode of(TypedValue value) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (value.getKindCase()) {
            case FLAG -> nodes.booleanNode(value.getFlag());
            case TEXT -> nodes.stringNode(value.getText().toStringUtf8());
            case BINARY -> nodes.binaryNode(value.getBinary().toByteArray());
            case FLOAT32 -> nodes.numberNode(value.getFloat32());
            case FLOAT64 -> nodes.numberNode(value.getFloat64());
            case DECIMAL -> nodes.stringNode(value.getDecimal());
            case TIMESTAMP -> nodes.numberNode(value.getTimestamp());
            case LIST ->
                nodes.arrayNode()
                        .addAll(value.getList().getValuesList().stream()
                                .map(Json::of)
                                .toList());
            case TABLE -> of(value.getTable().getFieldsMap());
            default -> nodes.numberNode(TypedValues.integer(value));
        };
    }
}
