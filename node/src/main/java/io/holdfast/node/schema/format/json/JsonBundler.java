package io.holdfast.node.schema.format.json;

import io.holdfast.node.schema.format.SchemaWalk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Checks the keywords of a schema and makes a {@link JsonBundle}. The differences between drafts end here. One thread. */
final class JsonBundler {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> REFERENCES = List.of("$ref", "$recursiveRef", "$dynamicRef");

    /** The keywords through which other schemas can evaluate properties or items of the same value. */
    private static final List<String> EVALUATING =
            List.of("allOf", "anyOf", "oneOf", "if", "dependentSchemas", "contains");

    private final SchemaWalk walk = new SchemaWalk("the schema");
    private final JsonDocuments documents;
    private final IdentityHashMap<JsonNode, JsonNode> translations = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, ObjectNode> links = new IdentityHashMap<>();
    private final Deque<Definition> pending = new ArrayDeque<>();
    private final Set<String> patterns = new LinkedHashSet<>();

    private record Definition(String reference, JsonNode source, JsonNode link) {}

    private JsonBundler(JsonDocuments documents) {
        this.documents = documents;
    }

    static JsonBundle bundle(JsonNode source, Map<String, String> references) {
        return new JsonBundler(new JsonDocuments(source, references)).bundle(source);
    }

    private JsonBundle bundle(JsonNode source) {
        ObjectNode document = link("", source).deepCopy();
        ObjectNode definitions = document.putObject("$defs");
        IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
        while (!pending.isEmpty()) {
            Definition next = pending.remove();
            JsonNode translated = schema(next.reference(), next.source());
            definitions.set("d" + definitions.size(), translated);
            targets.put(next.link(), translated);
        }
        return new JsonBundle(document, definitions.get("d0"), targets, patterns);
    }

    private ObjectNode link(String reference, JsonNode target) {
        return links.computeIfAbsent(target, unused -> {
            ObjectNode link = NODES.objectNode().put("$ref", "#/$defs/d" + links.size());
            pending.add(new Definition(reference, target, link));
            return link;
        });
    }

    private JsonNode schema(Object level, JsonNode source) {
        walk.enter(level);
        JsonNode result = source.isBoolean() ? source : translations.get(source);
        if (result == null) {
            result = translate(expect(source, source.isObject(), "a schema (an object, true or false)"));
            translations.put(source, result);
        }
        walk.leave();
        return result;
    }

    private JsonNode translate(JsonNode source) {
        int draft = documents.draft(source);
        boolean onlyReference = draft < 2019 && source.has("$ref");
        ObjectNode result = NODES.objectNode();
        List<JsonNode> further = new ArrayList<>();
        for (Map.Entry<String, JsonNode> member : source.properties()) {
            String keyword = member.getKey();
            if (draft < firstDraft(keyword)) {
                continue;
            }
            walk.enter(keyword);
            if (REFERENCES.contains(keyword)) {
                further.add(reference(source, keyword));
            } else if (!onlyReference || keyword.equals("default")) {
                Optional.ofNullable(value(keyword, member.getValue())).ifPresent(value -> result.set(keyword, value));
            }
            walk.leave();
        }
        if (result.isEmpty() && further.size() == 1) {
            return further.get(0);
        }
        further.forEach(schema -> result.withArrayProperty("allOf").add(schema));
        modernize(result);
        return result;
    }

    private static int firstDraft(String keyword) {
        return switch (keyword) {
            case "const", "contains", "propertyNames" -> 6;
            case "if", "then", "else" -> 7;
            case "dependentRequired",
                    "dependentSchemas",
                    "minContains",
                    "maxContains",
                    "unevaluatedItems",
                    "unevaluatedProperties",
                    "$recursiveRef" -> 2019;
            case "prefixItems", "$dynamicRef" -> 2020;
            default -> 4;
        };
    }

    private JsonNode reference(JsonNode source, String keyword) {
        String reference = expect(source.get(keyword), source.get(keyword).isString(), "a string")
                .asString("");
        return link(
                reference,
                documents
                        .target(source, keyword)
                        .orElseThrow(() -> walk.error(SchemaWalk.shortened(reference)
                                + " is not in the schema or its references; the registry loads no file or address")));
    }

