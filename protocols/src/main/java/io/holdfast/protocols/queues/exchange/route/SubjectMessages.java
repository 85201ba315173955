package io.holdfast.protocols.queues.exchange.route;

import com.google.common.base.Utf8;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.TypedValues;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RoutingKeySubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Record;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How the record of a subject enters {@code amq.topic}. Pure functions. */
public final class SubjectMessages {
    private SubjectMessages() {}

    /** @param isFromLog whether the record was read from its home. The queues have their own copies of a delayed message there */
    public static boolean isRouted(Subject subject, LogRecord record, boolean isFromLog) {
        return !subject.isInbox()
                && !(isFromLog && has(record, HeaderNames.DELIVER_AT_MS) && has(record, MessageRecords.EXCHANGE));
    }

    private static boolean has(LogRecord record, String header) {
        return record.headers().stream().anyMatch(one -> one.name().equals(header));
    }

    /** A binding can name the subject with or without its codes. */
    public static List<String> keys(Subject subject) {
        String coded = subject.toString();
        String key = RoutingKeySubjects.key(subject);
        return key.equals(coded) ? List.of(key) : List.of(key, coded);
    }

    /**
     * A key that is too long for AMQP is cut, and a header has the whole subject.
     *
     * @param record without its subjects
     */
    public static BrokerMessage of(Subject subject, @Nullable Subject replyTo, Record record) {
        String whole = RoutingKeySubjects.key(subject);
        String key = whole;
        while (!isShort(key)) {
            key = key.substring(0, key.offsetByCodePoints(key.length(), -1));
        }
        BrokerMessage message = MessageRecords.toMessage(record, key).withAddress(ExchangeAccess.SUBJECTS, key);
        if (key.length() < whole.length()) {
            Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
            headers.put(HeaderNames.SUBJECT, TypedValues.of(subject.toString()));
            message = message.withHeaders(headers);
        }
        return replyTo == null || !isShort(replyTo.toString())
                ? message
                : message.withProperties(message.properties().with(MessageProperty.REPLY_TO, replyTo.toString()));
    }

    private static boolean isShort(String text) {
        return Utf8.encodedLength(text) <= RoutingKeys.KEY_BYTES_MAX;
    }
}
