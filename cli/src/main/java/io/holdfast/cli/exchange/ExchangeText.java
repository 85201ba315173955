package io.holdfast.cli.exchange;

import io.holdfast.cli.Table;
import io.holdfast.cli.declare.ArgumentText;
import io.holdfast.client.Binding;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.Exchange;
import io.holdfast.client.QueueDeclaration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Prints lists of exchanges, bindings and declared queues. */
final class ExchangeText {
    private static final String NONE = "-";

    private ExchangeText() {}

    static void printNamespaces(List<String> names, Listing listing) {
        listing.print(
                names,
                name -> JsonNodeFactory.instance.objectNode().put("name", name),
                new Table("NAMESPACE"),
                name -> List.of(name));
    }

    static void printExchanges(List<Exchange> exchanges, Listing listing) {
        listing.print(
                exchanges,
                ExchangeText::json,
                new Table("NAMESPACE", "EXCHANGE", "TYPE", "FLAGS", "ARGUMENTS"),
                one -> List.of(
                        one.namespace(),
                        one.name(),
                        word(one.type()),
                        flags(
                                one.durable() ? "durable" : "",
                                one.autoDelete() ? "auto-delete" : "",
                                one.internal() ? "internal" : "",
                                one.delayed() ? "delayed" : ""),
                        text(one.arguments())));
    }

    private static ObjectNode json(Exchange exchange) {
        return in(exchange.namespace())
                .put("name", exchange.name())
                .put("type", word(exchange.type()))
                .put("durable", exchange.durable())
                .put("autoDelete", exchange.autoDelete())
                .put("internal", exchange.internal())
                .put("delayed", exchange.delayed())
                .set("arguments", ArgumentText.json(exchange.arguments()));
    }

    static void printBindings(List<Binding> bindings, Listing listing) {
        listing.print(
                bindings,
                one -> in(one.namespace())
                        .put("source", one.source())
                        .put(word(one.destinationType()), one.destination())
                        .put("key", one.key())
                        .set("arguments", ArgumentText.json(one.arguments())),
                new Table("NAMESPACE", "SOURCE", "TO", "DESTINATION", "KEY", "ARGUMENTS"),
                one -> List.of(
                        one.namespace(),
                        one.source(),
                        word(one.destinationType()),
                        one.destination(),
                        one.key().isEmpty() ? NONE : one.key(),
                        text(one.arguments())));
    }

    static void printQueues(List<DeclaredQueue> queues, Listing listing) {
        listing.print(
                queues,
                ExchangeText::json,
                new Table("NAMESPACE", "QUEUE", "READY", "HELD", "CONSUMERS", "TOPIC", "GROUP", "FLAGS", "ARGUMENTS"),
                ExchangeText::cells);
    }

    private static List<Object> cells(DeclaredQueue queue) {
        QueueDeclaration declared = queue.declaration();
        DeclaredQueue.Counts counts = queue.counts();
        return List.of(
                declared.namespace(),
                declared.name(),
                counts == null ? "?" : counts.ready(),
                counts == null ? "?" : counts.held(),
                counts == null ? "?" : counts.consumers(),
                Objects.requireNonNullElse(queue.topic(), NONE),
                Objects.requireNonNullElse(queue.group(), NONE),
                flags(
                        declared.durable() ? "durable" : "",
                        declared.exclusive() ? "exclusive" : "",
                        declared.autoDelete() ? "auto-delete" : "",
                        queue.topic() == null ? "on-node-" + queue.node() : ""),
                text(declared.arguments()));
    }

    private static ObjectNode json(DeclaredQueue queue) {
        QueueDeclaration declared = queue.declaration();
        ObjectNode object = in(declared.namespace())
                .put("name", declared.name())
                .put("durable", declared.durable())
                .put("exclusive", declared.exclusive())
                .put("autoDelete", declared.autoDelete())
                .set("arguments", ArgumentText.json(declared.arguments()));
        if (queue.topic() == null) {
            object.put("node", queue.node());
        } else {
            object.put("topic", queue.topic()).put("group", queue.group());
        }
        DeclaredQueue.Counts counts = queue.counts();
        return counts == null
                ? object
                : object.put("ready", counts.ready()).put("held", counts.held()).put("consumers", counts.consumers());
    }

    private static ObjectNode in(String namespace) {
        return JsonNodeFactory.instance.objectNode().put("namespace", namespace);
    }

    private static String word(Enum<?> choice) {
        return choice.name().toLowerCase(Locale.ROOT);
    }

    private static String flags(String... names) {
        String flags = Stream.of(names).filter(name -> !name.isEmpty()).collect(Collectors.joining(","));
        return flags.isEmpty() ? NONE : flags;
    }

    private static String text(Map<String, @Nullable Object> arguments) {
        return arguments.isEmpty() ? NONE : ArgumentText.json(arguments).toString();
    }
}
