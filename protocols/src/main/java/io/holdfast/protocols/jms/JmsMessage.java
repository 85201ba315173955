package io.holdfast.protocols.jms;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.common.base.Strings;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.JmsFields;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.TypedValues;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.WallClock;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads any message as one of JMS. See docs/formats/messages.md. No method fails, whatever another protocol has written. */
public record JmsMessage(BrokerMessage stored) {
    /** For all of a message but its body. */
    public static final int HEAD_BYTES_MAX = 256 << 10;

    public static final String GROUP_SEQUENCE = HeaderNames.GROUP_SEQUENCE;
    public static final int PRIORITY_DEFAULT = 4;

    /** Only a message that was sent with AMQP 1.0 has this header. */
    public static final String AMQP_SECTIONS = JmsFields.PREFIX + "amqp-sections";

    static final String SENDER = JmsFields.PREFIX + "sender";
    /** The history of a dead letter, as RabbitMQ writes it. */
    private static final Pattern DEATH = Pattern.compile("x-death|x-(first|last)-death-.*");

    private static final String ESCAPE = HeaderNames.JMS_ESCAPE_PREFIX;
    private static final int SHORT_BYTES_MAX = 255;

    private static String escaped(MessageProperty property) {
        return ESCAPE + "amqp-" + property.label();
    }

    public @Nullable String text(MessageProperty property) {
        String text = stored.properties().text(property);
        return text == null ? header(escaped(property)) : text;
    }

    public @Nullable String header(String name) {
        TypedValue value = stored.headers().get(name);
        return value == null ? null : TypedValues.describe(value);
    }

    public long number(String header) {
        return numberOr(header(header), 0);
    }

    private static long numberOr(@Nullable String text, long otherwise) {
        return Objects.requireNonNullElse(text == null ? null : Longs.tryParse(text), otherwise);
    }

    public boolean isPersistent() {
        return JmsFields.isPersistent(stored);
    }

    public int priority() {
        return (int) numberOr(stored.properties().text(MessageProperty.PRIORITY), PRIORITY_DEFAULT);
    }

    public long timestampMs() {
        return numberOr(
                header(HeaderNames.JMS_TIMESTAMP),
                1000 * numberOr(stored.properties().text(MessageProperty.TIMESTAMP), 0));
    }

    /** 0 for never, as for a dead letter. */
    public long expirationMs() {
        return JmsFields.expirationMs(stored);
    }

    public @Nullable JmsDestination replyTo() {
        String address = text(MessageProperty.REPLY_TO);
        return address == null ? null : JmsDestination.ofAddress(address);
    }

    public boolean isDeadLetter() {
        return stored.headers().containsKey(JmsFields.ORIGIN);
    }

    /** Null unless it has come to this source as a dead letter, or from a virtual topic. */
    public @Nullable JmsDestination originalDestination(JmsDestination source) {
        String address = header(JmsFields.ORIGIN);
        if (address != null) {
            return JmsDestination.ofAddress(address);
        }
        return source.virtualTopic() == null || stored.exchange().isEmpty()
                ? null
                : JmsDestination.Kind.TOPIC.named(stored.routingKey());
    }

    /** Those of the application, without the message group. */
    public Map<String, TypedValue> properties() {
        Map<String, TypedValue> properties = new LinkedHashMap<>();
        stored.headers().forEach((name, value) -> {
            if (name.startsWith(ESCAPE) && !name.startsWith(ESCAPE + "amqp-")) {
                properties.put(name.substring(ESCAPE.length()), value);
            } else if (!name.startsWith(JmsFields.PREFIX)
                    && !name.equals(HeaderNames.MESSAGE_GROUP)
                    && !name.equals(GROUP_SEQUENCE)
                    && !(isDeadLetter() && DEATH.matcher(name).matches())) {
                properties.put(name, value);
            }
        });
        return properties;
    }

    public JmsBody bodyKind() {
        boolean isText = Strings.nullToEmpty(stored.properties().text(MessageProperty.CONTENT_TYPE))
                .startsWith("text/");
        JmsBody kind = Enums.getIfPresent(JmsBody.class, Ascii.toUpperCase(Strings.nullToEmpty(header(JmsFields.BODY))))
                .or(isText ? JmsBody.TEXT : JmsBody.BYTES);
        boolean fits = switch (kind) {
            case TEXT, TEXT_DATA -> stored.body().isValidUtf8();
            case NONE, NULL_TEXT -> stored.body().isEmpty();
            default -> true;
        };
        return fits ? kind : JmsBody.BYTES;
    }

