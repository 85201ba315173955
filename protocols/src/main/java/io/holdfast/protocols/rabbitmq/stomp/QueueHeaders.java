package io.holdfast.protocols.rabbitmq.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.holdfast.node.message.TypedValues;
import io.holdfast.protocols.rabbitmq.stomp.StompDestination.Kind;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads from the headers of a STOMP frame which queue to declare. Each method throws a {@link StompError} for an invalid header. */
final class QueueHeaders {
    /** A queue for replies. It ends with its connection. */
    static final QueueDeclaration PRIVATE =
            QueueDeclaration.newBuilder().setExclusive(true).build();

    // Headers have no types, so these lists give the arguments theirs. The broker checks the values, and refuses those
    // of streams.
    private static final List<String> TEXTS =
            List.of("x-queue-type", "x-overflow", "x-dead-letter-exchange", "x-dead-letter-routing-key", "x-max-age");
    private static final List<String> NUMBERS = List.of(
            "x-message-ttl",
            "x-expires",
            "x-max-length",
            "x-max-length-bytes",
            "x-max-priority",
            "x-delivery-limit",
            "x-consumer-timeout",
            "x-stream-max-segment-size-bytes",
            "x-stream-filter-size-bytes");
    private static final String SINGLE_ACTIVE = "x-single-active-consumer";

    // Tags of Erlang's external term format.
    private static final byte[] PAIR = {(byte) 131, 104, 2};
    private static final int EMPTY_STRING = 106;
    private static final int STRING = 107;

    private QueueHeaders() {}

    /** For {@code /queue/}. */
    static QueueDeclaration ofQueue(StompFrame frame, StompDestination destination) {
        boolean isDurable = frame.flag("durable", true);
        return withArguments(frame)
                .setName(destination.key())
                .setDurable(isDurable)
                .setExclusive(frame.flag("exclusive", !isDurable))
                .setAutoDelete(frame.flag("auto-delete", !isDurable))
                .build();
    }

    /** Whether a declaration has no settings of its own. */
    static boolean isPlain(QueueDeclaration declaration) {
        return declaration.getDurable()
                && !declaration.getExclusive()
                && !declaration.getAutoDelete()
                && declaration.getArgumentsCount() == 0;
    }

    /** For a subscription to {@code /topic/} or {@code /exchange/}. */
    static QueueDeclaration ofSubscription(StompFrame frame, StompDestination destination, @Nullable String clientId) {
        QueueDeclaration.Builder queue = withArguments(frame);
        String ofActiveMq = activeMqName(frame, clientId);
        if (ofActiveMq != null) {
            return queue.setName(ofActiveMq).setDurable(true).build();
        }
        boolean isDurable = isDurable(frame);
        String id = frame.text("id");
        String name = frame.text("x-queue-name");
        if (isDurable && id == null) {
            throw StompError.of("Missing Header", "Header 'id' is required for durable subscriptions");
        }
        if (isDurable && name == null) {
            name = durableName(destination.key(), Objects.requireNonNull(id));
        }
        boolean isShared = isDurable || (name != null && destination.kind() == Kind.TOPIC);
        return queue.setName(name == null ? "" : name)
                .setDurable(isDurable)
                .setExclusive(frame.flag("exclusive", !isShared))
                .setAutoDelete(frame.flag("auto-delete", true))
                .build();
    }

    static boolean isDurable(StompFrame frame) {
        return frame.flag("durable", false) || frame.flag("persistent", false);
    }

    /** The queue of a durable subscription in ActiveMQ's style; null if the frame names none. */
    static @Nullable String activeMqName(StompFrame frame, @Nullable String clientId) {
        String name = frame.text("activemq.subscriptionName");
        if (name == null) {
            return null;
        }
        if (clientId == null) {
            throw StompError.of("Missing Header", "A durable subscription needs the header 'client-id' in CONNECT");
        }
        return "stomp-subscription:" + clientId + ":" + name;
    }

    /** The name that RabbitMQ gives, so that a subscriber finds the queue that was taken over from its definitions. */
    @SuppressWarnings("deprecation") // MD5 only shortens the name
    static String durableName(String key, String id) {
        ByteArrayDataOutput term = ByteStreams.newDataOutput();
        term.write(PAIR);
        for (String part : List.of(key, id)) {
            byte[] bytes = part.getBytes(UTF_8);
            term.write(bytes.length == 0 ? EMPTY_STRING : STRING);
            if (bytes.length > 0) {
                term.writeShort(bytes.length);
                term.write(bytes);
            }
        }
        byte[] digest = Hashing.md5().hashBytes(term.toByteArray()).asBytes();
        return "stomp-subscription-" + Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
    }

    private static QueueDeclaration.Builder withArguments(StompFrame frame) {
        QueueDeclaration.Builder queue = QueueDeclaration.newBuilder();
        for (String name : frame.headers().keySet()) {
            TypedValue value = argument(frame, name);
            if (value != null) {
                queue.putArguments(name, value);
            }
        }
        return queue;
    }

    private static @Nullable TypedValue argument(StompFrame frame, String name) {
        if (TEXTS.contains(name)) {
            return TypedValues.of(Objects.requireNonNull(frame.text(name)).strip());
        }
        if (NUMBERS.contains(name)) {
            long number = Objects.requireNonNull(frame.number(name, Long.MIN_VALUE, Long.MAX_VALUE));
            return TypedValues.of(number);
        }
        return name.equals(SINGLE_ACTIVE) ? TypedValues.of(frame.flag(name, false)) : null;
    }
}
