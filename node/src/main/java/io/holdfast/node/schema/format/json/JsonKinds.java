package io.holdfast.node.schema.format.json;

import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.SchemaWalk;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds what a schema permits for a record or one of its properties. It follows references and combinations, but no conditions. One thread. */
final class JsonKinds {
    private final JsonBundle bundle;
    private final SchemaWalk walk = new SchemaWalk("the schema");
    private final JsonPatterns patterns = new JsonPatterns();

    JsonKinds(JsonBundle bundle) {
        this.bundle = bundle;
    }

    /** @param property null for the whole record */
    Set<FieldKind> of(@Nullable String property) {
        return of(bundle.root(), property);
    }

    private Set<FieldKind> of(JsonNode schema, @Nullable String property) {
        walk.enter("");
        Set<FieldKind> kinds = kindsOf(JsonValueRules.TYPES.stream());
        if (JsonContentRules.acceptsNothing(schema)) {
            kinds.clear();
        } else if (schema.has("$ref")) {
            kinds = of(bundle.target(schema), property);
        } else if (property == null) {
            restrict(kinds, schema);
        } else {
            for (JsonNode member : patterns.schemasOf(property, schema)) {
                kinds.retainAll(of(member, null));
            }
        }
        for (JsonNode part : schema.path("allOf")) {
            kinds.retainAll(of(part, property));
        }
        for (String union : List.of("anyOf", "oneOf")) {
            if (schema.has(union)) {
                kinds.retainAll(ofAny(schema.get(union), property));
            }
        }
        walk.leave();
        return kinds;
    }

    /** A branch that says nothing about a property counts only if all are like that. */
    private Set<FieldKind> ofAny(JsonNode branches, @Nullable String property) {
        Set<FieldKind> all = kindsOf(JsonValueRules.TYPES.stream());
        List<Set<FieldKind>> stated = branches.valueStream()
                .map(branch -> of(branch, property))
                .filter(kinds -> property == null || !kinds.equals(all))
                .toList();
        if (!stated.isEmpty()) {
            all.removeIf(kind -> stated.stream().noneMatch(kinds -> kinds.contains(kind)));
        }
        return all;
    }

    private static void restrict(Set<FieldKind> kinds, JsonNode plain) {
        JsonNode type = plain.path("type");
        if (!type.isMissingNode()) {
            kinds.retainAll(kindsOf((type.isString() ? Stream.of(type) : type.valueStream()).map(JsonNode::asString)));
        }
        if (plain.has("enum")) {
            kinds.retainAll(kindsOf(plain.get("enum").valueStream().map(JsonValueRules::typeOf)));
        }
        if (plain.has("enum") || plain.path("minLength").asInt(0) > 0) {
            kinds.remove(FieldKind.TEXT);
        }
    }

    private static Set<FieldKind> kindsOf(Stream<String> types) {
        Set<FieldKind> kinds = EnumSet.noneOf(FieldKind.class);
        types.forEach(type -> kinds.addAll(
                switch (type) {
                    case "string" -> Set.of(FieldKind.TEXT);
                    case "null" -> Set.of(FieldKind.NULL);
                    case "boolean" -> Set.of(FieldKind.BOOLEAN);
                    case "integer" -> Set.of(FieldKind.INTEGER);
                    case "number" -> Set.of(FieldKind.INTEGER, FieldKind.NUMBER);
                    default -> Set.of(FieldKind.STRUCTURE);
                }));
        return kinds;
    }
}
