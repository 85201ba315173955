package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.Headers;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import org.jspecify.annotations.Nullable;

/** A record that MQTT sessions get from the log. Sessions share it. */
record LoggedMessage(LiveMessage message, long topicId, int partition, long offset, long appendMs) {
    /** About what the objects of a message occupy, besides its content. */
    private static final int OVERHEAD_BYTES = 400;

    private static final int HEADER_BYTES = 100;

    static LoggedMessage of(TopicRow topic, Subject subject, StoredRecord stored) {
        return new LoggedMessage(
                message(topic.getName(), subject, stored.getRecord())
                        .at(new RecordLocation(topic.getTopicId(), stored.getPartition(), stored.getOffset())),
                topic.getTopicId(),
                stored.getPartition(),
                stored.getOffset(),
                Headers.millis(stored.getAppendTime()));
    }

    /** Null if the record has no subject, and the name of its topic is none. */
    static @Nullable Subject subject(String topic, Record record) {
        return record.getSubject().isEmpty() ? RecordSubjects.ofTopic(topic) : Subject.parse(record.getSubject());
    }

    static LiveMessage message(String topic, Subject subject, Record record) {
        LogRecord stored = RecordConversion.ofStored(record);
        return new LiveMessage(
                subject,
                RecordSubjects.replyTo(stored.headers()),
                RecordSubjects.without(stored),
                topic,
                LiveMessage.Origin.LOG);
    }

    /** The QoS of a stored message. A record of another protocol has the QoS of its subscription. */
    static Qos qos(LogRecord record) {
        Qos published = PublishHeaders.qos(record);
        return published == null ? Qos.EXACTLY_ONCE : published;
    }

    /** Whether sessions get it only live, although it is stored. */
    boolean isOnlyLive() {
        return qos(message.record()) == Qos.AT_MOST_ONCE;
    }

    RecordLocation place() {
        return new RecordLocation(topicId, partition, offset);
    }

    long bytes() {
        return heapBytes(message);
    }

    static long heapBytes(LiveMessage message) {
        return OVERHEAD_BYTES
                + message.record().sizeInBytes()
                + (long) HEADER_BYTES * message.record().headers().size();
    }
}
