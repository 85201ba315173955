package io.holdfast.consensus.proposal;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.MessageIds;
import io.holdfast.internal.v1.RedrivenLetter;
import io.holdfast.internal.v1.ScheduledBatch;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A verified batch that is to be stored.
 *
 * @param bytes the batch as the client sent it; must not change until the batch is applied
 * @param sequence producer and sequence number; null for a producer that is not idempotent
 */
public record BatchAppend(ByteBuffer bytes, @Nullable Sequence sequence, Terms terms) {
    private static final int HEADER_BYTES = 112;

    /**
     * The place of a batch in the order of its producer.
     *
     * @param epoch unsigned
     * @param mayResume whether a producer that the partition does not know may begin with this batch
     */
    public record Sequence(long producerId, int epoch, long first, boolean mayResume) {
        public Sequence(long producerId, int epoch, long first) {
            this(producerId, epoch, first, false);
        }
    }

    /**
     * Options and conditions for storing a batch.
     *
     * @param expectedOffset appends only if the log ends at this offset; null for any offset
     * @param dueMs puts the batch, which then has one record, into the schedule until this time; null to append it to the log
     * @param from removes the record from this place in the schedule, and fails if it is no longer there; null for new records
     * @param ids message ids, one for each record; null to store duplicates
     * @param keysVersion version of the topic's keys that was used to choose the partition; null if no key was used
     * @param isPaid whether the batch was already charged to the partition's byte rate
     * @param redriven the dead letter that the batch copies. Only its group gets the copy, and the append fails if the dead letter was
     *     already redriven. Null for other batches
     * @param user stands for the sender, who alone can continue its producer. 0 if it is not known, or if others may continue the producer
     * @param isAdmitted whether a gateway has limited the bytes that its clients have in flight. Such a batch is not refused because of
     *     them: it would then come after the next one of its producer
     * @param hasSmallWindow whether the producer has only a few requests in flight, so that its batches gain from a {@link WindowRefill}
     */
    public record Terms(
            @Nullable Long expectedOffset,
            @Nullable Long dueMs,
            @Nullable SchedulePosition from,
            @Nullable Ids ids,
            @Nullable Long keysVersion,
            boolean isPaid,
            @Nullable Redriven redriven,
            long user,
            boolean isAdmitted,
            boolean hasSmallWindow) {
        /** Appends to the end of the log, without conditions. */
        public static final Terms NONE = new Terms(null, null, null, null, null, false, null, 0, false, false);

        /** Moves a record from the schedule to the log. It was charged to the byte rate when it was scheduled. */
        public static Terms from(SchedulePosition position) {
            return new Terms(null, null, position, null, null, true, null, 0, false, false);
        }

        public Terms withExpectedOffset(@Nullable Long offset) {
            return new Terms(offset, dueMs, from, ids, keysVersion, isPaid, redriven, user, isAdmitted, hasSmallWindow);
        }

        public Terms withDueMs(@Nullable Long newDueMs) {
            return new Terms(
                    expectedOffset,
                    newDueMs,
                    from,
                    ids,
                    keysVersion,
                    isPaid,
                    redriven,
                    user,
                    isAdmitted,
                    hasSmallWindow);
        }

        public Terms withIds(@Nullable Ids newIds) {
            return new Terms(
                    expectedOffset,
                    dueMs,
                    from,
                    newIds,
                    keysVersion,
                    isPaid,
                    redriven,
                    user,
                    isAdmitted,
                    hasSmallWindow);
        }

        public Terms withKeysVersion(@Nullable Long version) {
            return new Terms(
                    expectedOffset, dueMs, from, ids, version, isPaid, redriven, user, isAdmitted, hasSmallWindow);
        }

        public Terms asPaid() {
            return new Terms(
                    expectedOffset, dueMs, from, ids, keysVersion, true, redriven, user, isAdmitted, hasSmallWindow);
        }

        public Terms withUser(long sender) {
            return new Terms(
                    expectedOffset,
                    dueMs,
                    from,
                    ids,
                    keysVersion,
                    isPaid,
                    redriven,
                    sender,
                    isAdmitted,
                    hasSmallWindow);
        }

        public Terms withAdmitted(boolean admitted) {
            return new Terms(
                    expectedOffset, dueMs, from, ids, keysVersion, isPaid, redriven, user, admitted, hasSmallWindow);
        }

        public Terms withSmallWindow(boolean isSmall) {
            return new Terms(
                    expectedOffset, dueMs, from, ids, keysVersion, isPaid, redriven, user, isAdmitted, isSmall);
        }

        public Terms withRedriven(Redriven letter) {
            return new Terms(
                    expectedOffset, dueMs, from, ids, keysVersion, isPaid, letter, user, isAdmitted, hasSmallWindow);
        }
    }

    /** Identifies a dead letter by its group and its number in the partition. */
    public record Redriven(long queueGroupId, long number) {}

    /** @param windowMs how long duplicates of an id are detected */
    public record Ids(List<MessageId> ids, long windowMs) {
        MessageIds toHeader() {
            ByteBuffer hashes = ByteBuffer.allocate(ids.size() * MessageId.BYTES);
            ids.forEach(id -> id.write(hashes));
            return MessageIds.newBuilder()
                    .setHashes(UnsafeByteOperations.unsafeWrap(hashes.flip()))
                    .setWindowMs(windowMs)
                    .build();
        }
    }

    /** Size of the batches together. */
    public static int bytes(List<BatchAppend> batches) {
        int bytes = 0;
        for (BatchAppend batch : batches) {
            bytes += batch.bytes.remaining();
        }
        return bytes;
    }

    int recordCount() {
        return new RecordBatch(bytes).recordCount();
    }

    /** Bytes of the batch that are written to the segment. */
    int payloadBytes() {
        return terms.dueMs == null ? bytes.remaining() : 0;
    }

    /** Approximate bytes that the batch needs in an entry in addition to its own. */
    int headerBytes() {
        Ids ids = terms.ids;
        return HEADER_BYTES + (ids == null ? 0 : ids.ids.size() * MessageId.BYTES);
    }

    BatchHeader header() {
        RecordBatch batch = new RecordBatch(bytes);
        BatchHeader.Builder header = BatchHeader.newBuilder()
                .setSize(batch.sizeInBytes())
                .setRecordCount(batch.recordCount())
                .setCrc(batch.crc())
                .setMaxTimestampMs(batch.maxTimestampMs());
        if (sequence != null) {
            header.setProducerId(sequence.producerId())
                    .setProducerEpoch(sequence.epoch())
                    .setFirstSequence(sequence.first())
                    .setMayResume(sequence.mayResume())
                    .setUser(terms.user);
        }
        if (terms.expectedOffset != null) {
            header.setExpectedOffset(terms.expectedOffset);
        }
        if (terms.dueMs != null) {
            header.setScheduled(ScheduledBatch.newBuilder()
                    .setDueMs(terms.dueMs)
                    .setBatch(UnsafeByteOperations.unsafeWrap(bytes.duplicate())));
        }
        if (terms.from != null) {
            header.setDue(terms.from.toKey());
        }
        if (terms.keysVersion != null) {
            header.setKeysVersion(terms.keysVersion);
        }
        if (terms.redriven != null) {
            header.setRedriven(RedrivenLetter.newBuilder()
                    .setQueueGroupId(terms.redriven.queueGroupId)
                    .setNumber(terms.redriven.number));
        }
        if (terms.ids != null) {
            header.setMessageIds(terms.ids.toHeader());
        }
        return header.build();
    }
}
