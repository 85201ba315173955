package io.holdfast.node.schema.format.json;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A schema and its references as one document of draft 2020-12, with only constraints and defaults. Each {@code $ref}
 * stands alone in its object and points into the document. Nothing changes the nodes.
 *
 * @param targets of the objects with a {@code $ref}
 * @param patterns all regular expressions
 */
record JsonBundle(JsonNode document, JsonNode root, IdentityHashMap<JsonNode, JsonNode> targets, Set<String> patterns) {
    /** Follows a {@code $ref}. */
    JsonNode target(JsonNode schema) {
        return targets.getOrDefault(schema, schema);
    }

    /** The schema, and those that apply to the same value through references and combinations. */
    List<JsonNode> withParts(JsonNode schema) {
        List<JsonNode> all = new ArrayList<>(List.of(schema));
        Set<JsonNode> seen = Sets.newIdentityHashSet();
        for (int i = 0; i < all.size(); i++) {
            JsonNode next = all.get(i);
            Stream.concat(
                            Stream.ofNullable(targets.get(next)),
                            Stream.of("allOf", "anyOf", "oneOf")
                                    .flatMap(keyword -> next.path(keyword).valueStream()))
                    .filter(seen::add)
                    .forEach(all::add);
        }
        return all;
    }
}
