package io.holdfast.node.log;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import java.util.Map;

/** Applies the settings of a topic for the timestamps of new records: replaces them, or checks their bounds. Any thread. */
final class TimestampRules {
    /** Key of the refused timestamp in the metadata of a refusal. */
    static final String REFUSED = "timestamp_ms";

    /** Kafka's clients send this for a record without a timestamp. */
    private static final long NONE = -1;

    private TimestampRules() {}

    /**
     * Returns the batches to store.
     *
     * @param batches with valid records
     * @throws Refusal if a timestamp is out of bounds
     */
    static List<RecordBatch> apply(TopicConfig topic, List<RecordBatch> batches, long nowMs) {
        if (topic.getStampAppendTime()) {
            return batches.stream().map(batch -> stamped(batch, nowMs)).toList();
        }
        if (hasBounds(topic)) {
            Bounds bounds = Bounds.of(topic, nowMs);
            batches.forEach(batch -> batch.forEachStored(0, (delta, record) -> bounds.check(record)));
        }
        return batches;
    }

    private static RecordBatch stamped(RecordBatch batch, long nowMs) {
        return BatchRewrite.of(batch, record -> new LogRecord(nowMs, record.key(), record.value(), record.headers()));
    }

    /** @throws Refusal if the topic would keep the record's timestamp, and it is out of bounds */
    static void check(TopicConfig topic, LogRecord record, long nowMs) {
        if (hasBounds(topic) && !topic.getStampAppendTime()) {
            Bounds.of(topic, nowMs).check(record);
        }
    }

    private static boolean hasBounds(TopicConfig topic) {
        return topic.hasTimestampBeforeMax() || topic.hasTimestampAfterMax();
    }

    private record Bounds(long earliestMs, long nowMs, long latestMs) {
        static Bounds of(TopicConfig topic, long nowMs) {
            return new Bounds(
                    topic.hasTimestampBeforeMax()
                            ? nowMs - Durations.toMillis(topic.getTimestampBeforeMax())
                            : Long.MIN_VALUE,
                    nowMs,
                    topic.hasTimestampAfterMax()
                            ? nowMs + Durations.toMillis(topic.getTimestampAfterMax())
                            : Long.MAX_VALUE);
        }

        void check(LogRecord record) {
            long timestampMs = record.timestampMs();
            if ((timestampMs < earliestMs || timestampMs > latestMs) && timestampMs != NONE) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_INVALID_REQUEST,
                        "correct the timestamp, or raise the topic's "
                                + (timestampMs < earliestMs ? "timestamp_before_max" : "timestamp_after_max")
                                + ": a record has " + timestampMs + " ms since 1970, the node's clock has " + nowMs,
                        Map.of(REFUSED, Long.toString(timestampMs)));
            }
        }
    }
}
