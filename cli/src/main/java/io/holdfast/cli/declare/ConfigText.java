package io.holdfast.cli.declare;

import io.holdfast.cli.Positions;
import io.holdfast.client.Position;
import io.holdfast.client.QueueOverflow;
import io.holdfast.node.config.Choices;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.Numbers;
import io.holdfast.node.config.Units;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;

/**
 * Settings of topics and groups in the form that people write: names with hyphens, and values such as 7d, 10GiB and keyed. This class reads
 * the components of the client's records, so a new setting needs no change here.
 */
public final class ConfigText {
    private static final String NONE = "none";
    /** Values that are not written, because a new configuration has them. */
    private static final List<Object> UNSET = List.of(0, 0L, false, Map.of(), List.of(), QueueOverflow.DROP_OLDEST);

    private ConfigText() {}

    /**
     * Returns the configuration with the settings of the mapping. Other settings stay as they are.
     *
     * @param where what is configured, for error messages
     * @throws ConfigException for unknown names and invalid values
     */
    public static <C extends Record> C merge(JsonNode mapping, C config, String where) {
        if (!mapping.isObject()) {
            throw new ConfigException(where + ": write settings as NAME: VALUE, one per line");
        }
        RecordComponent[] components = config.getClass().getRecordComponents();
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            values[i] = get(config, components[i]);
        }
        mapping.properties().forEach(setting -> {
            int i = index(components, setting.getKey(), where);
            String place = where + ": " + setting.getKey();
            values[i] = components[i].getType().isRecord() && setting.getValue().isObject()
                    ? merge(setting.getValue(), nested(components[i], values[i]), place)
                    : value(components[i], setting.getValue(), place);
        });
        return make(config, components, values);
    }

    private static @Nullable Object get(Record config, RecordComponent component) {
        try {
            return component.getAccessor().invoke(config);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("components of public records can be read", e);
        }
    }

    @SuppressWarnings("unchecked") // of the same class
    private static <C extends Record> C make(C like, RecordComponent[] components, @Nullable Object[] values) {
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            return (C) like.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("public records can be made of their components", e);
        }
    }

    private static Record nested(RecordComponent component, @Nullable Object present) {
        if (present != null) {
            return (Record) present;
        }
        try {
            Object builder = component.getType().getMethod("builder").invoke(null);
            return (Record) builder.getClass().getMethod("build").invoke(builder);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("configurations have builders", e);
        }
    }

    private static int index(RecordComponent[] components, String name, String where) {
        for (int i = 0; i < components.length; i++) {
            if (settingName(components[i]).equals(name)) {
                return i;
            }
        }
        throw new ConfigException(where + ": there is no setting '" + name + "'; there are "
                + Arrays.stream(components).map(ConfigText::settingName).collect(Collectors.joining(", ")));
    }

    /** For example, retainFor becomes retain-for. */
    private static String settingName(RecordComponent component) {
        return component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }

    private static @Nullable Object value(RecordComponent component, JsonNode node, String place) {
        if (component.getType() == Map.class) {
            return texts(node, place);
        }
        if (component.getType() == List.class) {
            Type item = ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[0];
            if (item == Integer.class) {
                return list(node, place, text -> (int) Numbers.whole(text, 0, Integer.MAX_VALUE));
            }
            return item == Duration.class ? list(node, place, Units::longDuration) : list(node, place);
        }
        if (!node.isValueNode()) {
            throw new ConfigException(place + ": expected a single value");
        }
        Class<?> type = component.getType();
        if (node.isNull()) {
            throw new ConfigException(place + " has no value: "
                    + (type.isRecord()
                            ? "write {} for its default settings, or none"
                            : "write one, or remove the line"));
        }
        if (type == String.class) {
            return node.asString("");
        }
        String text = node.asString("").trim();
        boolean isNone = text.equalsIgnoreCase(NONE);
        try {
            if (type == boolean.class) {
                return Choices.isTrue(text);
            }
            if (type == int.class) {
                return isSize(component)
                        ? object(Integer.class, text)
                        : (int) Numbers.whole(text, 0, Integer.MAX_VALUE);
            }
            if (type == long.class && isNone) {
                return 0L;
            }
            if ((type == long.class || type == Long.class) && !isNone) {
                return isSize(component) ? Units.bytes(text) : Numbers.whole(text, 0, Long.MAX_VALUE);
            }
            if (type.isEnum()) {
                return Choices.of(text, type);
            }
            return isNone ? null : object(type, text);
        } catch (IllegalArgumentException | TypeConversionException e) {
            throw new ConfigException(place + ": " + e.getMessage());
        }
    }

    private static <T> List<T> list(JsonNode node, String place, Function<String, T> parse) {
        try {
            return list(node, place).stream().map(parse).toList();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(place + ": " + e.getMessage());
        }
    }

    /** A list replaces the whole earlier one. */
    private static List<String> list(JsonNode node, String place) {
        if (!node.isArray() && !node.asString("").equalsIgnoreCase(NONE)) {
            throw new ConfigException(place + ": write a list, such as [\"orders.>\"], or none");
        }
        List<String> texts = new ArrayList<>();
        for (JsonNode one : node) {
            if (!one.isValueNode() || one.isNull()) {
                throw new ConfigException(place + ": expected a single value as each item");
            }
            texts.add(one.asString(""));
        }
        return texts;
    }

    /** A mapping replaces the whole earlier one. */
    private static Map<String, String> texts(JsonNode node, String place) {
        if (!node.isObject() && !node.asString("").equalsIgnoreCase(NONE)) {
            throw new ConfigException(place + ": write NAME: VALUE below it, one per line, or none");
        }
        Map<String, String> texts = new LinkedHashMap<>();
        node.properties().forEach(one -> {
            if (!one.getValue().isValueNode() || one.getValue().isNull()) {
                throw new ConfigException(place + ": " + one.getKey() + ": expected a single value");
            }
            texts.put(one.getKey(), one.getValue().asString(""));
        });
        return texts;
    }

    private static boolean isSize(RecordComponent component) {
        return component.getName().matches(".*[Bb]ytes(PerSecond|Max)?");
    }

    private static Object object(Class<?> type, String text) {
        if (type == Duration.class) {
            return Units.longDuration(text);
        }
        if (type == Integer.class) {
            long bytes = Units.bytes(text);
            if (bytes > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("use a size below 2GiB");
            }
            return (int) bytes;
        }
        if (type == Position.class) {
            return new Positions().convert(text);
        }
        throw new IllegalArgumentException("write its settings below it, or none");
    }

    /** The settings that have a value, by name, in the form that {@link #merge} reads. */
    public static Map<String, Object> text(Record config) {
        Map<String, Object> settings = new LinkedHashMap<>();
        for (RecordComponent component : config.getClass().getRecordComponents()) {
            Object value = get(config, component);
            if (value != null && (isOptional(component) || !UNSET.contains(value))) {
                settings.put(settingName(component), text(component, value));
            }
        }
        return settings;
    }

    /** Whether null stands for no value, so that 0 is one. */
    private static boolean isOptional(RecordComponent component) {
        return component.getType() == Integer.class || component.getType() == Long.class;
    }

    private static Object text(RecordComponent component, Object value) {
        if (value instanceof Enum<?>) {
            return name(value);
        }
        if (value instanceof Duration duration) {
            return text(duration.toMillis());
        }
        if (value instanceof List<?> list) {
            return list.stream().map(one -> text(component, one)).toList();
        }
        if (value instanceof Position position) {
            return Positions.text(position);
        }
        if (value instanceof Record nested) {
            return text(nested);
        }
        return isSize(component) ? sizeText(((Number) value).longValue()) : value;
    }

    private static String name(Object choice) {
        return choice.toString().toLowerCase(Locale.ROOT);
    }

    private static String text(long millis) {
        for (TimeUnit unit : List.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES, TimeUnit.SECONDS)) {
            if (millis > 0 && millis % unit.toMillis(1) == 0) {
                return millis / unit.toMillis(1) + unit.name().substring(0, 1).toLowerCase(Locale.ROOT);
            }
        }
        return millis + "ms";
    }

    private static Object sizeText(long bytes) {
        String[] units = {"GiB", "MiB", "KiB"};
        for (int i = 0; i < units.length; i++) {
            long unit = 1L << (30 - 10 * i);
            if (bytes > 0 && bytes % unit == 0) {
                return bytes / unit + units[i];
            }
        }
        return bytes;
    }
}
