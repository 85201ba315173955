package io.holdfast.node.message;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.TypedValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Stores a message as a record that clients of all protocols can read, and reads any record as a message. See docs/formats/messages.md. */
public final class MessageRecords {
    private static final String RESERVED = HeaderNames.RESERVED_PREFIX;
    public static final String EXCHANGE = "holdfast-exchange";
    private static final String ROUTING_KEY = "holdfast-routing-key";
    private static final String TYPES = "holdfast-header-types";
    /** Precedes the name of a header that would otherwise have an effect, or look like a property. */
    private static final String ESCAPE = HeaderNames.ESCAPE_PREFIX;
    /** The header of a message that has the key of its record. */
    private static final String KEY = "holdfast-key";

    private static final int SHORT_BYTES_MAX = 255;
    private static final int OCTET_MAX = 255;
    private static final MessageProperty[] PROPERTIES = MessageProperty.values();
    private static final String[] NAMES = Arrays.stream(PROPERTIES)
            .map(property -> property.label().startsWith("content-") ? property.label() : "amqp-" + property.label())
            .toArray(String[]::new);
    private static final Map<String, MessageProperty> BY_NAME = Arrays.stream(PROPERTIES)
            .collect(Collectors.toUnmodifiableMap(property -> NAMES[property.ordinal()], property -> property));
    /** What the fields of a record are stored as. A message that has become a record shows none of them. */
    private static final Set<String> OF_FIELDS = Set.of(
            HeaderNames.TTL_MS,
            HeaderNames.DELIVER_AT_MS,
            HeaderNames.PREPARED_AT_MS,
            HeaderNames.PRIORITY,
            HeaderNames.MESSAGE_ID,
            HeaderNames.ID_VARIANT,
            HeaderNames.SUBJECT,
            HeaderNames.REPLY_TO);

    private MessageRecords() {}

    /** The property that a header of a record stands for. */
    static @Nullable MessageProperty property(String header) {
        return BY_NAME.get(header);
    }

