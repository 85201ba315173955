package io.holdfast.node.gateway.kafka.log;

import io.holdfast.record.RecordBatch;
import io.holdfast.v1.TopicConfig;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** Tells Kafka's consumers that timestamps are append times. Stored batches do not say it, because Holdfast's clients refuse the flag. */
final class AppendTimes {
    private AppendTimes() {}

    /**
     * Sets the flag in the batches, if the topic has append times. With the flag, a consumer gives all records of a batch one timestamp. So a
     * batch with several, which is older than the topic's setting, stays as it is.
     */
    static void flag(TopicConfig topic, ByteBuffer batches) {
        if (!topic.getStampAppendTime()) {
            return;
        }
        int position = batches.position();
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            if (hasOneTimestamp(new RecordBatch(batches.slice(position, batch.sizeInBytes())))) {
                batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, batch.maxTimestamp());
            }
            position += batch.sizeInBytes();
        }
    }

    private static boolean hasOneTimestamp(RecordBatch batch) {
        boolean[] isSame = {true};
        batch.forEachStored(0, (delta, record) -> isSame[0] &= record.timestampMs() == batch.maxTimestampMs());
        return isSame[0];
    }
}
