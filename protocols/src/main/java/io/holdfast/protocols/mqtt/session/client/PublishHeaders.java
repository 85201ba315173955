package io.holdfast.protocols.mqtt.session.client;

import com.google.common.primitives.Longs;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The headers that say how an MQTT session's client has published a record. Any record can be read. See docs/formats/messages.md. */
public final class PublishHeaders {
    /** The time at which a message without an expiry expires. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final String QOS = "holdfast-qos";
    private static final String RETAIN = "holdfast-retain";
    private static final String CLIENT_ID = "holdfast-client-id";
    private static final long MILLIS_MAX = 1L << 60;

    private static final RecordHeader RETAINED = header(RETAIN, "1");
    private static final List<RecordHeader> LEVELS = List.of(header(QOS, "0"), header(QOS, "1"), header(QOS, "2"));

    private PublishHeaders() {}

    /** The record as a topic stores it: with its marks and its subjects. */
    public static LogRecord toStored(Publication publication, String clientId) {
        LiveMessage message = mark(publication, clientId);
        return RecordSubjects.with(message.record(), message.subject(), message.replyTo());
    }

    public static LiveMessage mark(Publication publication, String clientId) {
        LiveMessage message = publication.message();
        LogRecord record = message.record();
        List<RecordHeader> headers = new ArrayList<>(record.headers().size() + 3);
        headers.addAll(record.headers());
        headers.add(LEVELS.get(publication.qos().level()));
        headers.add(header(CLIENT_ID, clientId));
        if (publication.retain()) {
            headers.add(RETAINED);
        }
        return new LiveMessage(
                message.subject(),
                message.replyTo(),
                new LogRecord(record.timestampMs(), record.key(), record.value(), headers));
    }

    /** Whether a message that is only delivered live loses something without its marks. */
    public static boolean areNeededLive(Publication publication) {
        return publication.retain() || value(publication.message().record(), HeaderNames.TTL_MS) != null;
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Null for a record of another protocol, and for most messages that no topic stores. */
    public static @Nullable Qos qos(LogRecord record) {
        byte[] value = value(record, QOS);
        return value != null && value.length == 1 && value[0] >= '0' && value[0] <= '2' ? Qos.of(value[0] - '0') : null;
    }

    public static boolean isRetained(LogRecord record) {
        return value(record, RETAIN) != null;
    }

    /** Null if {@link #qos} is. */
    public static @Nullable String clientId(LogRecord record) {
        byte[] value = value(record, CLIENT_ID);
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    public static boolean isExpired(LogRecord record, long nowMs) {
        return expiresMs(record) <= nowMs;
    }

    /**
     * The time of the record plus its time to live, or {@link #NEVER}. Records of other protocols do not expire, because their time is
     * that of an event, which can be long ago.
     */
    public static long expiresMs(LogRecord record) {
        byte[] value = value(record, HeaderNames.TTL_MS);
        if (value == null || qos(record) == null) {
            return NEVER;
        }
        Long ttl = Longs.tryParse(new String(value, StandardCharsets.ISO_8859_1));
        long time = record.timestampMs();
        return ttl == null || ttl < 0 || ttl > MILLIS_MAX || time < 0 || time > MILLIS_MAX ? NEVER : time + ttl;
    }

    private static byte @Nullable [] value(LogRecord record, String name) {
        List<RecordHeader> headers = record.headers();
        for (int i = 0; i < headers.size(); i++) {
            if (headers.get(i).name().equals(name)) {
                return headers.get(i).value();
            }
        }
        return null;
    }
}
