package io.holdfast.cli.session;

import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.SessionDescription;
import io.holdfast.client.SessionStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Sessions as text. */
final class SessionText {
    private SessionText() {}

    static Table table() {
        return new Table("CLIENT ID", "USER", "PROTOCOL", "STATE", "SINCE", "NODE", "EXPIRY", "SUBSCRIPTIONS");
    }

    static List<Object> cells(SessionStatus session) {
        return List.of(
                session.clientId(),
                session.user().isEmpty() ? "-" : session.user(),
                session.protocol(),
                session.isConnected() ? "connected" : "away",
                since(session),
                session.isConnected() ? session.node() : "-",
                session.expiry() == null ? "never" : TimeSpans.text(session.expiry()),
                session.subscriptions() < 0 ? "?" : session.subscriptions());
    }

    private static Instant since(SessionStatus session) {
        return Objects.requireNonNullElse(session.disconnectTime(), session.connectTime())
                .truncatedTo(ChronoUnit.SECONDS);
    }

    static void print(SessionDescription described) {
        SessionStatus session = described.status();
        Output.line("session of " + session.clientId() + ": " + session.protocol()
                + (session.user().isEmpty() ? "" : ", user " + session.user())
                + (session.clientAddress().isEmpty() ? "" : ", from " + session.clientAddress()));
        Output.line((session.isConnected() ? "connected to node " + session.node() : "away") + " since "
                + since(session) + "; " + end(session));
        SessionStatus.Will will = session.will();
        if (will != null) {
            Output.line("will: " + will.subject() + ", QoS " + will.qos() + (will.retain() ? ", retained" : "")
                    + (will.delay().isZero() ? "" : ", after " + TimeSpans.text(will.delay())));
        }
        if (!Duration.ZERO.equals(session.expiry())) {
            Output.line("in flight: " + described.unacknowledged() + " messages to the client, "
                    + described.unreleased() + " from it");
        }
        if (session.subscriptions() < 0) {
            Output.line("its subscriptions are unknown: only node " + session.node() + " has them");
        } else {
            printSubscriptions(described.subscriptions());
        }
        printPositions(described.positions());
    }

    private static String end(SessionStatus session) {
        Duration expiry = session.expiry();
        if (expiry == null) {
            return "it does not expire";
        }
        if (expiry.isZero()) {
            return "it ends with its connection";
        }
        return session.isConnected()
                ? "it expires " + TimeSpans.text(expiry) + " after its connection"
                : "it expires at " + since(session).plus(expiry);
    }

    private static void printSubscriptions(List<SessionDescription.Filter> subscriptions) {
        if (subscriptions.isEmpty()) {
            Output.line("no subscriptions");
            return;
        }
        Table table = new Table("SUBSCRIPTION", "SUBJECTS", "QOS", "OPTIONS");
        subscriptions.forEach(one -> table.row(one.name(), String.join(" ", one.subjects()), one.qos(), options(one)));
        Output.line("");
        table.print();
    }

    private static String options(SessionDescription.Filter subscription) {
        List<String> options = new ArrayList<>();
        if (subscription.noLocal()) {
            options.add("no local");
        }
        if (subscription.retainAsPublished()) {
            options.add("retain as published");
        }
        if (subscription.id() != 0) {
            options.add("id " + subscription.id());
        }
        return options.isEmpty() ? "-" : String.join(", ", options);
    }

    private static void printPositions(List<SessionDescription.Progress> positions) {
        if (positions.isEmpty()) {
            return;
        }
        Table table = new Table("PARTITION", "OFFSET", "BEHIND");
        for (SessionDescription.Progress one : positions) {
            Long end = one.end();
            table.row(one.partition(), one.offset(), end == null ? "?" : Math.max(0, end - one.offset()));
        }
        Output.line("");
        table.print();
    }

    static ObjectNode json(SessionStatus session) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("clientId", session.clientId())
                .put("user", session.user())
                .put("protocol", session.protocol())
                .put("connected", session.isConnected())
                .put("clientAddress", session.clientAddress())
                .put("connectTime", session.connectTime().toString())
                .put("subscriptionCount", session.subscriptions());
        if (session.isConnected()) {
            object.put("node", session.node());
        }
        if (session.disconnectTime() != null) {
            object.put("disconnectTime", session.disconnectTime().toString());
        }
        if (session.expiry() != null) {
            object.put("expirySeconds", session.expiry().toSeconds());
        }
        SessionStatus.Will will = session.will();
        if (will != null) {
            object.putObject("will")
                    .put("subject", will.subject())
                    .put("delaySeconds", will.delay().toSeconds())
                    .put("qos", will.qos())
                    .put("retain", will.retain());
        }
        return object;
    }

    static ObjectNode json(SessionDescription described) {
        ObjectNode object = json(described.status())
                .put("unacknowledged", described.unacknowledged())
                .put("unreleased", described.unreleased());
        ArrayNode subscriptions = object.putArray("subscriptions");
        for (SessionDescription.Filter one : described.subscriptions()) {
            ObjectNode subscription = subscriptions
                    .addObject()
                    .put("name", one.name())
                    .put("group", one.group())
                    .put("qos", one.qos())
                    .put("noLocal", one.noLocal())
                    .put("retainAsPublished", one.retainAsPublished())
                    .put("id", one.id());
            one.subjects().forEach(subscription.putArray("subjects")::add);
        }
        ArrayNode positions = object.putArray("positions");
        for (SessionDescription.Progress one : described.positions()) {
            positions
                    .addObject()
                    .put("topic", one.partition().topic())
                    .put("partition", one.partition().partition())
                    .put("offset", one.offset())
                    .put("end", one.end());
        }
        return object;
    }
}
