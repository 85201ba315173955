package io.holdfast.cli.declare;

import com.google.common.primitives.Longs;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.YamlFile;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The arguments of exchanges, queues and bindings as JSON or YAML. A value of a type that JSON lacks is a mapping with one entry, such as
 * {@code {"$bytes": "AAE="}}.
 */
public final class ArgumentText {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9]\\d*)");
    private static final Pattern FRACTION = Pattern.compile("-?(0|[1-9]\\d*)\\.\\d+(E-?\\d+)?");
    /** These are text even if they look like numbers. */
    private static final Set<String> NAMES =
            Set.of("x-dead-letter-exchange", "x-dead-letter-routing-key", "alternate-exchange");

    private static final Set<String> TYPES = Set.of("$bytes", "$time", "$decimal", "$float", "$double", "$table");

    private ArgumentText() {}

    public static ObjectNode json(Map<?, ?> arguments) {
        ObjectNode object = NODES.objectNode();
        arguments.forEach((name, value) -> object.set(String.valueOf(name), jsonOf(value)));
        return object;
    }

    private static JsonNode jsonOf(@Nullable Object value) {
        if (value instanceof String text) {
            return NODES.stringNode(text);
        } else if (value instanceof Boolean flag) {
            return NODES.booleanNode(flag);
        } else if (value instanceof Long number) {
            return NODES.numberNode(number);
        } else if (value instanceof Double number) {
            return Double.isFinite(number) ? NODES.numberNode(number) : typed("$double", number);
        } else if (value instanceof Float) {
            return typed("$float", value);
        } else if (value instanceof BigDecimal number) {
            return typed("$decimal", number.toPlainString());
        } else if (value instanceof Instant) {
            return typed("$time", value);
        } else if (value instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return typed("$bytes", Base64.getEncoder().encodeToString(bytes));
        } else if (value instanceof List<?> items) {
            ArrayNode array = NODES.arrayNode();
            items.forEach(item -> array.add(jsonOf(item)));
            return array;
        } else if (value instanceof Map<?, ?> table) {
            ObjectNode fields = json(table);
            return isTyped(fields) ? NODES.objectNode().set("$table", fields) : fields;
        }
        return NODES.nullNode();
    }

    private static JsonNode typed(String type, Object value) {
        return NODES.objectNode().put(type, value.toString());
    }

    private static boolean isTyped(JsonNode node) {
        return node.isObject()
                && node.size() == 1
                && TYPES.contains(node.propertyNames().iterator().next());
    }

    /**
     * Reads a mapping. A missing one has no arguments, and so has an empty list, which old versions of RabbitMQ write.
     *
     * @param where for error messages
     * @throws ConfigException if a value is invalid
     */
    public static Map<String, @Nullable Object> read(JsonNode mapping, String where) {
        if (!mapping.isObject()
                && !mapping.isMissingNode()
                && !mapping.isNull()
                && !(mapping.isArray() && mapping.isEmpty())) {
            throw new ConfigException(where + ": expected arguments of the form NAME: VALUE");
        }
        Map<String, @Nullable Object> arguments = new TreeMap<>();
        for (Map.Entry<String, JsonNode> argument : mapping.properties()) {
            String name = argument.getKey();
            JsonNode value = argument.getValue();
            arguments.put(
                    name,
                    value.isString() && NAMES.contains(name) ? value.asString() : value(value, where + ": " + name));
        }
        return arguments;
    }

    private static @Nullable Object value(JsonNode node, String where) {
        if (node instanceof YamlFile.Plain) {
            return plain(node.asString());
        } else if (node.isString()) {
            return node.asString();
        } else if (node.isBoolean()) {
            return node.booleanValue();
        } else if (node.isIntegralNumber()) {
            if (!node.canConvertToLong()) {
                throw new ConfigException(where + ": " + node + " does not fit into 64 bits");
            }
            return node.longValue();
        } else if (node.isNumber()) {
            return node.doubleValue();
        } else if (node.isArray()) {
            List<@Nullable Object> items = new ArrayList<>();
            node.forEach(item -> items.add(value(item, where)));
            return items;
        }
        return isTyped(node) ? readTyped(node, where) : node.isObject() ? read(node, where) : null;
    }

    /** What a text without quotes stands for. */
    static Object plain(String text) {
        if (text.equals("true") || text.equals("false")) {
            return Boolean.valueOf(text);
        }
        Long integer = INTEGER.matcher(text).matches() ? Longs.tryParse(text) : null;
        if (integer != null) {
            return integer;
        }
        return FRACTION.matcher(text).matches() ? Double.valueOf(text) : text;
    }

    private static Object readTyped(JsonNode node, String where) {
        String type = node.propertyNames().iterator().next();
        String text = node.path(type).asString("");
        try {
            return switch (type) {
                case "$bytes" -> Base64.getDecoder().decode(text);
                case "$time" -> Instant.parse(text);
                case "$decimal" -> new BigDecimal(text);
                case "$float" -> Float.valueOf(text);
                case "$double" -> Double.valueOf(text);
                default -> read(node.path(type), where);
            };
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new ConfigException(where + ": '" + text + "' is no value of the type " + type);
        }
    }
}
