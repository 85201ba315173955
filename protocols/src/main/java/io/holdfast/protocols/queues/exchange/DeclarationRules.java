package io.holdfast.protocols.queues.exchange;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.DeclarationArguments;
import io.holdfast.node.message.IgnoredArguments;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which declarations are valid, and which are equivalent, by RabbitMQ's rules. Each check throws a {@link Refusal}. Arguments that
 * RabbitMQ ignores are not stored: an older node would refuse them, and a later version could give them an effect.
 */
final class DeclarationRules {
    private static final String RESERVED = "amq.";
    private static final String ALTERNATE = "alternate-exchange";
    private static final String DELAYED_TYPE = "x-delayed-type";
    /** In the order of {@link ExchangeType}. */
    private static final List<String> TYPES = List.of("direct", "fanout", "topic", "headers");

    private DeclarationRules() {}

    static void checkNotDefault(String exchange) {
        if (exchange.isEmpty()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                    "name another exchange: the default exchange cannot be declared, bound or deleted");
        }
    }

    static void checkNotReserved(String kind, String name) {
        if (name.startsWith(RESERVED)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                    "choose another name: " + kind + " '" + name + "' has the reserved prefix '" + RESERVED + "'");
        }
    }

    /** The exchange as it is stored. A delayed one may name its type only in {@code x-delayed-type}. */
    static Exchange checked(Exchange exchange) {
        TopologyLimits.checkName("name of the exchange", exchange.getName());
        TopologyLimits.checkRow(exchange, exchange.getArgumentsMap());
        DeclarationArguments arguments = arguments(exchange);
        arguments.name(ALTERNATE);
        ExchangeType type = exchange.getType();
        if (exchange.getDelayed() && arguments.name(DELAYED_TYPE) != null) {
            ExchangeType named = ExchangeType.forNumber(arguments.choice(DELAYED_TYPE, TYPES) + 1);
            if (type != named && type != ExchangeType.EXCHANGE_TYPE_UNSPECIFIED) {
                throw arguments.invalid(DELAYED_TYPE, "leave it out, or name the type of the exchange");
            }
            type = named;
        }
        if (type == ExchangeType.EXCHANGE_TYPE_UNSPECIFIED || type == ExchangeType.UNRECOGNIZED) {
            throw Refusal.invalid("set " + (exchange.getDelayed() ? DELAYED_TYPE : "the type") + " of exchange '"
                    + exchange.getName() + "' to one of " + String.join(", ", TYPES));
        }
        Exchange.Builder stored = exchange.toBuilder().setType(type).clearPresetArguments();
        List<String> ignored = arguments.unread();
        ignored.forEach(name -> IgnoredArguments.log(name, "exchange", exchange.getName()));
        ignored.forEach(stored::removeArguments);
        return stored.addAllPresetArguments(without(exchange.getPresetArgumentsList(), ignored))
                .build();
    }

    private static List<String> without(List<String> names, List<String> removed) {
        return names.stream().filter(name -> !removed.contains(name)).toList();
    }

    static @Nullable String alternate(Exchange exchange) {
        return arguments(exchange).name(ALTERNATE);
    }

    private static DeclarationArguments arguments(Exchange exchange) {
        return new DeclarationArguments("exchange '" + exchange.getName() + "'", exchange.getArgumentsMap());
    }

    /** The declaration as it is stored. An exclusive queue ends with its connection, so it is never durable. */
    static QueueDeclaration checked(QueueDeclaration queue) {
        TopologyLimits.checkName("name of the queue", queue.getName());
        TopologyLimits.checkRow(queue, queue.getArgumentsMap());
        // Arguments without x- are the client's own notes, and stay.
        List<String> ignored = QueueSettings.ignored(queue).stream()
                .filter(name -> name.startsWith("x-"))
                .toList();
        QueueDeclaration.Builder stored = queue.toBuilder().clearPresetArguments();
        ignored.forEach(name -> IgnoredArguments.log(name, "queue", queue.getName()));
        ignored.forEach(stored::removeArguments);
        return stored.addAllPresetArguments(without(queue.getPresetArgumentsList(), ignored))
                .setDurable(queue.getDurable() && !queue.getExclusive())
                .build();
    }

    static boolean isTemporary(QueueDeclaration queue) {
        return queue.getExclusive() || (queue.getAutoDelete() && !queue.getDurable());
    }

    static void check(Binding binding) {
        if (binding.getDestinationCase() == Binding.DestinationCase.DESTINATION_NOT_SET) {
            throw Refusal.invalid("name the queue or the exchange that the binding leads to");
        }
        checkNotDefault(binding.getSource());
        if (binding.hasExchange()) {
            checkNotDefault(binding.getExchange());
        }
        TopologyLimits.checkName("name of the source", binding.getSource());
        TopologyLimits.checkName("name of the destination", binding.getQueue() + binding.getExchange());
        TopologyLimits.checkName("key of the binding", binding.getKey());
        TopologyLimits.checkRow(binding, binding.getArgumentsMap());
    }

    static void checkFits(Binding binding, Exchange source) {
        if (source.getType() == ExchangeType.EXCHANGE_TYPE_HEADERS) {
            new DeclarationArguments("a binding of exchange '" + source.getName() + "'", binding.getArgumentsMap())
                    .choice("x-match", List.of("all", "any", "all-with-x", "any-with-x"));
        }
    }

    static void checkEquivalent(Exchange existing, Exchange asked) {
        Exchange preset = asked.toBuilder()
                .clearArguments()
                .putAllArguments(withPresets(
                        asked.getArgumentsMap(), existing.getArgumentsMap(), existing.getPresetArgumentsList()))
                .build();
        compare("exchange", existing.getNamespace(), existing.getName(), settings(existing), settings(preset));
    }

    static void checkEquivalent(QueueDeclaration existing, QueueDeclaration asked) {
        if (existing.getExclusive() != asked.getExclusive()) {
            throw QueueHosts.locked(
                    existing, "exists, and is " + (existing.getExclusive() ? "" : "not ") + "exclusive");
        }
        // With the flags of the existing queue, to which its preset arguments fit.
        QueueDeclaration preset = existing.toBuilder()
                .clearArguments()
                .putAllArguments(withPresets(
                        asked.getArgumentsMap(), existing.getArgumentsMap(), existing.getPresetArgumentsList()))
                .build();
        compare("queue", existing.getNamespace(), existing.getName(), flags(existing), flags(asked));
        compare(
                "queue",
                existing.getNamespace(),
                existing.getName(),
                settings(QueueSettings.of(existing)),
                settings(QueueSettings.of(preset)));
    }

    /** A group has settings of its own, so a declaration of {@code topic::group} cannot ask for any. */
    static void checkStandsForGroup(QueueDeclaration asked) {
        QueueDeclaration.Builder plain =
                asked.toBuilder().clearExclusive().clearAutoDelete().clearArguments();
        checkEquivalent(plain.addPresetArguments("x-queue-type").build(), asked);
    }

    private static Map<String, TypedValue> withPresets(
            Map<String, TypedValue> asked, Map<String, TypedValue> existing, List<String> presets) {
        Map<String, TypedValue> all = new HashMap<>(asked);
        presets.forEach(name -> all.put(name, existing.getOrDefault(name, TypedValues.NULL)));
        return all;
    }

    private static Map<String, String> settings(Exchange exchange) {
        Map<String, String> settings = new LinkedHashMap<>();
        String type = TYPES.get(exchange.getTypeValue() - 1);
        settings.put("type", text(exchange.getDelayed() ? "x-delayed-message" : type));
        settings.put("durable", text(exchange.getDurable()));
        settings.put("auto_delete", text(exchange.getAutoDelete()));
        settings.put("internal", text(exchange.getInternal()));
        settings.put(DELAYED_TYPE, text(type));
        settings.put(ALTERNATE, text(alternate(exchange)));
        return settings;
    }

    private static Map<String, String> flags(QueueDeclaration queue) {
        Map<String, String> flags = new LinkedHashMap<>();
        flags.put("durable", text(queue.getDurable()));
        flags.put("auto_delete", text(queue.getAutoDelete()));
        return flags;
    }

    private static Map<String, String> settings(QueueSettings queue) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("x-queue-type", text(queue.isQuorum() ? "quorum" : "classic"));
        settings.put("x-message-ttl", text(queue.messageTtl()));
        settings.put("x-expires", text(queue.expires()));
        settings.put("x-max-length", text(queue.lengthMax()));
        settings.put("x-max-length-bytes", text(queue.bytesMax()));
        settings.put(
                "x-overflow",
                text(queue.overflow().name().toLowerCase(Locale.ROOT).replace('_', '-')));
        settings.put("x-dead-letter-exchange", text(queue.deadLetterExchange()));
        settings.put("x-dead-letter-routing-key", text(queue.deadLetterRoutingKey()));
        settings.put("x-max-priority", text(queue.priorityMax()));
        settings.put("x-single-active-consumer", text(queue.isSingleActiveConsumer()));
        settings.put("x-delivery-limit", text(queue.deliveryLimit()));
        return settings;
    }

    private static String text(@Nullable Object value) {
        return value == null ? "none" : "'" + (value instanceof Duration time ? time.toMillis() : value) + "'";
    }

    private static void compare(
            String kind, String namespace, String name, Map<String, String> existing, Map<String, String> asked) {
        existing.forEach((setting, value) -> {
            if (!value.equals(asked.get(setting))) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_DECLARATION_MISMATCH,
                        "declare " + TopologyLookups.describe(kind, namespace, name)
                                + " as it is, or delete it first: its " + setting + " is " + value + ", not "
                                + asked.get(setting),
                        Map.of("setting", setting, kind, name));
            }
        });
    }
}
