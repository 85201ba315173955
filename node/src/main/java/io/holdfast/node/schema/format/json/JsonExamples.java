package io.holdfast.node.schema.format.json;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Proposes simple values for a schema, and values at its bounds. Only a validator can say which of them are valid. One thread. */
final class JsonExamples {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> BOUNDS =
            List.of("minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum", "multipleOf");
    private static final List<BigDecimal> NEAR =
            Stream.of("0", "1", "-1", "0.5", "-0.5").map(BigDecimal::new).toList();

    private static final int LEVELS = 4;
    private static final int LENGTH = 100;
    /** Properties and items that one comparison builds. */
    private static final int MEMBERS = 10_000;

    private final JsonBundle bundle;
    private int membersLeft = MEMBERS;

    JsonExamples(JsonBundle bundle) {
        this.bundle = bundle;
    }

    /** For the keywords of the schema itself, without its references and combinations. */
    Stream<JsonNode> of(JsonNode schema) {
        return Stream.concat(Stream.of(schema), Stream.ofNullable(schema.get("not")))
                .flatMap(one -> of(one, LEVELS));
    }

    private Stream<JsonNode> of(JsonNode schema, int levels) {
        if (schema.has("enum")) {
            return schema.get("enum").valueStream();
        }
        JsonNode type = schema.path("type");
        Stream<String> types = type.isMissingNode()
                ? JsonValueRules.TYPES.stream()
                : (type.isString() ? Stream.of(type) : type.valueStream()).map(JsonNode::asString);
        return types.flatMap(name -> switch (name) {
            case "null" -> Stream.of(NODES.nullNode());
            case "boolean" -> Stream.of(NODES.booleanNode(true), NODES.booleanNode(false));
            case "string" ->
                Stream.of(count(schema, "minLength"), count(schema, "maxLength"), 1)
                        .map(length -> NODES.stringNode("a".repeat(length)));
            case "array" -> Stream.of(array(schema, levels));
            case "object" -> Stream.of(object(schema, levels));
            default -> numbers(schema);
        });
    }

    private static int count(JsonNode schema, String keyword) {
        return Math.min(LENGTH, schema.path(keyword).asInt(0));
    }

    private static Stream<JsonNode> numbers(JsonNode schema) {
        return Stream.concat(
                        BOUNDS.stream()
                                .map(schema::path)
                                .filter(JsonNode::isNumber)
                                .map(JsonNode::decimalValue),
                        Stream.of(BigDecimal.ZERO))
                .flatMap(bound -> NEAR.stream().map(bound::add))
                .map(number -> number.stripTrailingZeros().scale() <= 0
                        ? NODES.numberNode(number.toBigInteger())
                        : NODES.numberNode(number));
    }

    private JsonNode array(JsonNode schema, int levels) {
        ArrayNode array = NODES.arrayNode();
        for (int i = 0; i < count(schema, "minItems"); i++) {
            array.add(member(
                    schema.path("prefixItems").has(i)
                            ? schema.get("prefixItems").get(i)
                            : schema.path("items"),
                    levels));
        }
        return array;
    }

    private JsonNode object(JsonNode schema, int levels) {
        ObjectNode object = NODES.objectNode();
        for (JsonNode name : schema.path("required")) {
            object.set(name.asString(""), member(schema.path("properties").path(name.asString("")), levels));
        }
        return object;
    }

    private JsonNode member(JsonNode schema, int levels) {
        if (levels == 0 || membersLeft == 0) {
            return NODES.nullNode();
        }
        membersLeft--;
        JsonNode typed = bundle.withParts(schema).stream()
                .filter(part -> part.has("type") || part.has("enum"))
                .findFirst()
                .orElse(schema);
        return of(typed, levels - 1).findFirst().orElseGet(NODES::nullNode);
    }
}
