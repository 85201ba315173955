package io.holdfast.client;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.record.Compression;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.Sequence;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records for one partition that are not acknowledged yet. A batch is filled, then sealed, and then sent until it is stored or fails. */
final class PendingBatch {
    private final PartitionBuffer buffer;
    private final boolean scheduled;
    private final long keysVersion;
    private final long createdNanos = System.nanoTime();
    private final BatchMemory memory;
    private final RecordBatchBuilder builder;
    private final BatchResults results;
    private final long deadlineNanos;
    /** Array that the records are written to; null if it is not reused. */
    private byte @Nullable [] array;

    private @Nullable ByteBuffer bytes;
    /** Which records are in this partition because of their keys. */
    private final BitSet byKey = new BitSet();

    private long reservedBytes;
    private long firstSequence = -1;
    private int epoch;
    private @Nullable PublishConnection sentOn;
    private long sentNanos;
    private int timesSent;
    /** Whether an attempt ended without an answer, or with an answer that leaves its outcome open. */
    private boolean maybeStored;

    /** @param scheduled for scheduled records. They are not mixed with others */
    PendingBatch(
            PartitionBuffer buffer,
            boolean scheduled,
            Compression compression,
            BatchMemory memory,
            long deadlineNanos) {
        this.buffer = buffer;
        this.scheduled = scheduled;
        this.keysVersion = buffer.keysVersion();
        this.memory = memory;
        byte[] taken = memory.take(buffer.bytesExpected());
        this.array = taken;
        this.builder = taken == null
                ? new RecordBatchBuilder(compression, buffer.bytesExpected())
                : new RecordBatchBuilder(compression, taken);
        this.results = new BatchResults(buffer.key());
        this.deadlineNanos = deadlineNanos;
    }

    PartitionBuffer buffer() {
        return buffer;
    }

    BatchResults results() {
        return results;
    }

    /** @param placedByKey whether the record is in this partition because of its key */
    void add(LogRecord record, long bytesReserved, boolean placedByKey, SendCallback callback) {
        builder.add(record);
        reservedBytes += bytesReserved;
        if (placedByKey) {
            byKey.set(results.count());
        }
        results.add(callback);
    }

    boolean isScheduled() {
        return scheduled;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Version of the partition's keys by which the batch was placed. */
    long keysVersion() {
        return keysVersion;
    }

    boolean isByKey(int record) {
        return byKey.get(record);
    }

    boolean isAllByKey() {
        return byKey.cardinality() == results.count();
    }

    /** The records in order. */
    List<LogRecord> records() {
        if (bytes == null) {
            seal();
        }
        try {
            return new RecordBatch(frozen()).records(Integer.MAX_VALUE);
        } catch (InvalidBatchException e) {
            throw new IllegalStateException("a batch of our own cannot be read", e);
        }
    }

    /** @param recordBytesMax limit of the record's size in the batch */
    boolean hasRoomFor(LogRecord record, boolean scheduledRecord, int recordBytesMax, int batchBytesMax) {
        return scheduledRecord == scheduled
                && (builder.recordCount() == 0
                        || (builder.sizeInBytes() + (long) recordBytesMax <= batchBytesMax
                                && builder.headerCount() + record.headers().size() <= RecordBatch.HEADERS_MAX));
    }

    /** Size before compression. */
    int sizeInBytes() {
        return builder.sizeInBytes();
    }

    int recordCount() {
        return results.count();
    }

    long reservedBytes() {
        return reservedBytes;
    }

    long createdNanos() {
        return createdNanos;
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - deadlineNanos > 0;
    }

    boolean isInFlight() {
        return sentOn != null;
    }

    /** Whether the batch may have been stored, as far as is known. */
    WriteOutcome outcome() {
        return maybeStored || isInFlight() ? WriteOutcome.UNKNOWN : WriteOutcome.NOT_APPLIED;
    }

    /** Notes that an attempt, perhaps of an earlier batch with the same records, may have been carried out. */
    void maybeStored() {
        maybeStored = true;
    }

    /**
     * The failure to report after the last attempt. The refusal applies only to that attempt, and earlier ones may have been carried out.
     */
    HoldfastException end(HoldfastException refusal) {
        return maybeStored ? refusal.afterUnknown() : refusal;
    }

    long sentNanos() {
        return sentNanos;
    }

    @Nullable
    PublishConnection sentOn() {
        return sentOn;
    }

    long firstSequence() {
        return firstSequence;
    }

    /** Seals the batch with its place in the producer's order. */
    void seal(long producerId, int newEpoch, long newFirstSequence) {
        epoch = newEpoch;
        firstSequence = newFirstSequence;
        builder.producer(producerId, newEpoch, newFirstSequence);
        seal();
    }

    /** Seals the batch. */
    void seal() {
        ByteBuffer built = builder.build();
        bytes = built;
        if (built.array() != array) {
            giveBack();
        }
    }

    /**
     * The batch was stored. Returns its memory if it was sent only once, because the answer shows that all of it has been sent. After
     * several attempts, an earlier one may still be in a connection.
     */
    void stored() {
        if (timesSent == 1) {
            giveBack();
        }
    }

    private void giveBack() {
        byte[] mine = array;
        if (mine != null) {
            memory.giveBack(mine);
            array = null;
        }
    }

    /** Gives the sealed batch another place in the producer's order. */
    void assign(long producerId, int newEpoch, long newFirstSequence) {
        epoch = newEpoch;
        firstSequence = newFirstSequence;
        RecordBatch.assign(frozen(), producerId, newEpoch, newFirstSequence);
    }

    private ByteBuffer frozen() {
        ByteBuffer batch = bytes;
        if (batch == null) {
            throw new IllegalStateException("the batch is not sealed");
        }
        return batch;
    }

    PublishStreamRequest request(long correlationId, ProducerIdentity producer) {
        PublishStreamRequest.Builder request = PublishStreamRequest.newBuilder()
                .setCorrelationId(correlationId)
                .setPartition(buffer.key().toApi())
                .setBatch(UnsafeByteOperations.unsafeWrap(frozen()))
                .setScheduled(scheduled);
        TransactionSends transaction = producer.transaction();
        if (transaction != null) {
            request.setTransaction(transaction.ref());
        }
        // After a split, a transaction uses the refused sequences again. So the partition must also refuse late batches
        // without keys.
        if ((!byKey.isEmpty() || transaction != null) && buffer.isByRange()) {
            request.setKeysVersion(keysVersion);
        }
        if (firstSequence >= 0) {
            request.setSequence(Sequence.newBuilder()
                    .setProducerId(producer.id())
                    .setProducerName(producer.name())
                    .setEpoch(epoch)
                    .setFirstSequence(firstSequence));
        }
        return request.build();
    }

    void sent(PublishConnection on) {
        if (sentOn == null) {
            buffer.inFlight(1, reservedBytes);
        }
        sentOn = on;
        sentNanos = System.nanoTime();
        timesSent++;
    }

    void notInFlight() {
        if (sentOn != null) {
            buffer.inFlight(-1, -reservedBytes);
        }
        sentOn = null;
    }

    /** Ignores later answers for the batch, if it is in flight. Returns whether it was. */
    boolean takeBack() {
        PublishConnection on = sentOn;
        if (on == null) {
            return false;
        }
        on.abandon(this);
        notInFlight();
        maybeStored |= on.mayHaveSent();
        return true;
    }
}