    /** Collects a message that a client sends. Methods throw a {@link Refusal}. One thread. */
    public static final class Builder {
        private static final int VALUE_BYTES = 150;

        private final MessageProperties.Builder properties = new MessageProperties.Builder();
        private final Map<String, TypedValue> headers = new LinkedHashMap<>();
        private final ByteString body;
        private long expirationMs;
        private long delayMs;

        public Builder(JmsBody kind, ByteString body, boolean isPersistent, int priority) {
            this.body = body;
            header(JmsFields.BODY, TypedValues.of(Ascii.toLowerCase(kind.name())));
            set(MessageProperty.CONTENT_TYPE, kind == JmsBody.TEXT ? "text/plain" : null);
            set(MessageProperty.DELIVERY_MODE, isPersistent ? "2" : "1");
            set(MessageProperty.PRIORITY, Integer.toString(priority));
        }

        public Builder set(MessageProperty property, @Nullable String value) {
            ByteString bytes = value == null ? null : ByteString.copyFromUtf8(value);
            if (bytes != null && bytes.size() > SHORT_BYTES_MAX) {
                header(escaped(property), TypedValues.of(bytes));
            } else if (bytes != null) {
                properties.set(property, bytes);
            }
            return this;
        }

        public void header(String name, TypedValue value) {
            headers.put(name, value);
        }

        /** Each is 0 if the message has none. */
        public Builder times(long timestampMs, long expiresAtMs, long deliverAtMs) {
            if (timestampMs != 0) {
                header(HeaderNames.JMS_TIMESTAMP, TypedValues.of(timestampMs));
            }
            expirationMs = expiresAtMs;
            // A sender whose clock is ahead has asked for no delay if both times are the same.
            delayMs = deliverAtMs <= Math.max(0, timestampMs) ? delayMs : deliverAtMs - WallClock.millis();
            return this;
        }

        public Builder group(@Nullable String id, int sequence) {
            if (id != null) {
                header(HeaderNames.MESSAGE_GROUP, TypedValues.of(id));
            }
            if (sequence != 0) {
                header(GROUP_SEQUENCE, JmsValues.typed(sequence));
            }
            return this;
        }

        /** A property of the application. */
        public void property(String name, TypedValue value) {
            if (name.getBytes(UTF_8).length > SHORT_BYTES_MAX) {
                throw Refusal.invalid("shorten the name of a property to " + SHORT_BYTES_MAX + " bytes");
            }
            if (JmsFields.asksForSchedule(name, value)) {
                throw Refusal.invalid("use only " + JmsFields.DELAY + ": " + name + " is not supported");
            }
            switch (name) {
                case JmsFields.DELAY -> delayMs = numberOr(TypedValues.describe(value), 0);
                case "AMQ_SCHEDULED_CRON", "AMQ_SCHEDULED_REPEAT" -> {}
                // An exchange would take these for routing keys.
                case "CC", "BCC" -> header(ESCAPE + name, value);
                default -> header(name.startsWith(JmsFields.PREFIX) ? ESCAPE + name : name, value);
            }
        }

        public int bodyBytes() {
            return body.size();
        }

        long heapBytes() {
            long bytes = 4L * VALUE_BYTES + body.size();
            for (TypedValue value : headers.values()) {
                bytes += VALUE_BYTES + (value.hasList() || value.hasTable() ? 16L : 1L) * value.getSerializedSize();
            }
            return bytes;
        }

        BrokerMessage build(JmsDestination to, String clientId) {
            if (to.isTopic() && to.kind() != JmsDestination.Kind.EXCHANGE) {
                header(SENDER, TypedValues.of(clientId));
            }
            if (delayMs > 0) {
                header(BrokerMessage.DELAY, TypedValues.of(delayMs));
            }
            if (expirationMs > 0) {
                header(HeaderNames.JMS_EXPIRATION, TypedValues.of(expirationMs));
                set(
                        MessageProperty.EXPIRATION,
                        Long.toString(Longs.constrainToRange(
                                expirationMs - WallClock.millis() - Math.max(0, delayMs),
                                0,
                                QueueSettings.MILLIS_MAX)));
            }
            return new BrokerMessage(to.exchange(), to.key(), properties.build(), headers, body);
        }
    }
}
