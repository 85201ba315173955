package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.v1.Binding;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The parsed header {@code destination} of a STOMP frame.
 *
 * @param text as the client has written it
 * @param exchange empty for a queue
 * @param key the routing key, or the name of the queue
 */
record StompDestination(Kind kind, String text, String exchange, String key) {
    private static final String TOPICS = "amq.topic";
    private static final String INVALID = "Invalid destination";

    /** The broker limits the other names, but never sees this one. */
    private static final int TEMP_NAME_CHARACTERS_MAX = 255;

    enum Kind {
        EXCHANGE("/exchange/"),
        TOPIC("/topic/"),
        /** A queue that is declared at its first use. */
        QUEUE("/queue/"),
        EXISTING_QUEUE("/amq/queue/"),
        REPLY_QUEUE("/reply-queue/"),
        /** Its name means something only in one connection. */
        TEMP_QUEUE("/temp-queue/");

        private static final Kind[] ALL = values();

        final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    static StompDestination of(StompFrame frame) {
        return parse(frame.required("destination", "Missing destination"));
    }

    /** @throws StompError if the text is no destination */
    static StompDestination parse(String text) {
        if (text.isEmpty()) {
            throw StompError.of(INVALID, "Destination cannot be blank");
        }
        if (text.indexOf('/') < 0) {
            return new StompDestination(Kind.QUEUE, text, "", unescaped(text));
        }
        for (Kind kind : Kind.ALL) {
            if (text.startsWith(kind.prefix) || kind.prefix.equals(text + "/")) {
                return parse(kind, text);
            }
        }
        String known = Arrays.stream(Kind.ALL).map(kind -> kind.prefix).collect(Collectors.joining(", "));
        throw StompError.of(
                "Unknown destination",
                "'" + text + "' is not a valid destination.\nValid destination types are: " + known + ".");
    }

    private static StompDestination parse(Kind kind, String text) {
        String rest = text.substring(Math.min(text.length(), kind.prefix.length()));
        int slash = kind == Kind.EXCHANGE ? rest.indexOf('/') : -1;
        String name = unescaped(slash < 0 ? rest : rest.substring(0, slash));
        if (name.isEmpty()) {
            throw StompError.of(
                    INVALID, "'" + text + "' is not a valid destination: write a name after " + kind.prefix);
        }
        if (kind == Kind.TEMP_QUEUE && name.length() > TEMP_NAME_CHARACTERS_MAX) {
            throw StompError.of(
                    INVALID, "The name after " + kind.prefix + " may have " + TEMP_NAME_CHARACTERS_MAX + " characters");
        }
        return switch (kind) {
            case EXCHANGE ->
                new StompDestination(kind, text, name, slash < 0 ? "" : unescaped(rest.substring(slash + 1)));
            case TOPIC -> new StompDestination(kind, text, TOPICS, name);
            default -> new StompDestination(kind, text, "", name);
        };
    }

    private static String unescaped(String name) {
        return name.replace("%2F", "/");
    }

    private static String escaped(String name) {
        return name.replace("/", "%2F");
    }

    StompError invalidFor(String command, String advice) {
        return StompError.of(INVALID, "'" + text + "' is not a valid destination for '" + command + "': " + advice);
    }

    /** Whether it ends with ActiveMQ's wildcard for any further words. */
    boolean endsWithWildcard() {
        return key.equals(">") || key.endsWith(".>");
    }

    Binding binding(String queue) {
        return Binding.newBuilder()
                .setSource(exchange)
                .setKey(bindingKey())
                .setQueue(queue)
                .build();
    }

    /** The key that binds the queue of a subscription. */
    String bindingKey() {
        return kind == Kind.TOPIC && endsWithWildcard() ? key.substring(0, key.length() - 1) + "#" : key;
    }

    /**
     * The destination that a subscriber of this one sees in a message. If the message was sent right here, it is the subscriber's own text,
     * by which Spring finds its handler. Otherwise it says where the message was sent.
     */
    String shownFor(BrokerMessage message) {
        String from = message.exchange();
        String routingKey = message.routingKey();
        if (from.equals(exchange) && routingKey.equals(key)) {
            return text;
        }
        if (from.isEmpty() || from.equals(TOPICS)) {
            return (from.isEmpty() ? Kind.QUEUE : Kind.TOPIC).prefix + escaped(routingKey);
        }
        return Kind.EXCHANGE.prefix + escaped(from) + (routingKey.isEmpty() ? "" : "/" + escaped(routingKey));
    }

    /** The destination for the reply address of a message. Clients of AMQP write only the name of a queue there. */
    static String ofReplyAddress(String address) {
        for (Kind kind : Kind.ALL) {
            if (kind != Kind.TEMP_QUEUE && address.startsWith(kind.prefix)) {
                return address;
            }
        }
        return Kind.REPLY_QUEUE.prefix + address;
    }
}
