package io.holdfast.cli.session;

import com.google.common.collect.ImmutableMap;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.ConnectedClient;
import io.holdfast.client.ConnectedConsumer;
import io.holdfast.client.ConnectionDescription;
import io.holdfast.client.ConnectionSummary;
import io.holdfast.record.Truncation;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Connections as tables and as JSON. */
public final class ConnectionText {
    private static final int CELL_CHARACTERS_MAX = 40;

    private ConnectionText() {}

    public static String title(ConnectedClient client) {
        return "the " + client.protocol() + " connection " + (client.name().isEmpty() ? "" : "'" + client.name() + "' ")
                + "from " + client.address();
    }

    static Table table() {
        return new Table("ID", "PROTOCOL", "USER", "ADDRESS", "IN/S", "OUT/S", "HELD", "STALLED", "NAME", "LIBRARY");
    }

    static List<Object> cells(ConnectionSummary connection) {
        ConnectedClient client = connection.client();
        return List.of(
                client.connectionId(),
                client.protocol(),
                cell(client.user()),
                client.address(),
                Math.round(connection.published().perSecond()),
                Math.round(connection.delivered().perSecond()),
                Objects.requireNonNullElse(connection.held(), "?"),
                seconds(connection.stalledFor()),
                cell(client.name()),
                cell(client.library()));
    }

    private static String cell(String text) {
        return text.isEmpty() ? "-" : Truncation.abbreviate(text, CELL_CHARACTERS_MAX);
    }

    public static String seconds(@Nullable Duration time) {
        return time == null || time.toSeconds() == 0 ? "-" : TimeSpans.text(time.withNanos(0));
    }

    static void print(ConnectionDescription described) {
        ConnectionSummary connection = described.summary();
        ConnectedClient client = connection.client();
        Output.line(title(client) + " to node " + client.node() + ", since "
                + connection.connectTime().truncatedTo(ChronoUnit.SECONDS)
                + (connection.encrypted() ? ", encrypted" : ""));
        ImmutableMap.of("user", client.user(), "library", client.library(), "namespace", client.namespace())
                .forEach((name, value) -> {
                    if (!value.isEmpty()) {
                        Output.line(name + ": " + value);
                    }
                });
        Output.line(
                "in: " + text(connection.published(), "messages") + ", " + text(connection.receivedBytes(), "bytes"));
        Output.line("out: " + text(connection.delivered(), "messages") + ", " + text(connection.sentBytes(), "bytes"));
        Output.line("consumers: " + connection.consumers() + ", subscriptions: " + connection.subscriptions()
                + ", stalled for: " + seconds(connection.stalledFor()));
        Table consumers = new Table("CONSUMER", "KIND", "OF", "HELD", "STALLED");
        Table messages = new Table("HELD MESSAGE", "FOR", "CONSUMER");
        for (ConnectedConsumer one : described.consumers()) {
            consumers.row(
                    one.name().isEmpty() ? "-" : one.name(),
                    kind(one),
                    source(one),
                    Objects.requireNonNullElse(one.held(), one.kind() == ConnectedConsumer.Kind.QUEUE ? "?" : "-"),
                    seconds(one.stalledFor()));
            one.oldest()
                    .forEach(held -> messages.row(
                            held.topic().isEmpty()
                                    ? "(in memory)"
                                    : held.topic() + "/" + held.place().partition() + "@"
                                            + held.place().offset(),
                            seconds(held.heldFor()),
                            cell(one.name())));
        }
        Table subscriptions = new Table("SUBSCRIPTION", "GROUP");
        described
                .subscriptions()
                .forEach(one -> subscriptions.row(one.name(), Objects.requireNonNullElse(one.group(), "-")));
        Stream.of(consumers, messages, subscriptions).filter(Table::hasRows).forEach(table -> {
            Output.line("");
            table.print();
        });
    }

    private static String text(ConnectionSummary.Count count, String unit) {
        return count.total() + " " + unit + " (" + Math.round(count.perSecond()) + "/s)";
    }

    private static String kind(ConnectedConsumer consumer) {
        return consumer.kind().name().toLowerCase(Locale.ROOT);
    }

    private static String source(ConnectedConsumer consumer) {
        return !consumer.queue().isEmpty()
                ? consumer.queue()
                : Stream.of(consumer.topic(), consumer.group())
                        .filter(name -> !name.isEmpty())
                        .reduce((topic, group) -> topic + "/" + group)
                        .orElse("-");
    }

    static ObjectNode json(ConnectionSummary connection) {
        ConnectedClient client = connection.client();
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("id", client.connectionId())
                .put("node", client.node())
                .put("protocol", client.protocol())
                .put("user", client.user())
                .put("address", client.address())
                .put("name", client.name())
                .put("library", client.library())
                .put("namespace", client.namespace())
                .put("connectTime", connection.connectTime().toString())
                .put("encrypted", connection.encrypted())
                .put("consumerCount", connection.consumers())
                .put("subscriptionCount", connection.subscriptions())
                .put("held", connection.held())
                .put("stalledSeconds", json(connection.stalledFor()));
        ImmutableMap.of(
                        "published",
                        connection.published(),
                        "delivered",
                        connection.delivered(),
                        "receivedBytes",
                        connection.receivedBytes(),
                        "sentBytes",
                        connection.sentBytes())
                .forEach((name, count) ->
                        object.putObject(name).put("total", count.total()).put("perSecond", count.perSecond()));
        return object;
    }

    static ObjectNode json(ConnectionDescription described) {
        ObjectNode object = json(described.summary());
        ArrayNode consumers = object.putArray("consumers");
        for (ConnectedConsumer one : described.consumers()) {
            ArrayNode oldest = consumers
                    .addObject()
                    .put("kind", kind(one))
                    .put("name", one.name())
                    .put("topic", one.topic())
                    .put("group", one.group())
                    .put("queue", one.queue())
                    .put("held", one.held())
                    .put("stalledSeconds", json(one.stalledFor()))
                    .putArray("oldest");
            one.oldest()
                    .forEach(held -> oldest.addObject()
                            .put("topic", held.topic())
                            .put("partition", held.place().partition())
                            .put("offset", held.place().offset())
                            .put("heldSeconds", json(held.heldFor())));
        }
        ArrayNode subscriptions = object.putArray("subscriptions");
        described
                .subscriptions()
                .forEach(
                        one -> subscriptions.addObject().put("name", one.name()).put("group", one.group()));
        return object;
    }

    private static @Nullable Long json(@Nullable Duration time) {
        return time == null ? null : time.toSeconds();
    }
}
