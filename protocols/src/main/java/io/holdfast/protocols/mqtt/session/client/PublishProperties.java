package io.holdfast.protocols.mqtt.session.client;

import com.google.common.base.Utf8;
import com.google.common.primitives.Ints;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an MQTT message, which are the headers of its record. See docs/formats/messages.md. The response topic is not among them:
 * it is the reply subject.
 *
 * @param payloadFormat from 0 to 255; 1 says that the payload is UTF-8
 * @param expirySeconds how long the message may still wait for a subscriber; 0 for no limit
 * @param user in the order written; names can repeat
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PublishProperties(
        @Nullable Integer payloadFormat,
        long expirySeconds,
        @Nullable String contentType,
        byte @Nullable [] correlation,
        List<UserProperty> user) {
    public static final PublishProperties NONE = new PublishProperties(null, 0, null, null, List.of());

    private static final String PAYLOAD_FORMAT = "holdfast-payload-format";
    private static final String CONTENT_TYPE = "content-type";
    /** Shared with AMQP and STOMP, so that a request of one protocol finds its reply from another. */
    private static final String CORRELATION = "amqp-correlation-id";

    private static final String RESERVED = HeaderNames.RESERVED_PREFIX;
    /** Precedes the name of a user property that would otherwise have an effect, look like a property, or be left out. */
    private static final String ESCAPE = HeaderNames.ESCAPE_PREFIX;

    private static final int FIELD_BYTES_MAX = 65_535;
    private static final int OCTET_MAX = 255;
    private static final byte[] EMPTY = {};

    public record UserProperty(String name, String value) {}

    /** The record of a message with these properties. Its expiry counts from {@code nowMs}. */
    public LogRecord toRecord(byte[] payload, long nowMs) {
        List<RecordHeader> headers = new ArrayList<>();
        for (UserProperty property : user) {
            headers.add(header(isEscaped(property) ? ESCAPE + property.name : property.name, property.value));
        }
        if (contentType != null) {
            headers.add(header(CONTENT_TYPE, contentType));
        }
        if (correlation != null) {
            headers.add(new RecordHeader(CORRELATION, correlation));
        }
        if (payloadFormat != null) {
            headers.add(header(PAYLOAD_FORMAT, payloadFormat.toString()));
        }
        if (expirySeconds > 0) {
            headers.add(header(HeaderNames.TTL_MS, Long.toString(expirySeconds * 1_000)));
        }
        return new LogRecord(nowMs, null, payload, headers.isEmpty() ? List.of() : headers);
    }

    private static boolean isEscaped(UserProperty property) {
        String name = property.name;
        return name.isEmpty()
                || name.startsWith(RESERVED)
                || name.startsWith("amqp-")
                || name.equals(CONTENT_TYPE)
                || !isPrintable(name)
                || !isPrintable(property.value);
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads a record of any protocol, and never fails. The expiry is what is left at {@code nowMs}, rounded up to at least 1 s. */
    public static PublishProperties of(LogRecord record, long nowMs) {
        if (record.headers().isEmpty()) {
            return NONE;
        }
        Integer payloadFormat = null;
        String contentType = null;
        byte[] correlation = null;
        List<UserProperty> user = new ArrayList<>(0);
        for (RecordHeader header : record.headers()) {
            byte[] value = header.value() == null ? EMPTY : header.value();
            switch (header.name()) {
                case PAYLOAD_FORMAT -> payloadFormat = octet(value);
                case CONTENT_TYPE -> contentType = printable(text(value));
                case CORRELATION -> correlation = value.length <= FIELD_BYTES_MAX ? value : null;
                default -> addUserProperty(user, header.name(), value);
            }
        }
        long expiresMs = PublishHeaders.expiresMs(record);
        long secondsLeft = expiresMs == PublishHeaders.NEVER
                ? 0
                : Math.max(1, Math.min(SessionRequest.NEVER, (expiresMs - nowMs + 999) / 1_000));
        return new PublishProperties(payloadFormat, secondsLeft, contentType, correlation, user);
    }

    /** Some clients end their connection when a text has control characters, so such headers of other protocols are left out. */
    private static void addUserProperty(List<UserProperty> user, String header, byte[] bytes) {
        boolean isEscaped = header.startsWith(ESCAPE);
        if (!isEscaped && header.startsWith(RESERVED)) {
            return;
        }
        String name = text(header.substring(isEscaped ? ESCAPE.length() : 0).getBytes(StandardCharsets.UTF_8));
        String value = text(bytes);
        if (name != null && value != null && (isEscaped || (isPrintable(name) && isPrintable(value)))) {
            user.add(new UserProperty(name, value));
        }
    }

    private static @Nullable Integer octet(byte[] value) {
        Integer number = Ints.tryParse(new String(value, StandardCharsets.ISO_8859_1));
        return number != null && number >= 0 && number <= OCTET_MAX ? number : null;
    }

    /** Null if no packet could hold the bytes as a text. */
    private static @Nullable String text(byte[] bytes) {
        if (bytes.length > FIELD_BYTES_MAX || !Utf8.isWellFormed(bytes)) {
            return null;
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf(0) < 0 ? text : null;
    }

    private static @Nullable String printable(@Nullable String text) {
        return text != null && isPrintable(text) ? text : null;
    }

    private static boolean isPrintable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }
}