    /**
     * The record has the expiration as its time to live. Its priority and its time of delivery depend on the queue, and are not set.
     *
     * @throws Refusal if the expiration is invalid, or the headers are nested too deep
     */
    public static LogRecord toRecord(BrokerMessage message, long timestampMs) {
        List<RecordHeader> headers = new ArrayList<>();
        Long ttl = expirationMs(message);
        if (!message.exchange().isEmpty()) {
            headers.add(header(EXCHANGE, message.exchange()));
        }
        headers.add(header(ROUTING_KEY, message.routingKey()));
        for (MessageProperty property : PROPERTIES) {
            ByteString value = message.properties().bytes(property);
            if (value != null) {
                headers.add(new RecordHeader(NAMES[property.ordinal()], value.toByteArray()));
            }
        }
        StringBuilder types = new StringBuilder();
        message.headers().forEach((name, value) -> {
            boolean isEscaped = name.startsWith(RESERVED) || BY_NAME.containsKey(name);
            byte[] text = TypedText.write(value, types).toByteArray();
            headers.add(new RecordHeader(isEscaped ? ESCAPE + name : name, text));
        });
        if (!types.isEmpty() && types.chars().anyMatch(letter -> letter != TypedText.TEXT)) {
            headers.add(header(TYPES, types.toString()));
        }
        if (ttl != null) {
            headers.add(header(HeaderNames.TTL_MS, ttl.toString()));
        }
        return new LogRecord(timestampMs, null, message.body().toByteArray(), headers);
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, value.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The time to live of the message itself, or null.
     *
     * @throws Refusal if it is no number, or too large
     */
    public static @Nullable Long expirationMs(BrokerMessage message) {
        String text = message.properties().text(MessageProperty.EXPIRATION);
        if (text == null) {
            return null;
        }
        if (!isExpiration(text)) {
            throw Refusal.invalid("invalid expiration '" + text + "': write a number of milliseconds, at most "
                    + QueueSettings.MILLIS_MAX);
        }
        return Long.parseLong(text);
    }

    /** @throws Refusal if a record could not keep one of the properties */
    public static void check(MessageProperties properties) {
        for (MessageProperty property : PROPERTIES) {
            ByteString value = properties.bytes(property);
            if (value != null && property != MessageProperty.EXPIRATION && !fits(property, value)) {
                throw Refusal.invalid("invalid " + property.label() + ": write "
                        + switch (property) {
                            case DELIVERY_MODE, PRIORITY -> "a number from 0 to " + OCTET_MAX;
                            case TIMESTAMP -> "the seconds since 1970";
                            default -> "at most " + SHORT_BYTES_MAX + " bytes";
                        });
            }
        }
    }

    private static boolean isExpiration(String text) {
        return isNumber(text, QueueSettings.MILLIS_MAX);
    }

    /**
     * Never fails. Of headers with the same name, the last one counts.
     *
     * @param queue the routing key of a record that has neither one nor a subject
     */
    public static BrokerMessage toMessage(Record record, String queue) {
        String exchange = "";
        String routingKey = null;
        MessageProperties.Builder properties = new MessageProperties.Builder();
        Map<String, TypedValue> headers = new LinkedHashMap<>();
        TypedText types = new TypedText(types(record));
        for (Header header : record.getHeadersList()) {
            String name = header.getName();
            ByteString value = header.getValue();
            MessageProperty property = BY_NAME.get(name);
            if (property != null && fits(property, value)) {
                properties.set(property, value);
            } else if (name.equals(EXCHANGE) && isName(value)) {
                exchange = value.toStringUtf8();
            } else if (name.equals(ROUTING_KEY) && isName(value)) {
                routingKey = value.toStringUtf8();
            } else if (name.startsWith(ESCAPE)) {
                headers.put(name.substring(ESCAPE.length()), types.read(value));
            } else if (property == null && !name.startsWith(RESERVED)) {
                headers.put(name, header.getNoValue() ? TypedValues.NULL : types.read(value));
            } else if (!name.equals(TYPES) && !OF_FIELDS.contains(name)) {
                headers.put(name, TypedValues.of(value));
            }
        }
        if (record.hasKey()) {
            headers.put(KEY, TypedValues.of(record.getKey()));
        }
        if (routingKey != null) {
            return new BrokerMessage(exchange, routingKey, properties.build(), headers, record.getValue());
        }
        boolean hasSubject = !record.getSubject().isEmpty() && isName(record.getSubjectBytes());
        return new BrokerMessage(
                exchange,
                hasSubject ? record.getSubject() : queue,
                withFields(properties.build(), record),
                headers,
                record.getValue());
    }

    private static String types(Record record) {
        for (int i = record.getHeadersCount() - 1; i >= 0; i--) {
            if (record.getHeaders(i).getName().equals(TYPES)) {
                return record.getHeaders(i).getValue().toStringUtf8();
            }
        }
        return "";
    }

    /** A record of another protocol shows its id and its priority as properties. */
    private static MessageProperties withFields(MessageProperties own, Record record) {
        MessageProperties properties = own;
        for (Header header : record.getHeadersList()) {
            MessageProperty property = switch (header.getName()) {
                case HeaderNames.MESSAGE_ID -> MessageProperty.MESSAGE_ID;
                case HeaderNames.PRIORITY -> MessageProperty.PRIORITY;
                default -> null;
            };
            ByteString value = header.getValue();
            if (property != null && own.bytes(property) == null && isName(value) && fits(property, value)) {
                properties = properties.with(property, value.toStringUtf8());
            }
        }
        return properties;
    }

    private static boolean isName(ByteString value) {
        return value.size() <= SHORT_BYTES_MAX && value.isValidUtf8();
    }

    private static boolean fits(MessageProperty property, ByteString value) {
        return value.size() <= SHORT_BYTES_MAX
                && switch (property) {
                    case DELIVERY_MODE, PRIORITY -> isNumber(value.toStringUtf8(), OCTET_MAX);
                    case EXPIRATION -> isExpiration(value.toStringUtf8());
                    case TIMESTAMP -> Longs.tryParse(value.toStringUtf8()) != null;
                    default -> true;
                };
    }

    private static boolean isNumber(String text, long max) {
        Long number = Longs.tryParse(text);
        return number != null && number >= 0 && number <= max;
    }
}
