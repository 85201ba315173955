package io.holdfast.node.log;

import io.holdfast.consensus.metadata.DeadLetterTargets;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import java.util.List;

/**
 * Keeps publishers from forging dead letters. Readers recognize a letter by its headers, so a topic that takes letters stores such headers of
 * publishers under other names. A refusal would also fail the messages of other users that share the batch. The records of other topics are
 * not decoded. Any thread.
 */
final class DeadLetterRules {
    /** As long as the prefix that it replaces, so that no record grows. */
    private static final String PUBLISHED_PREFIX = "producer-dlq-";

    private DeadLetterRules() {}

    /**
     * Returns the batches to store.
     *
     * @param batches with valid records
     */
    static List<RecordBatch> apply(MetadataImage image, long topicId, List<RecordBatch> batches) {
        TopicRow topic = image.topic(topicId);
        if (topic == null || !DeadLetterTargets.takesLetters(image, topic)) {
            return batches;
        }
        return batches.stream()
                .map(batch -> BatchRewrite.ifAny(batch, DeadLetterRules::isOfLetter, DeadLetterRules::renamed))
                .toList();
    }

    private static boolean isOfLetter(RecordHeader header) {
        return header.name().startsWith(HeaderNames.DEAD_LETTER_PREFIX);
    }

    private static LogRecord renamed(LogRecord record) {
        List<RecordHeader> headers = record.headers().stream()
                .map(header -> isOfLetter(header) ? renamed(header) : header)
                .toList();
        return new LogRecord(record.timestampMs(), record.key(), record.value(), headers);
    }

    private static RecordHeader renamed(RecordHeader header) {
        return new RecordHeader(
                PUBLISHED_PREFIX + header.name().substring(HeaderNames.DEAD_LETTER_PREFIX.length()), header.value());
    }
}
