package io.holdfast.node.subject.live;

import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way to live subscribers. All of them share it, so nobody may change its arrays.
 *
 * @param record its headers do not repeat the subject and {@code replyTo}
 * @param home the topic that stores it; null if there is none, or the router has not looked yet
 * @param place in its home; null unless it was stored before it was delivered
 */
public record LiveMessage(
        Subject subject,
        @Nullable Subject replyTo,
        LogRecord record,
        @Nullable String home,
        Origin origin,
        @Nullable RecordLocation place) {

    /** How a message has reached the router. The order is part of the format between nodes. */
    public enum Origin {
        /** A client has published it to its subject. */
        PUBLISHER,
        /** It was written to a topic that lists its subject. */
        LOG,
        /** It was written to a topic, and its subject is the topic's name. Wildcards do not match it. */
        LOG_BY_NAME
    }

    /** A message that a client publishes. */
    public LiveMessage(Subject subject, @Nullable Subject replyTo, LogRecord record) {
        this(subject, replyTo, record, null, Origin.PUBLISHER);
    }

    public LiveMessage(
            Subject subject, @Nullable Subject replyTo, LogRecord record, @Nullable String home, Origin origin) {
        this(subject, replyTo, record, home, origin, null);
    }

    public LiveMessage at(RecordLocation stored) {
        return new LiveMessage(subject, replyTo, record, home, origin, stored);
    }
}
