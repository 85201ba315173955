package io.holdfast.node.schema.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaWalk;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/** Finds the target of a {@code $ref} in a schema and its references. An address is only a name here. One thread. */
final class JsonDocuments {
    private static final int ADDRESS_CHARS_MAX = 1024;
    private static final int DEFAULT_DRAFT = 7;
    private static final Pattern DRAFT =
            Pattern.compile("https?://json-schema\\.org/draft[-/](0[467]|2019|2020)(-\\d\\d)?/schema#?");
    private static final Set<String> WITH_DATA = Set.of("enum", "const", "default", "examples", "dependentRequired");
    private static final Set<String> WITH_NAMES =
            Set.of("properties", "patternProperties", "definitions", "$defs", "dependentSchemas", "dependencies");

    private final Map<String, Resource> byAddress = new HashMap<>();
    private final IdentityHashMap<JsonNode, Resource> owners = new IdentityHashMap<>();
    private final Resource main;

    /** A document, or a part of one that has its own {@code $id}. */
    private record Resource(JsonNode root, String address, int draft, Map<String, JsonNode> anchors) {}

    JsonDocuments(JsonNode root, Map<String, String> references) {
        main = add(root, "", DEFAULT_DRAFT);
        references.forEach((name, text) -> {
            String address = resolve(/* base= */ main.address(), /* address= */ name);
            Resource resource = add(JsonText.readSchema(text), address, main.draft());
            byAddress.put(address, resource);
            byAddress.put(name, resource);
        });
    }

    private Resource add(JsonNode root, String base, int inheritedDraft) {
        var declared = DRAFT.matcher(root.path("$schema").asString(""));
        int draft = declared.matches() ? Integer.parseInt(declared.group(1)) : inheritedDraft;
        Resource resource = new Resource(root, resolve(base, address(id(root, draft))), draft, new HashMap<>());
        byAddress.putIfAbsent(resource.address(), resource);
        index(root, resource);
        return resource;
    }

    private void index(JsonNode schema, Resource owner) {
        owners.put(schema, owner);
        for (String anchor : List.of(
                fragment(id(schema, owner.draft())),
                schema.path("$anchor").asString(""),
                schema.path("$dynamicAnchor").asString(""))) {
            owner.anchors().putIfAbsent(anchor, schema);
        }
        forEachChild(schema, child -> {
            if (address(id(child, owner.draft())).isEmpty() || (child.has("$ref") && owner.draft() < 2019)) {
                index(child, owner);
            } else {
                add(child, owner.address(), owner.draft());
            }
        });
    }

    /** Includes the objects under unknown keywords, because a {@code $ref} can point there. */
    static void forEachChild(JsonNode schema, Consumer<JsonNode> visitor) {
        schema.forEachEntry((keyword, value) -> {
            if (!WITH_DATA.contains(keyword)) {
                Iterable<JsonNode> children = value.isArray() || WITH_NAMES.contains(keyword) ? value : List.of(value);
                for (JsonNode child : children) {
                    if (child.isObject()) {
                        visitor.accept(child);
                    }
                }
            }
        });
    }

    /** Returns 4, 6, 7, 2019 or 2020. */
    int draft(JsonNode schema) {
        return owners.getOrDefault(schema, main).draft();
    }

    /** A dynamic reference leads to the main document if that has the anchor, and is an ordinary reference otherwise. */
    Optional<JsonNode> target(JsonNode schema, String keyword) {
        String reference = schema.get(keyword).asString("");
        String address = address(reference);
        String fragment = fragment(reference);
        Resource from = owners.getOrDefault(schema, main);
        Resource resource = address.isEmpty()
                ? from
                : byAddress.getOrDefault(resolve(from.address(), address), byAddress.get(address));
        if (resource == null) {
            // Validators know the schemas of the drafts, so users declare no reference for them.
            return DRAFT.matcher(address).matches() ? Optional.of(BooleanNode.TRUE) : Optional.empty();
        }
        Optional<JsonNode> target = find(resource, fragment);
        return target.filter(found -> isDynamic(found, keyword, fragment))
                .flatMap(unused -> find(main, fragment))
                .filter(found -> isDynamic(found, keyword, fragment))
                .or(() -> target);
    }

    private static Optional<JsonNode> find(Resource resource, String fragment) {
        return Optional.ofNullable(
                        fragment.isEmpty() || fragment.startsWith("/")
                                ? resource.root().at(fragment)
                                : resource.anchors().get(fragment))
                .filter(found -> !found.isMissingNode());
    }

    private static boolean isDynamic(JsonNode target, String keyword, String fragment) {
        return switch (keyword) {
            case "$dynamicRef" -> fragment.equals(target.path("$dynamicAnchor").stringValue(null));
            case "$recursiveRef" -> target.path("$recursiveAnchor").asBoolean(false);
            default -> false;
        };
    }

    private static String id(JsonNode schema, int draft) {
        return schema.path(draft == 4 ? "id" : "$id").asString("");
    }

    private static String address(String reference) {
        int hash = reference.indexOf('#');
        return hash < 0 ? reference : reference.substring(0, hash);
    }

    private static String fragment(String reference) {
        String fragment = reference.contains("#") ? reference.substring(reference.indexOf('#') + 1) : "";
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            return fragment; // generators often leave a % in a name unescaped
        }
    }

    private static String resolve(String base, String address) {
        if (base.length() + address.length() > ADDRESS_CHARS_MAX) {
            throw new SchemaException("the address " + SchemaWalk.shortened(address) + " and its base have more than "
                    + ADDRESS_CHARS_MAX + " characters");
        }
        try {
            return address.isEmpty() ? base : URI.create(base).resolve(address).toString();
        } catch (IllegalArgumentException e) {
            return address; // the name of a reference need not be a URI
        }
    }
}
