package io.holdfast.node.schema.format.json;

import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaWalk;
import io.holdfast.node.schema.format.TypeComparison;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Compares the keywords of two plain schemas that contain no further schema: types, enums and bounds. One thread. */
final class JsonValueRules {
    static final List<String> TYPES = List.of("null", "boolean", "integer", "number", "string", "array", "object");

    private final TypeComparison<JsonNode> comparison;
    private final IdentityHashMap<JsonNode, Set<String>> types = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, Set<String>> enums = new IdentityHashMap<>();

    JsonValueRules(TypeComparison<JsonNode> comparison) {
        this.comparison = comparison;
    }

    /** The types that a value can have. */
    Set<String> types(JsonNode schema) {
        return types.computeIfAbsent(schema, unused -> {
            Set<String> possible = declaredTypes(schema);
            if (schema.has("enum")) {
                possible.retainAll(schema.get("enum")
                        .valueStream()
                        .map(JsonValueRules::typeOf)
                        .collect(Collectors.toSet()));
            }
            return possible;
        });
    }

    private Set<String> declaredTypes(JsonNode schema) {
        JsonNode type = schema.path("type");
        comparison.step(type.size());
        Set<String> declared = new TreeSet<>(type.isMissingNode() ? TYPES : List.of());
        for (JsonNode name : type.isString() ? List.of(type) : type) {
            declared.add(name.asString(""));
        }
        if (declared.contains("number")) {
            declared.add("integer");
        }
        return declared;
    }

    static String typeOf(JsonNode value) {
        return value.canConvertToExactIntegral()
                ? "integer"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    static String describe(Set<String> types) {
        return types.size() == TYPES.size()
                ? "any"
                : types.stream()
                        .filter(type -> !type.equals("integer") || !types.contains("number"))
                        .collect(Collectors.joining(" or "));
    }

    void compare(JsonNode reader, JsonNode writer) {
        Set<String> written = types(writer);
        Set<String> accepted = declaredTypes(reader);
        if (!accepted.containsAll(written)) {
            comparison.report(
                    "",
                    "the reader's type " + describe(accepted) + " cannot read the writer's type " + describe(written));
            return;
        }
        if (reader.has("enum")) {
            compareEnums(reader, writer, written);
        }
        if (written.contains("integer") || written.contains("number")) {
            compareBounds(reader, writer, "minimum", "exclusiveMinimum", 1);
            compareBounds(reader, writer, "maximum", "exclusiveMaximum", -1);
            check(
                    reader,
                    writer,
                    "multipleOf",
                    factor -> writer.has("multipleOf")
                            && writer.get("multipleOf")
                                            .decimalValue()
                                            .remainder(factor.decimalValue())
                                            .signum()
                                    == 0);
        }
        if (written.contains("string")) {
            compareCounts(reader, writer, "minLength", "maxLength");
            check(reader, writer, "pattern", pattern -> pattern.equals(writer.path("pattern")));
        }
        if (written.contains("array")) {
            compareCounts(reader, writer, "minItems", "maxItems");
            check(
                    reader,
                    writer,
                    "uniqueItems",
                    unique -> !unique.asBoolean(false)
                            || writer.path("uniqueItems").asBoolean(false));
        }
        if (written.contains("object")) {
            compareCounts(reader, writer, "minProperties", "maxProperties");
        }
    }

    private void compareEnums(JsonNode reader, JsonNode writer, Set<String> written) {
        if (!writer.has("enum") && !written.equals(Set.of("null"))) {
            comparison.report("", "the reader has an enum or const, and the writer has none");
            return;
        }
        comparison.step(writer.path("enum").size());
        for (String value : writer.has("enum") ? enumValues(writer) : Set.of("null")) {
            if (!enumValues(reader).contains(value)) {
                comparison.report(
                        "", "the reader's enum or const lacks the writer's value " + SchemaWalk.shortened(value));
            }
        }
    }

    Set<String> enumValues(JsonNode schema) {
        return enums.computeIfAbsent(
                schema,
                unused -> schema.get("enum")
                        .valueStream()
                        .filter(value -> types(schema).contains(typeOf(value)))
                        .map(JsonValueRules::spelling)
                        .collect(Collectors.toCollection(LinkedHashSet::new)));
    }

    private static String spelling(JsonNode value) {
        if (value.canConvertToLong() && value.canConvertToExactIntegral()) {
            return Long.toString(value.asLong(0));
        }
        return value.isNumber()
                ? value.decimalValue().stripTrailingZeros().toString()
                : JsonText.sorted(value).toString();
    }

    /** @param sign 1 for lower bounds, -1 for upper ones */
    private void compareBounds(JsonNode reader, JsonNode writer, String inclusive, String exclusive, int sign) {
        check(
                reader,
                writer,
                inclusive,
                bound -> margin(writer.path(inclusive), bound, sign) >= 0
                        || margin(writer.path(exclusive), bound, sign) >= 0);
        check(
                reader,
                writer,
                exclusive,
                bound -> margin(writer.path(inclusive), bound, sign) > 0
                        || margin(writer.path(exclusive), bound, sign) >= 0);
    }

    /** Positive if the writer's bound is the tighter one. */
    private static int margin(JsonNode written, JsonNode read, int sign) {
        return written.isNumber() ? sign * Integer.signum(written.decimalValue().compareTo(read.decimalValue())) : -1;
    }

    private void compareCounts(JsonNode reader, JsonNode writer, String least, String most) {
        check(reader, writer, least, bound -> writer.path(least).asInt(0) >= bound.asInt(0));
        check(reader, writer, most, bound -> writer.path(most).asInt(Integer.MAX_VALUE) <= bound.asInt(0));
    }

    private void check(JsonNode reader, JsonNode writer, String keyword, Predicate<JsonNode> isKept) {
        if (reader.has(keyword) && !isKept.test(reader.get(keyword))) {
            comparison.report(
                    "",
                    "the reader has " + keyword + " "
                            + SchemaWalk.shortened(reader.get(keyword).asString("")) + ", and the writer has "
                            + (writer.has(keyword)
                                    ? SchemaWalk.shortened(writer.get(keyword).asString(""))
                                    : "none"));
        }
    }
}
