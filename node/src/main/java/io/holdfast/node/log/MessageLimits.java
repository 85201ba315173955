package io.holdfast.node.log;

import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.TopicConfig;

/**
 * The largest record and batch that clients may send to a topic. The topic's setting replaces both limits of the node.
 *
 * @param recordBytes as {@link io.holdfast.record.LogRecord#sizeInBytes} counts them
 * @param batchBytes as it is sent, with its header
 */
public record MessageLimits(int recordBytes, int batchBytes) {

    public static MessageLimits of(TopicConfig topic, Limits node) {
        if (!topic.hasMaxMessageBytes()) {
            return new MessageLimits(node.recordBytesMax(), node.batchBytesMax());
        }
        int bytes = Math.min(topic.getMaxMessageBytes(), node.topicBatchBytesMax());
        return new MessageLimits(bytes, bytes);
    }

    /** The limits for a message of an exchange, which can be larger than other records. */
    public static MessageLimits ofQueued(TopicConfig topic, Limits node) {
        return topic.hasMaxMessageBytes()
                ? of(topic, node)
                : new MessageLimits(node.queuedBytesMax(), Math.max(node.batchBytesMax(), node.queuedBytesMax()));
    }

    /** @throws Refusal if a record of this size is too large */
    public void checkRecord(long bytes) {
        checkRecord(bytes, recordBytes);
    }

    /** The same with a given limit, because a message may have no topic. */
    public static void checkRecord(long bytes, int bytesMax) {
        if (bytes > bytesMax) {
            throw BatchCheck.tooLarge(
                    "split the record: its key, value and headers have " + bytes + " bytes, the limit is " + bytesMax);
        }
    }

    /** @throws Refusal if a batch of this size is too large */
    public void checkBatch(long bytes) {
        if (bytes > batchBytes) {
            throw BatchCheck.tooLarge("send smaller batches, or raise the topic's maximum message size: this one has "
                    + bytes + " bytes, the limit is " + batchBytes);
        }
    }

    /** A size up to which the topic accepts every batch, however many records it has. */
    public int messageBytes() {
        return Math.min(batchBytes, recordBytes + RecordBatch.LENGTH_OVERHEAD);
    }
}
