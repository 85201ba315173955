package io.holdfast.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.Principal;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consumers of AMQP and STOMP trust the property user-id, which is a header for the publishers of other protocols. If that header names
 * another user than the sender, it gets another name. A refusal would stop programs that pass records on with all headers. Any thread.
 */
public final class UserIdRules {
    private static final String CHECKED = "amqp-user-id";

    /** As long as the name that it replaces, so that no record grows. */
    private static final String UNCHECKED = "sent-user-id";

    private UserIdRules() {}

    /** Returns the same record if it has no such header. */
    public static LogRecord apply(LogRecord record, Supplier<Principal> sender) {
        if (!hasUserId(record)) {
            return record;
        }
        Principal principal = sender.get();
        return renamed(record, header -> isFalse(header, principal));
    }

    private static LogRecord renamed(LogRecord record, Predicate<RecordHeader> which) {
        List<RecordHeader> headers = record.headers().stream()
                .map(header -> which.test(header) ? new RecordHeader(UNCHECKED, header.value()) : header)
                .toList();
        return new LogRecord(record.timestampMs(), record.key(), record.value(), headers);
    }

    public static Record apply(Record record, Principal sender) {
        Record.Builder changed = null;
        for (int i = 0; i < record.getHeadersCount(); i++) {
            Header header = record.getHeaders(i);
            if (header.getName().equals(CHECKED)
                    && namesAnother(header.getValue().toByteArray(), sender)) {
                changed = changed == null ? record.toBuilder() : changed;
                changed.getHeadersBuilder(i).setName(UNCHECKED);
            }
        }
        return changed == null ? record : changed.build();
    }

    /** Only the batches that users write to declared queues are decoded. */
    static List<RecordBatch> apply(MetadataImage image, long topicId, Principal sender, List<RecordBatch> batches) {
        TopicRow topic = sender.kind() == Principal.Kind.USER ? image.topic(topicId) : null;
        if (topic == null || !image.namespaces().isQueue(topic.getName())) {
            return batches;
        }
        return batches.stream()
                .map(batch -> BatchRewrite.ifAny(
                        batch, header -> isFalse(header, sender), record -> apply(record, () -> sender)))
                .toList();
    }

    /** For a record that a secured cluster moves from this topic to a queue. Only the topics of queues have checked the header. */
    public static LogRecord movedFrom(MetadataImage image, String topic, LogRecord record) {
        return hasUserId(record) && !image.namespaces().isQueue(topic)
                ? renamed(record, header -> header.name().equals(CHECKED))
                : record;
    }

    private static boolean hasUserId(LogRecord record) {
        for (RecordHeader header : record.headers()) {
            if (header.name().equals(CHECKED)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFalse(RecordHeader header, Principal sender) {
        return header.name().equals(CHECKED) && namesAnother(header.value(), sender);
    }

    private static boolean namesAnother(byte @Nullable [] user, Principal sender) {
        return sender.kind() == Principal.Kind.USER
                && !Arrays.equals(user, sender.name().getBytes(UTF_8));
    }
}
