package io.holdfast.cli.exchange;

import io.holdfast.cli.declare.ArgumentText;
import io.holdfast.node.config.YamlFile;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads options of the form NAME=VALUE whose values have types. */
final class TypedArguments {
    static final String HELP = " Repeat the option for more. 5, 1.5 and true are a number and a flag. A value that"
            + " begins with \", [ or { is JSON: '\"5\"' is text.";

    private TypedArguments() {}

    /** @throws IllegalArgumentException if a value begins like JSON, and is not */
    static Map<String, @Nullable Object> read(@Nullable Map<String, String> texts, String option) {
        ObjectNode values = JsonNodeFactory.instance.objectNode();
        if (texts != null) {
            texts.forEach((name, text) -> values.set(name, value(text, option + " " + name)));
        }
        return ArgumentText.read(values, option);
    }

    private static JsonNode value(String text, String where) {
        if (text.isEmpty() || "\"[{".indexOf(text.charAt(0)) < 0) {
            return new YamlFile.Plain(text);
        }
        try {
            return new ObjectMapper().readTree(text);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    where + ": write valid JSON, or put text in double quotes: '" + text + "' is neither", e);
        }
    }
}
