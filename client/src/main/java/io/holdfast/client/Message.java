package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message to publish to a subject. The client copies its arrays, so you can change them when {@code publish} has returned.
 *
 * @param subject tokens with dots between them, such as {@code orders.eu.created}
 * @param key chooses the partition in the home of the subject; null: the subject chooses it
 * @param replyTo the subject to which a receiver sends its reply; null for none
 * @param timestampMs when the event happened, in milliseconds since 1970
 */
public record Message(
        String subject,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers,
        @Nullable String replyTo,
        long timestampMs) {

    /** @throws IllegalArgumentException if a subject is invalid */
    public Message( // not compact, which would lose the annotations of the arrays
            String subject,
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<RecordHeader> headers,
            @Nullable String replyTo,
            long timestampMs) {
        Subject.parse(subject);
        if (replyTo != null) {
            Subject.parse(replyTo);
        }
        this.subject = subject;
        this.key = key;
        this.value = value;
        this.headers = List.copyOf(headers);
        this.replyTo = replyTo;
        this.timestampMs = timestampMs;
    }

    public static Message of(String subject, byte @Nullable [] value) {
        return new Message(subject, null, value, List.of(), null, System.currentTimeMillis());
    }

    /** A message whose value is a text in UTF-8. */
    public static Message of(String subject, String text) {
        return of(subject, text.getBytes(UTF_8));
    }

    public Message withKey(byte @Nullable [] key) {
        return new Message(subject, key, value, headers, replyTo, timestampMs);
    }

    /** Adds a header whose value is a text in UTF-8. */
    public Message withHeader(String name, String text) {
        List<RecordHeader> more = new ArrayList<>(headers);
        more.add(new RecordHeader(name, text.getBytes(UTF_8)));
        return new Message(subject, key, value, more, replyTo, timestampMs);
    }

    public Message withReplyTo(@Nullable String replyTo) {
        return new Message(subject, key, value, headers, replyTo, timestampMs);
    }

    /** Sets the message id. A home with a dedup window stores only the first message with this id, so it is safe to publish it again. */
    public Message withMessageId(String id) {
        return with(HeaderNames.MESSAGE_ID, id);
    }

    /** Schedules the message for the time that is so long after this call, like {@link ProducerRecord#withDelay}. It needs a home. */
    public Message withDelay(Duration delay) {
        long dueMs = System.currentTimeMillis() + Timeouts.limited(delay).toMillis();
        return with(HeaderNames.DELIVER_AT_MS, Long.toString(dueMs));
    }

    private Message with(String header, String text) {
        return new Message(subject, key, value, ProducerRecord.replaced(headers, header, text), replyTo, timestampMs);
    }
}
