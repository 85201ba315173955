package io.holdfast.node.schema.format.json;

import com.google.common.base.CharMatcher;
import io.holdfast.node.schema.format.SchemaWalk;
import io.holdfast.node.schema.format.TypeComparison;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/** Compares what two plain schemas say about properties and items. A missing node accepts all values. One thread. */
final class JsonContentRules {
    private static final CharMatcher NAME_CHARACTERS = CharMatcher.noneOf("^$.*+?\\");

    private final TypeComparison<JsonNode> comparison;
    private final UnaryOperator<JsonNode> targets;
    private final JsonPatterns patterns = new JsonPatterns();

    /** @param targets follows a {@code $ref} */
    JsonContentRules(TypeComparison<JsonNode> comparison, UnaryOperator<JsonNode> targets) {
        this.comparison = comparison;
        this.targets = targets;
    }

    static boolean acceptsAll(JsonNode schema) {
        return schema.isEmpty() && !acceptsNothing(schema);
    }

    static boolean acceptsNothing(JsonNode schema) {
        return schema.equals(BooleanNode.FALSE);
    }

    void compare(JsonNode reader, JsonNode writer, Set<String> writtenTypes) {
        if (writtenTypes.contains("object")) {
            compareRequired(reader, writer);
            for (String name : keys(reader, writer, "properties")) {
                compareProperty(name, reader, writer);
            }
            int problemsBefore = comparison.problemCount();
            compareOtherProperties(reader, writer);
            if (comparison.problemCount() == problemsBefore) {
                compareExamplesOfPatterns(reader, writer);
            }
        }
        if (writtenTypes.contains("array")) {
            compareItems(reader, writer);
            if (reader.has("contains") && !keepsContains(reader, writer)) {
                comparison.report(
                        "", "the reader's contains, minContains or maxContains demands more than the writer's");
            }
        }
    }

    private void compareRequired(JsonNode reader, JsonNode writer) {
        Set<String> present = names(writer.path("required"));
        for (String name : names(reader.path("required"))) {
            // As in Confluent's registry, a reader is expected to fill in defaults.
            if (!present.contains(name)
                    && !targets.apply(reader.path("properties").path(name)).has("default")) {
                comparison.report(
                        name, "the property is required by the reader and has no default, and the writer may omit it");
            }
        }
        reader.path("dependentRequired").forEachEntry((cause, needed) -> {
            Set<String> promised = names(writer.path("dependentRequired").path(cause));
            for (String name : names(needed)) {
                if (!present.contains(name) && !promised.contains(name)) {
                    comparison.report(
                            name,
                            "the reader's dependencies require the property together with "
                                    + SchemaWalk.shortened(cause) + ", and the writer may omit it");
                }
            }
        });
        reader.path("dependentSchemas").forEachEntry((cause, schema) -> {
            if (!comparison.reads(schema, writer.path("dependentSchemas").path(cause))) {
                comparison.report(cause, "the reader's dependencies of the property demand more than the writer's");
            }
        });
    }

    private void compareProperty(String name, JsonNode reader, JsonNode writer) {
        List<JsonNode> promises = schemasOf(name, writer);
        for (JsonNode demand : schemasOf(name, reader)) {
            if (!anyFurtherKeeps(demand, promises)) {
                compareMember(name, demand, promises.get(0), "additionalProperties");
            }
        }
    }

    private boolean anyFurtherKeeps(JsonNode demand, List<JsonNode> promises) {
        for (JsonNode promise : promises.subList(1, promises.size())) {
            if (comparison.reads(demand, promise)) {
                return true;
            }
        }
        return false;
    }

    private List<JsonNode> schemasOf(String name, JsonNode object) {
        comparison.step(object.path("patternProperties").size());
        return patterns.schemasOf(name, object);
    }

    /** Finds patterns that match the same name, such as {@code ^a} and {@code ^ab}. */
    private void compareExamplesOfPatterns(JsonNode reader, JsonNode writer) {
        for (String pattern : keys(reader, writer, "patternProperties")) {
            compareProperty(NAME_CHARACTERS.retainFrom(pattern), reader, writer);
        }
    }

    /** Compares each pattern only with itself. */
    private void compareOtherProperties(JsonNode reader, JsonNode writer) {
        JsonNode read = reader.path("additionalProperties");
        JsonNode written = writer.path("additionalProperties");
        for (String pattern : keys(reader, writer, "patternProperties")) {
            compareMember(
                    pattern,
                    or(reader.path("patternProperties").path(pattern), read),
                    or(writer.path("patternProperties").path(pattern), written),
                    "additionalProperties");
        }
        compareMember("*", read, written, "additionalProperties");
        if (reader.has("propertyNames")
                && !comparison.reads(reader.get("propertyNames"), writer.path("propertyNames"))) {
            comparison.report("", "the reader's propertyNames excludes names that the writer permits");
        }
    }

    private void compareItems(JsonNode reader, JsonNode writer) {
        JsonNode read = reader.path("prefixItems");
        JsonNode written = writer.path("prefixItems");
        for (int i = 0; i < Math.max(read.size(), written.size()); i++) {
            compareMember(
                    i,
                    or(read.path(i), reader.path("items")),
                    or(written.path(i), writer.path("items")),
                    "further items");
        }
        compareMember("[]", reader.path("items"), writer.path("items"), "further items");
        // Without a tuple the keyword has no effect, but Confluent's registry compares it.
        compareMember("[]", reader.path("additionalItems"), writer.path("additionalItems"), "additionalItems");
    }

    private boolean keepsContains(JsonNode reader, JsonNode writer) {
        return writer.has("contains")
                && reader.path("minContains").asInt(1)
                        <= writer.path("minContains").asInt(1)
                && comparison.reads(reader.get("contains"), writer.get("contains"))
                && (!reader.has("maxContains")
                        || (reader.get("maxContains").asInt(0)
                                        >= writer.path("maxContains").asInt(Integer.MAX_VALUE)
                                && comparison.reads(writer.get("contains"), reader.get("contains"))));
    }

    private void compareMember(Object level, JsonNode reader, JsonNode writer, String others) {
        if (acceptsNothing(reader) && !acceptsNothing(writer)) {
            comparison.report(
                    level,
                    "the writer permits a value here, but the reader has a closed content model (no " + others + ")");
        } else if (!acceptsAll(writer) || writer.isObject()) {
            comparison.compare(level, reader, writer);
        } else if (!comparison.reads(reader, writer)) {
            comparison.report(
                    level,
                    "the reader restricts the value, but the writer has an open content model (any " + others
                            + "), so its records can have any value here");
        }
    }

    private Set<String> keys(JsonNode reader, JsonNode writer, String keyword) {
        Set<String> keys = new LinkedHashSet<>();
        reader.path(keyword).propertyNames().forEach(keys::add);
        writer.path(keyword).propertyNames().forEach(keys::add);
        comparison.step(keys.size());
        return keys;
    }

    private Set<String> names(JsonNode array) {
        comparison.step(1 + array.size());
        return array.valueStream().map(JsonNode::asString).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static JsonNode or(JsonNode schema, JsonNode fallback) {
        return schema.isMissingNode() ? fallback : schema;
    }
}
