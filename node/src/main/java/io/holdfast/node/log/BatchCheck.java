package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.request.Principal;
import io.holdfast.record.BatchSplit;
import io.holdfast.record.BatchTooLargeException;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicConfig;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Checks the size and the encoding of batches and records. Limits count the bytes that a client sends, as in Kafka, because clients fill
 * batches by them. What readers must decode at once has the node's limit: a batch with more is stored in parts. Any thread.
 */
final class BatchCheck {
    private final Limits limits;
    /** One split at a time, because of its memory. */
    private final Object splitting = new Object();

    BatchCheck(Limits limits) {
        this.limits = limits;
    }

    /**
     * Checks a batch from a client, including its records. Refuses everything that readers, queue groups or compaction could not decode.
     *
     * @return the batch itself, or its parts
     */
    List<RecordBatch> accept(
            MetadataImage image, GroupId group, Principal sender, RecordBatch batch, boolean scheduled) {
        if (batch.isTransactional()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_INVALID_BATCH,
                    "send the batch in a transaction, or clear its attribute: it is marked as transactional");
        }
        MessageLimits topic = limitsOf(image, group, sender);
        topic.checkBatch(batch.sizeInBytes());
        int bytesMax = Math.max(limits.batchBytesMax(), topic.batchBytes());
        // A node also passes on records of the log, which it could never correct.
        boolean mayBePrepared = scheduled || sender.isNode();
        try {
            batch.verifyComplete();
            int plainBytesMax = batch.recordCount() == 1 ? bytesMax : limits.batchBytesMax();
            try {
                checkLargest(
                        topic, batch, batch.verifyRecords(plainBytesMax - RecordBatch.HEADER_BYTES, mayBePrepared));
                return List.of(batch);
            } catch (BatchTooLargeException e) {
                BatchSplit split = split(batch, bytesMax, mayBePrepared);
                checkLargest(topic, batch, split.largestRecordBytes());
                return split.parts();
            }
        } catch (BatchTooLargeException e) {
            throw tooLarge("send smaller batches: " + e.getMessage());
        } catch (InvalidBatchException e) {
            throw encodeAgain(e);
        }
    }

    /** A node passes on records that were checked when they came. Their senders may have an acknowledgement, and cannot split them. */
    private MessageLimits limitsOf(MetadataImage image, GroupId group, Principal sender) {
        int stored = storedBytesMax();
        if (sender.isNode()) {
            return new MessageLimits(stored, stored);
        }
        TopicRow topic = image.topic(group.topicId());
        MessageLimits allowed =
                MessageLimits.of(topic == null ? TopicConfig.getDefaultInstance() : topic.getConfig(), limits);
        return new MessageLimits(allowed.recordBytes(), Math.min(allowed.batchBytes(), stored));
    }

    private BatchSplit split(RecordBatch batch, int bytesMax, boolean mayBePrepared) throws InvalidBatchException {
        synchronized (splitting) {
            return BatchSplit.of(batch, limits.batchBytesMax(), bytesMax, mayBePrepared);
        }
    }

    /**
     * A record above the limit is accepted if its batch is within that limit, compressed, and a read can return the record.
     */
    private void checkLargest(MessageLimits topic, RecordBatch batch, int recordBytes) {
        boolean isSmall = batch.sizeInBytes() - RecordBatch.HEADER_BYTES <= topic.recordBytes();
        if (recordBytes <= topic.recordBytes() || !isSmall) {
            topic.checkRecord(recordBytes);
        } else if (recordBytes > Reads.bytesMax(limits)) {
            throw tooLarge("split the record, or raise limits.read-size: decompressed, it has " + recordBytes
                    + " bytes, the limit is " + Math.max(Reads.bytesMax(limits), topic.recordBytes()));
        }
    }

    /** @param bytes as computed by {@link io.holdfast.record.LogRecord#sizeInBytes} */
    void checkRecord(MetadataImage image, GroupId group, Principal sender, long bytes) {
        limitsOf(image, group, sender).checkRecord(bytes);
    }

    /** Checks a batch that may come from a log, so that some of its records may be missing. */
    RecordBatch acceptStored(ByteBuffer bytes) {
        RecordBatch batch = new RecordBatch(bytes);
        checkSize(batch, storedBytesMax());
        try {
            batch.verify();
        } catch (InvalidBatchException e) {
            throw encodeAgain(e);
        }
        return batch;
    }

    /** The most bytes of batches that all nodes take in one Raft entry. */
    int storedBytesMax() {
        return Math.max(limits.batchBytesMax(), Limits.LARGE_BATCH_BYTES + NewEntry.GROWTH_BYTES_MAX);
    }

    private static void checkSize(RecordBatch batch, int bytesMax) {
        if (batch.sizeInBytes() > bytesMax) {
            throw tooLarge(
                    "send smaller batches: this one has " + batch.sizeInBytes() + " bytes, the limit is " + bytesMax);
        }
    }

    static Refusal tooLarge(String message) {
        return Refusal.of(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, message);
    }

    private static Refusal encodeAgain(InvalidBatchException e) {
        return Refusal.of(ErrorReason.ERROR_REASON_INVALID_BATCH, "encode the batch again: " + e.getMessage());
    }
}