    /** Returns null for a keyword that constrains nothing. */
    private @Nullable JsonNode value(String keyword, JsonNode value) {
        return switch (keyword) {
            case "default", "const" -> value;
            case "type" -> types(value);
            case "enum" -> expect(value, value.isArray(), "an array");
            case "required" -> names(value);
            case "uniqueItems" -> expect(value, value.isBoolean(), "true or false");
            case "minimum", "maximum" -> expect(value, value.isNumber(), "a number");
            case "exclusiveMinimum", "exclusiveMaximum" ->
                expect(value, value.isNumber() || value.isBoolean(), "a number");
            case "multipleOf" -> expect(value, value.decimalValue().signum() > 0, "a number above 0");
            case "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "minContains",
                    "maxContains" -> {
                expect(
                        value,
                        value.canConvertToExactIntegral()
                                && value.decimalValue().signum() >= 0,
                        "a whole number from 0");
                yield NODES.numberNode(value.canConvertToInt() ? value.asInt() : Integer.MAX_VALUE);
            }
            case "pattern" -> {
                patterns.add(expect(value, value.isString(), "a string").asString());
                yield value;
            }
            case "not",
                    "if",
                    "then",
                    "else",
                    "contains",
                    "propertyNames",
                    "additionalProperties",
                    "additionalItems",
                    "unevaluatedProperties",
                    "unevaluatedItems" -> schema("", value);
            case "items" -> value.isArray() ? schemas(value) : schema("", value);
            case "allOf", "anyOf", "oneOf", "prefixItems" -> schemas(value);
            case "properties", "patternProperties", "dependentSchemas", "dependentRequired", "dependencies" ->
                members(keyword, value);
            default -> null;
        };
    }

    private JsonNode types(JsonNode value) {
        for (JsonNode type : value.isArray() ? value : List.of(value)) {
            expect(
                    type,
                    type.isString() && JsonValueRules.TYPES.contains(type.asString()),
                    "one of " + JsonValueRules.TYPES);
        }
        return value;
    }

    private JsonNode names(JsonNode value) {
        return expect(value, value.isArray() && value.valueStream().allMatch(JsonNode::isString), "an array of names");
    }

    private JsonNode schemas(JsonNode value) {
        ArrayNode result = NODES.arrayNode();
        for (JsonNode item : expect(value, value.isArray(), "an array of schemas")) {
            result.add(schema(result.size(), item));
        }
        return result;
    }

    private JsonNode members(String keyword, JsonNode value) {
        ObjectNode result = NODES.objectNode();
        expect(value, value.isObject(), "an object").forEachEntry((name, member) -> {
            boolean isNames =
                    keyword.equals("dependentRequired") || (keyword.equals("dependencies") && member.isArray());
            result.set(name, isNames ? names(member) : schema(name, member));
            if (keyword.equals("patternProperties")) {
                patterns.add(name);
            }
        });
        return result;
    }

    private JsonNode expect(JsonNode value, boolean valid, String expectation) {
        if (!valid) {
            throw walk.error("expected " + expectation + ", but found " + SchemaWalk.shortened(value));
        }
        return value;
    }

    private static void modernize(ObjectNode schema) {
        modernizeBound(schema, "minimum", "exclusiveMinimum");
        modernizeBound(schema, "maximum", "exclusiveMaximum");
        if (schema.path("items").isArray()) {
            rename(schema, "items", "prefixItems");
            rename(schema, "additionalItems", "items");
        }
        if (schema.path("prefixItems").isEmpty()) {
            schema.remove("prefixItems");
        }
        schema.path("dependencies")
                .forEachEntry((name, dependency) -> schema.withObjectProperty(
                                dependency.isArray() ? "dependentRequired" : "dependentSchemas")
                        .set(name, dependency));
        schema.remove("dependencies");
        if (EVALUATING.stream().noneMatch(schema::has)) {
            rename(schema, "unevaluatedProperties", "additionalProperties");
            rename(schema, "unevaluatedItems", "items");
        }
        if (schema.has("const")) {
            ObjectNode owner =
                    schema.has("enum") ? schema.withArrayProperty("allOf").addObject() : schema;
            owner.putArray("enum").add(schema.remove("const"));
        }
    }

    private static void modernizeBound(ObjectNode schema, String inclusive, String exclusive) {
        if (schema.path(exclusive).isBoolean() && schema.remove(exclusive).asBoolean()) {
            rename(schema, inclusive, exclusive);
        }
    }

    private static void rename(ObjectNode schema, String from, String to) {
        if (schema.has(from)) {
            schema.putIfAbsent(to, schema.remove(from));
        }
    }
}
