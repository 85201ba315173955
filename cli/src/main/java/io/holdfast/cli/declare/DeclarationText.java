package io.holdfast.cli.declare;

import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.Exchange;
import io.holdfast.client.QueueDeclaration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Declarations in a file for {@code holdfast apply}, and in a backup:
 *
 * <pre>
 * /:
 *   exchanges:
 *     orders: {type: topic}
 *   queues:
 *     billing:
 *       arguments: {x-message-ttl: 60000}
 *   bindings:
 *     - {source: orders, queue: billing, key: order.*}
 * </pre>
 */
public final class DeclarationText {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final String EXCHANGES = "exchanges";
    private static final String QUEUES = "queues";
    private static final String BINDINGS = "bindings";
    private static final String DURABLE = "durable";
    private static final String AUTO_DELETE = "auto-delete";
    private static final String ARGUMENTS = "arguments";
    private static final String PRESET = "preset-arguments";

    private DeclarationText() {}

    /**
     * Adds the declarations of a mapping of namespaces.
     *
     * @param where for error messages
     * @throws io.holdfast.node.config.ConfigException for unknown names and invalid values
     */
    public static void read(JsonNode namespaces, String where, Declarations into) {
        new ConfigMapping(namespaces, where).named().forEach((namespace, sections) -> {
            sections.allowOnly(EXCHANGES, QUEUES, BINDINGS);
            into.namespaces().add(namespace);
            sections.inner(EXCHANGES).named().forEach((name, fields) -> into.add(exchange(namespace, name, fields)));
            sections.inner(QUEUES).named().forEach((name, fields) -> into.add(queue(namespace, name, fields)));
            sections.list(BINDINGS).forEach(fields -> into.add(binding(namespace, fields)));
        });
    }

    private static Exchange exchange(String namespace, String name, ConfigMapping fields) {
        fields.allowOnly("type", DURABLE, AUTO_DELETE, "internal", "delayed", ARGUMENTS, PRESET);
        Exchange.Type type = type(fields.text("type"));
        if (type == null) {
            throw fields.wrong("type: write direct, fanout, topic or headers");
        }
        return new Exchange(
                namespace,
                name,
                type,
                fields.flag(DURABLE, true),
                fields.flag(AUTO_DELETE, false),
                fields.flag("internal", false),
                fields.flag("delayed", false),
                fields.arguments(ARGUMENTS),
                fields.texts(PRESET));
    }

    /** Null if Holdfast has no such type. */
    public static Exchange.@Nullable Type type(String name) {
        for (Exchange.Type type : Exchange.Type.values()) {
            if (type != Exchange.Type.OTHER && type.name().equalsIgnoreCase(name.strip())) {
                return type;
            }
        }
        return null;
    }

    private static QueueDeclaration queue(String namespace, String name, ConfigMapping fields) {
        fields.allowOnly(DURABLE, AUTO_DELETE, ARGUMENTS, PRESET);
        return new QueueDeclaration(
                namespace,
                name,
                fields.flag(DURABLE, true),
                false,
                fields.flag(AUTO_DELETE, false),
                fields.arguments(ARGUMENTS),
                fields.texts(PRESET));
    }

    private static Binding binding(String namespace, ConfigMapping fields) {
        fields.allowOnly("source", "queue", "exchange", "key", ARGUMENTS);
        boolean toQueue = fields.has("queue");
        if (toQueue == fields.has("exchange")) {
            throw fields.wrong("name its destination with either queue or exchange");
        }
        if (fields.node().path("key").isNull()) {
            throw fields.wrong("key has no value: put the key in quotes, because # begins a comment");
        }
        return new Binding(
                namespace,
                fields.text("source"),
                toQueue ? DestinationType.QUEUE : DestinationType.EXCHANGE,
                fields.text(toQueue ? "queue" : "exchange"),
                fields.text("key", ""),
                fields.arguments(ARGUMENTS));
    }

    /** The form that {@link #read} reads. */
    public static ObjectNode json(Declarations all) {
        ObjectNode root = NODES.objectNode();
        all.namespaces().forEach(root::putObject);
        all.exchanges()
                .forEach((name, exchange) -> root.withObjectProperty(name.namespace())
                        .withObjectProperty(EXCHANGES)
                        .set(name.name(), settings(exchange)));
        all.queues()
                .forEach((name, queue) -> root.withObjectProperty(name.namespace())
                        .withObjectProperty(QUEUES)
                        .set(name.name(), settings(queue)));
        all.bindings()
                .forEach(binding -> root.withObjectProperty(binding.namespace())
                        .withArrayProperty(BINDINGS)
                        .add(json(binding)));
        return root;
    }

    /** Its type, and the settings that differ from the defaults. */
    public static ObjectNode settings(Exchange exchange) {
        ObjectNode settings =
                NODES.objectNode().put("type", exchange.type().name().toLowerCase(Locale.ROOT));
        putFlag(settings, DURABLE, exchange.durable(), true);
        putFlag(settings, AUTO_DELETE, exchange.autoDelete(), false);
        putFlag(settings, "internal", exchange.internal(), false);
        putFlag(settings, "delayed", exchange.delayed(), false);
        return withArguments(settings, exchange.arguments(), exchange.presetArguments());
    }

    /** The settings that differ from the defaults. */
    public static ObjectNode settings(QueueDeclaration queue) {
        ObjectNode settings = NODES.objectNode();
        putFlag(settings, DURABLE, queue.durable(), true);
        putFlag(settings, "exclusive", queue.exclusive(), false);
        putFlag(settings, AUTO_DELETE, queue.autoDelete(), false);
        return withArguments(settings, queue.arguments(), queue.presetArguments());
    }

    private static ObjectNode json(Binding binding) {
        ObjectNode object = NODES.objectNode()
                .put("source", binding.source())
                .put(binding.destinationType().name().toLowerCase(Locale.ROOT), binding.destination());
        if (!binding.key().isEmpty()) {
            object.put("key", binding.key());
        }
        return withArguments(object, binding.arguments(), Set.of());
    }

    private static void putFlag(ObjectNode settings, String name, boolean value, boolean usual) {
        if (value != usual) {
            settings.put(name, value);
        }
    }

    private static ObjectNode withArguments(
            ObjectNode settings, Map<String, @Nullable Object> arguments, Set<String> preset) {
        if (!arguments.isEmpty()) {
            settings.set(ARGUMENTS, ArgumentText.json(arguments));
        }
        if (!preset.isEmpty()) {
            ArrayNode names = settings.putArray(PRESET);
            new TreeSet<>(preset).forEach(names::add);
        }
        return settings;
    }

    /** Settings as they follow a name in a sentence: ", type topic, internal true". */
    public static String text(ObjectNode settings) {
        StringBuilder text = new StringBuilder();
        settings.properties().stream()
                .filter(setting -> !setting.getKey().equals(PRESET))
                .forEach(setting -> text.append(", " + setting.getKey() + " ")
                        .append(
                                setting.getValue().isValueNode()
                                        ? setting.getValue().asString("")
                                        : setting.getValue()));
        return text.toString();
    }
}
