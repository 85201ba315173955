package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.IgnoredArguments;
import io.holdfast.node.message.MessageSelector;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options in the headers of STOMP's SUBSCRIBE frame.
 *
 * @param id null if the client has given none, as version 1.0 allows
 */
record SubscribeHeaders(
        @Nullable String id,
        StompDestination destination,
        AckMode mode,
        ConsumerOptions options,
        MessageSelector ofBinding,
        boolean isBrowser) {
    /** ActiveMQ obeys them, and RabbitMQ does not. */
    private static final List<String> IGNORED = List.of("activemq.noLocal", "activemq.retroactive");

    private static final int ID_CHARACTERS_MAX = 1_024;

    enum AckMode {
        AUTO,
        /** An ACK or NACK also counts for all earlier messages of the subscription. */
        CUMULATIVE,
        INDIVIDUAL
    }

    /** @throws StompError if a header is invalid */
    static SubscribeHeaders of(StompFrame frame) {
        StompDestination destination = StompDestination.of(frame);
        for (String name : ConsumerOptions.OF_STREAMS) {
            if (isSet(frame, name)) {
                throw StompError.invalidHeader(name, ConsumerOptions.INSTEAD_OF_STREAMS);
            }
        }
        IGNORED.stream()
                .filter(name -> isSet(frame, name))
                .forEach(name -> IgnoredArguments.log(name, "a subscription to", destination.text()));
        String id = frame.text("id");
        if (id != null && id.startsWith(StompDestination.Kind.TEMP_QUEUE.prefix)) {
            throw StompError.of("Invalid id", "SUBSCRIBE 'id' may not start with /temp-queue/");
        }
        if (id != null && id.length() > ID_CHARACTERS_MAX) {
            throw StompError.invalidHeader("id", "it may have " + ID_CHARACTERS_MAX + " characters");
        }
        AckMode mode = mode(Objects.requireNonNullElse(frame.text("ack"), "auto"));
        int prefetch = number(frame, "prefetch-count", "activemq.prefetchSize", 0);
        List<Credit> credits =
                mode == AckMode.AUTO ? List.of() : List.of(new Credit(prefetch == 0 ? Credit.UNLIMITED : prefetch));
        int priority = number(frame, "x-priority", "activemq.priority", Integer.MIN_VALUE);
        String name = id == null ? destination.text() : id;
        MessageSelector selector = selector(frame);
        boolean isBound = !destination.exchange().isEmpty();
        return new SubscribeHeaders(
                id,
                destination,
                mode,
                new ConsumerOptions(
                        name,
                        false,
                        priority,
                        credits,
                        isBound ? MessageSelector.ALL : selector,
                        isSet(frame, "activemq.exclusive")),
                isBound ? selector : MessageSelector.ALL,
                !isBound && isSet(frame, "browser"));
    }

    private static MessageSelector selector(StompFrame frame) {
        try {
            return MessageSelector.converting(frame.text("selector"));
        } catch (Refusal invalid) {
            throw StompError.invalidHeader("selector", invalid.message());
        }
    }

    private static boolean isSet(StompFrame frame, String name) {
        String value = frame.text(name);
        return value != null && !value.isBlank() && !value.equalsIgnoreCase("false");
    }

    /** For the subscription that the header {@code reply-to} makes. */
    static SubscribeHeaders ofReplies(StompDestination destination) {
        String id = destination.text();
        return new SubscribeHeaders(
                id,
                destination,
                AckMode.AUTO,
                new ConsumerOptions(id, false, 0, List.of()),
                MessageSelector.ALL,
                false);
    }

    private static AckMode mode(String header) {
        return switch (header) {
            case "auto" -> AckMode.AUTO;
            case "client" -> AckMode.CUMULATIVE;
            case "client-individual" -> AckMode.INDIVIDUAL;
            default -> throw StompError.invalidHeader("ack", "write auto, client or client-individual");
        };
    }

    /** 0 if both headers are absent. */
    private static int number(StompFrame frame, String ofRabbitMq, String ofActiveMq, int min) {
        Long number = frame.number(frame.has(ofRabbitMq) ? ofRabbitMq : ofActiveMq, min, Integer.MAX_VALUE);
        return number == null ? 0 : number.intValue();
    }

    /** What identifies the subscription in its connection, in words for errors. */
    String key() {
        return key(id, destination.text());
    }

    static String key(@Nullable String id, @Nullable String destination) {
        return id == null ? "destination='" + destination + "'" : "id='" + id + "'";
    }
}
