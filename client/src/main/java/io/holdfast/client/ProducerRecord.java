package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A record to send. The producer copies its arrays, so you can change them when {@code send} has returned. Each method {@code with...}
 * replaces an earlier value.
 *
 * @param partition null: the partition of the key, else of the subject, else of the message id, else any partition
 */
public record ProducerRecord(
        String topic,
        @Nullable Integer partition,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers,
        long timestampMs) {

    public static ProducerRecord of(String topic, byte @Nullable [] key, byte @Nullable [] value) {
        return new ProducerRecord(topic, null, key, value, List.of(), System.currentTimeMillis());
    }

    /** A record for a certain partition. */
    public static ProducerRecord of(String topic, int partition, byte @Nullable [] key, byte @Nullable [] value) {
        return new ProducerRecord(topic, partition, key, value, List.of(), System.currentTimeMillis());
    }

    /** Sets the time after the append during which queue groups deliver the record. */
    public ProducerRecord withTimeToLive(Duration ttl) {
        return with(HeaderNames.TTL_MS, Long.toString(Timeouts.limited(ttl).toMillis()));
    }

    /**
     * Sets the priority for queue groups that consider priorities.
     *
     * @param priority 0 to 9. Records with a higher priority are delivered first. The default is 4
     */
    public ProducerRecord withPriority(int priority) {
        if (priority < 0 || priority > 9) {
            throw new IllegalArgumentException("choose a priority from 0 to 9, not " + priority);
        }
        return with(HeaderNames.PRIORITY, Integer.toString(priority));
    }

    /**
     * Schedules the record: it is added to the log only at this time, which is at most a year ahead. Until then it can be listed and
     * cancelled, see {@link ScheduleAdmin}. If the time has passed, the record is added at once.
     */
    public ProducerRecord withDeliverAt(Instant time) {
        return with(HeaderNames.DELIVER_AT_MS, Long.toString(time.toEpochMilli()));
    }

    /** The same as {@link #withDeliverAt} with the time that is so long after this call. */
    public ProducerRecord withDelay(Duration delay) {
        return withDeliverAt(Instant.now().plus(Timeouts.limited(delay)));
    }

    /**
     * Sets the message id. A topic with a dedup window does not store a record if it stored one with the same id within the window; the
     * result is then the position of the earlier record. Without a key and a subject, the id determines the partition.
     */
    public ProducerRecord withMessageId(String id) {
        return with(HeaderNames.MESSAGE_ID, id);
    }

    /**
     * Sets what the record is about, such as {@code orders.eu.created}. A topic that lists subjects refuses the batch of a record with
     * another one. Without a key, the subject determines the partition.
     *
     * @throws IllegalArgumentException if the text is not a subject
     */
    public ProducerRecord withSubject(String subject) {
        return with(HeaderNames.SUBJECT, Subject.parse(subject));
    }

    /**
     * Sets the subject to which a receiver sends its reply.
     *
     * @throws IllegalArgumentException if the text is not a subject
     */
    public ProducerRecord withReplyTo(String subject) {
        return with(HeaderNames.REPLY_TO, Subject.parse(subject));
    }

    private ProducerRecord with(String header, Subject subject) {
        List<RecordHeader> changed = new ArrayList<>(headers);
        RecordSubjects.set(changed, header, subject);
        return new ProducerRecord(topic, partition, key, value, List.copyOf(changed), timestampMs);
    }

    /** A listed record already has a group, which this one replaces. */
    ProducerRecord preparedBy(String group) {
        if (header(HeaderNames.DELIVER_AT_MS) != null) {
            throw HoldfastException.notApplied(
                    ErrorReason.INVALID_REQUEST,
                    "remove the header " + HeaderNames.DELIVER_AT_MS + ": a prepared record has no delivery time");
        }
        ProducerRecord record = with(HeaderNames.PREPARED_BY, group);
        return header(HeaderNames.MESSAGE_ID) == null
                ? record.withMessageId(UUID.randomUUID().toString())
                : record;
    }

    /** Empty if the record has none. */
    String messageId() {
        RecordHeader header = header(HeaderNames.MESSAGE_ID);
        byte[] id = header == null ? null : header.value();
        return id == null ? "" : new String(id, UTF_8);
    }

    /** A node that knows no prepared records refuses them in a scheduled batch, because they have no delivery time. */
    boolean isScheduled() {
        return header(HeaderNames.DELIVER_AT_MS) != null || isPrepared();
    }

    boolean isPrepared() {
        return header(HeaderNames.PREPARED_BY) != null;
    }

    private @Nullable RecordHeader header(String name) {
        if (headers.isEmpty()) {
            return null; // most records have no headers
        }
        for (RecordHeader header : headers) {
            if (header.name().equals(name)) {
                return header;
            }
        }
        return null;
    }

    private ProducerRecord with(String header, String value) {
        return new ProducerRecord(topic, partition, key, this.value, replaced(headers, header, value), timestampMs);
    }

    static List<RecordHeader> replaced(List<RecordHeader> headers, String name, String value) {
        List<RecordHeader> changed = new ArrayList<>(headers);
        changed.removeIf(header -> header.name().equals(name));
        changed.add(new RecordHeader(name, value.getBytes(UTF_8)));
        return List.copyOf(changed);
    }

    LogRecord toLog() {
        return new LogRecord(timestampMs, key, value, headers);
    }
}
