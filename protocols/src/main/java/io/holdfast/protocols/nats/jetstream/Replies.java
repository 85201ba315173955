package io.holdfast.protocols.nats.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import com.google.common.collect.Lists;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.protocols.nats.headers.NatsHeaders;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Header;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Builds the messages that JetStream sends. */
final class Replies {
    /** The stream's own headers. Clients get those of NATS, from which these were made. */
    private static final Set<String> HIDDEN = Set.of(
            HeaderNames.SUBJECT,
            HeaderNames.REPLY_TO,
            HeaderNames.EXPECTED_SUBJECT_OFFSET,
            HeaderNames.EXPECTED_LAST_OFFSET,
            HeaderNames.EXPECTED_LAST_ID,
            HeaderNames.ROLLUP);

    private Replies() {}

    static LiveMessage of(Subject to, String body) {
        return of(to, body.getBytes(UTF_8));
    }

    static LiveMessage of(Subject to, byte[] body) {
        return new LiveMessage(to, null, new LogRecord(WallClock.millis(), null, body, List.of()));
    }

    /** @param status three digits and a description */
    static LiveMessage status(Subject to, String status, RecordHeader... headers) {
        return new LiveMessage(
                to, null, new LogRecord(0, null, null, Lists.asList(header(NatsHeaders.STATUS, status), headers)));
    }

    static RecordHeader header(String name, Object value) {
        return new RecordHeader(name, value.toString().getBytes(UTF_8));
    }

    /** The caller may add to the list. */
    static List<RecordHeader> headers(StoredRecord stored) {
        List<RecordHeader> headers = new ArrayList<>(0);
        for (Header header : stored.getRecord().getHeadersList()) {
            if (!HIDDEN.contains(header.getName())) {
                headers.add(new RecordHeader(header.getName(), header.getValue().toByteArray()));
            }
        }
        return headers;
    }

    static String subject(StoredRecord stored, String topic) {
        return stored.getRecord().getSubject().isEmpty()
                ? topic
                : stored.getRecord().getSubject();
    }

    /** As clients count it for {@code max_bytes}. */
    static int size(LiveMessage message) {
        byte[] headers = NatsHeaders.write(message.record().headers(), HeaderSupport.UTF_8);
        byte[] value = message.record().value();
        return Utf8.encodedLength(message.subject().toString())
                + Utf8.encodedLength(Objects.toString(message.replyTo(), ""))
                + (headers == null ? 0 : headers.length)
                + (value == null ? 0 : value.length);
    }
}
