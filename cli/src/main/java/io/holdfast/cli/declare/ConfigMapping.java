package io.holdfast.cli.declare;

import io.holdfast.node.config.Choices;
import io.holdfast.node.config.ConfigException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A mapping in a file. One that is missing or null has no entries. Each method throws a {@link ConfigException} that names the place.
 *
 * @param where such as: definitions.json: queues, entry 3
 */
record ConfigMapping(JsonNode node, String where) {
    ConfigMapping {
        if (!node.isObject() && !node.isNull() && !node.isMissingNode()) {
            throw new ConfigException(where + ": expected entries of the form NAME: VALUE");
        }
    }

    ConfigException wrong(String cause) {
        return new ConfigException(where + ": " + cause);
    }

    void allowOnly(String... names) {
        node.propertyNames().forEach(name -> {
            if (!List.of(names).contains(name)) {
                throw wrong("there is no setting '" + name + "'; there are " + String.join(", ", names));
            }
        });
    }

    boolean has(String name) {
        return node.hasNonNull(name);
    }

    String text(String name) {
        if (!has(name)) {
            throw wrong(name + " is missing");
        }
        if (!node.path(name).isValueNode()) {
            throw wrong(name + ": expected a single value");
        }
        return node.path(name).asString("");
    }

    String text(String name, String otherwise) {
        return has(name) ? text(name) : otherwise;
    }

    boolean flag(String name, boolean otherwise) {
        try {
            return has(name) ? Choices.isTrue(text(name)) : otherwise;
        } catch (IllegalArgumentException e) {
            throw wrong(name + ": " + e.getMessage());
        }
    }

    Map<String, @Nullable Object> arguments(String name) {
        return ArgumentText.read(node.path(name), where + ": " + name);
    }

    ConfigMapping inner(String name) {
        return new ConfigMapping(node.path(name), where + ": " + name);
    }

    /** Each entry, as a mapping. */
    Map<String, ConfigMapping> named() {
        Map<String, ConfigMapping> named = new LinkedHashMap<>();
        node.propertyNames().forEach(name -> named.put(name, inner(name)));
        return named;
    }

    /** A list of mappings. */
    List<ConfigMapping> list(String name) {
        List<ConfigMapping> items = new ArrayList<>();
        for (JsonNode item : items(name)) {
            items.add(new ConfigMapping(item, where + ": " + name + ", entry " + (items.size() + 1)));
        }
        return items;
    }

    Set<String> texts(String name) {
        Set<String> texts = new HashSet<>();
        items(name).forEach(item -> texts.add(item.asString("")));
        return texts;
    }

    private JsonNode items(String name) {
        if (has(name) && !node.path(name).isArray()) {
            throw wrong(name + ": expected a list");
        }
        return node.path(name);
    }
}
