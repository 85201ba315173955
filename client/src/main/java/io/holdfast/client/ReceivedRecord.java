package io.holdfast.client;

import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record that was read.
 *
 * @param topicId distinguishes the topic from earlier and later ones with the same name; 0 if the record was leased from a queue group
 * @param timestampMs time of the producer, in milliseconds since 1970
 * @param appendTimeMs time of the leader when it stored the record, in milliseconds since 1970
 */
public record ReceivedRecord(
        String topic,
        long topicId,
        int partition,
        long offset,
        long timestampMs,
        long appendTimeMs,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers) {

    /** What the record is about, such as {@code orders.eu.created}. Without a valid subject in its headers, the name of its topic. */
    public String subject() {
        return Objects.toString(RecordSubjects.subject(headers), topic);
    }

    /** The subject to which a receiver sends its reply; null if the record names none. */
    public @Nullable String replyTo() {
        Subject replyTo = RecordSubjects.replyTo(headers);
        return replyTo == null ? null : replyTo.toString();
    }
}
