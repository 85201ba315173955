package io.holdfast.node.config;

import io.holdfast.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;

/** The settings in the YAML file of a node, from all its documents. */
final class SettingsFile {
    private final Path file;
    private final Map<String, String> values = new LinkedHashMap<>();

    private SettingsFile(Path file) {
        this.file = file;
    }

    /** The texts by key, such as {@code node.id}. The items of a list are joined with commas. */
    static Map<String, String> read(Path file) {
        String text;
        try {
            text = TextFile.read(file, YamlFile.MEBIBYTES_MAX);
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
        SettingsFile settings = new SettingsFile(file);
        YamlFile.documents(text, file.toString()).forEach(document -> settings.addSection("", document));
        return settings.values;
    }

    private void addSection(String prefix, JsonNode section) {
        section.properties().forEach(entry -> add(prefix + entry.getKey(), entry.getValue()));
    }

    private void add(String key, JsonNode value) {
        if (value.isObject()) {
            addSection(key + ".", value);
        } else if (value.isNull() && isSection(key)) {
            return; // all its entries are commented out
        } else if (isSection(key) && Setting.ofKey(key) == null) {
            throw new ConfigException(file + ": " + key
                    + " is a section: write NAME: VALUE below it, indented and with a space after the colon");
        } else if (values.put(key, text(key, value)) != null) {
            throw new ConfigException(file + ": " + key + " is set twice: write it only once");
        }
    }

    private static boolean isSection(String key) {
        return Arrays.stream(Setting.values()).anyMatch(setting -> setting.key().startsWith(key + "."));
    }

    private String text(String key, JsonNode value) {
        if (!value.isArray()) {
            return value.isNull() ? "" : value.asString("");
        }
        StringJoiner items = new StringJoiner(",");
        for (JsonNode item : value) {
            if (!item.isString()) {
                throw new ConfigException(file + ": " + key + ": each item of the list must be a single value");
            }
            items.add(item.asString(""));
        }
        return items.toString();
    }
}
