package io.holdfast.node.gateway.kafka.log;

import io.holdfast.record.RecordBatch;
import io.holdfast.v1.TopicConfig;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** Tells Kafka's consumers that timestamps are append times. Stored batches do not say it, because Holdfast's clients refuse the flag. */
public final class AppendTimes {
    private AppendTimes() {}

    /**
     * Returns the records as a consumer of the topic gets them. With the flag, a consumer gives all records of a batch one timestamp. So a
     * batch with several, which is older than the topic's setting, stays as it is.
     */
    public static MemoryRecords flagged(TopicConfig topic, MemoryRecords stored) {
        if (!topic.getStampAppendTime()) {
            return stored;
        }
        ByteBuffer bytes = ByteBuffer.allocate(stored.sizeInBytes())
                .put(stored.buffer().duplicate())
                .flip();
        MemoryRecords copy = MemoryRecords.readableRecords(bytes);
        int position = 0;
        for (MutableRecordBatch batch : copy.batches()) {
            if (hasOneTimestamp(new RecordBatch(bytes.slice(position, batch.sizeInBytes())))) {
                batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, batch.maxTimestamp());
            }
            position += batch.sizeInBytes();
        }
        return copy;
    }

    private static boolean hasOneTimestamp(RecordBatch batch) {
        boolean[] isSame = {true};
        batch.forEachStored(0, (delta, record) -> isSame[0] &= record.timestampMs() == batch.maxTimestampMs());
        return isSame[0];
    }
}
