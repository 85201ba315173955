package io.holdfast.node.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * A schema and its references as one document of draft 2020-12, with only constraints and defaults. Each {@code $ref}
 * stands alone in its object and points into the document. Nothing changes the nodes.
 *
 * @param targets of the objects with a {@code $ref}
 * @param patterns all regular expressions
 */
record JsonBundle(
        JsonNode document, JsonNode root, IdentityHashMap<JsonNode, JsonNode> targets, Set<String> patterns) {}
