package io.holdfast.consensus.proposal;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.CopiedSchedule;
import io.holdfast.internal.v1.MessageIds;
import io.holdfast.internal.v1.RedrivenLetter;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.ScheduledBatch;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A verified batch that is to be stored.
 *
 * @param bytes the batch as the client sent it; must never change, unless it is {@linkplain Terms#withLentBytes lent}
 * @param sequence producer and sequence number; null for a producer that is not idempotent
 */
public record BatchAppend(ByteBuffer bytes, @Nullable Sequence sequence, Terms terms) {
    private static final int HEADER_BYTES = 127;
    private static final int RELAY_FIELD_BYTES = 4;
    private static final int NUMBER_BYTES = 12;

    /**
     * The place of a batch in the order of its producer.
     *
     * @param epoch unsigned
     * @param mayResume whether a producer that the partition does not know may begin with this batch
     * @param lastNumber of the last record; null if the records have no numbers
     */
    public record Sequence(
            long producerId,
            int epoch,
            long first,
            boolean mayResume,
            @Nullable Long lastNumber) {
        public Sequence(long producerId, int epoch, long first) {
            this(producerId, epoch, first, false, null);
        }
    }

    /** Options and conditions for storing a batch. Immutable: each change returns a copy. */
    public static final class Terms {
        /** Appends to the end of the log, without conditions. */
        public static final Terms NONE = new Terms();

        private @Nullable Long expectedOffset;
        private @Nullable Long dueMs;
        private @Nullable Ids ids;
        private boolean keepsAllIds;
        private @Nullable Long keysVersion;
        private @Nullable Redriven redriven;
        private @Nullable TransactionStamp transaction;
        private long user;
        private boolean isAdmitted;
        private boolean hasSmallWindow;
        private boolean areBytesLent;
        private @Nullable SchedulePosition from;
        private boolean isPaid;
        private boolean skipsLive;
        private @Nullable Long indexedMs;
        private boolean isScheduledInPayload;
        private boolean isNewPrepared;
        private @Nullable RelayTerms relay;
        private @Nullable CopiedSchedule copied;

        private Terms() {}

        private Terms with(Consumer<Terms> change) {
            Terms copy = new Terms();
            copy.expectedOffset = expectedOffset;
            copy.dueMs = dueMs;
            copy.ids = ids;
            copy.keepsAllIds = keepsAllIds;
            copy.keysVersion = keysVersion;
            copy.redriven = redriven;
            copy.transaction = transaction;
            copy.user = user;
            copy.isAdmitted = isAdmitted;
            copy.hasSmallWindow = hasSmallWindow;
            copy.areBytesLent = areBytesLent;
            copy.from = from;
            copy.isPaid = isPaid;
            copy.skipsLive = skipsLive;
            copy.indexedMs = indexedMs;
            copy.isScheduledInPayload = isScheduledInPayload;
            copy.isNewPrepared = isNewPrepared;
            copy.relay = relay;
            copy.copied = copied;
            change.accept(copy);
            return copy;
        }

        /**
         * Moves a record from this place in the schedule to the log, and fails if it is no longer there. It was charged to the byte rate
         * when it was scheduled.
         */
        public static Terms from(SchedulePosition position) {
            return NONE.asPaid().with(copy -> copy.from = position);
        }

        /** The batch was already charged to the partition's byte rate. */
        public Terms asPaid() {
            return with(copy -> copy.isPaid = true);
        }

        /** Appends only if the log ends at this offset; null for any offset. */
        public Terms withExpectedOffset(@Nullable Long offset) {
            return with(copy -> copy.expectedOffset = offset);
        }

        /** Puts the batch, which then has one record, into the schedule until this time; null to append it to the log. */
        public Terms withDueMs(@Nullable Long timeMs) {
            return with(copy -> copy.dueMs = timeMs);
        }

        /** Whether a batch with a due time travels in the payload, because it is too large for a command. */
        public Terms withScheduledInPayload(boolean isInPayload) {
            return with(copy -> copy.isScheduledInPayload = isInPayload);
        }

        /** Whether a prepared record is stored even if it looks like a repeat. */
        public Terms withNewPrepared(boolean isNew) {
            return with(copy -> copy.isNewPrepared = isNew);
        }

        /** Schedules the record of a mirror's source at the position that it has there. */
        public Terms asCopyOf(SchedulePosition position, long mirrorEpoch) {
            CopiedSchedule origin = CopiedSchedule.newBuilder()
                    .setNumber(position.number())
                    .setMirrorEpoch(mirrorEpoch)
                    .build();
            return asPaid().withDueMs(position.dueMs()).with(copy -> copy.copied = origin);
        }

        /** Message ids, one for each record; null to store duplicates. */
        public Terms withIds(@Nullable Ids messageIds) {
            return with(copy -> copy.ids = messageIds);
        }

        /** The partition remembers any number of message ids from this batch on. Needs feature level 6. */
        public Terms keepingAllIds() {
            return with(copy -> copy.keepsAllIds = true);
        }

        /** The version of the topic's keys that was used to choose the partition; null if no key was used. */
        public Terms withKeysVersion(@Nullable Long version) {
            return with(copy -> copy.keysVersion = version);
        }

        /** The dead letter that the batch copies. Only its group gets the copy, and the append fails if it was already redriven. */
        public Terms withRedriven(@Nullable Redriven letter) {
            return with(copy -> copy.redriven = letter);
        }

        /** Makes the records part of this transaction. The append fails if it has ended. Null for other records. */
        public Terms withTransaction(@Nullable TransactionStamp stamp) {
            return with(copy -> copy.transaction = stamp);
        }

        /** Stands for the sender, who alone can continue its producer. 0 if it is not known, or if others may continue the producer. */
        public Terms withUser(long sender) {
            return with(copy -> copy.user = sender);
        }

        /**
         * Whether a gateway has limited the bytes that its clients have in flight. Such a batch is not refused because of them: it
         * would then come after the next one of its producer.
         */
        public Terms withAdmitted(boolean admitted) {
            return with(copy -> copy.isAdmitted = admitted);
        }

        /** Whether the producer has only a few requests in flight, so that its batches gain from a {@link WindowRefill}. */
        public Terms withSmallWindow(boolean isSmall) {
            return with(copy -> copy.hasSmallWindow = isSmall);
        }

        /** The caller uses the memory of the batch again when the append has completed, so the entry must not refer to it. */
        public Terms withLentBytes() {
            return with(copy -> copy.areBytesLent = true);
        }

        /** Whether live subscribers do not get the records from the log. */
        public Terms withSkipLive(boolean skips) {
            return with(copy -> copy.skipsLive = skips);
        }

        /** Lets the leader relay the records to bound queues on these terms; null for other records. */
        public Terms withRelay(@Nullable RelayTerms decided) {
            return decided == null ? this : with(copy -> copy.relay = decided);
        }

        /** Enters the batch into the partition's index of timestamps. */
        public Terms withTimestampOf(RecordBatch batch) {
            return with(copy -> copy.indexedMs = batch.largestTimestampMs());
        }

        public @Nullable Long expectedOffset() {
            return expectedOffset;
        }

        public @Nullable Long dueMs() {
            return dueMs;
        }

        public @Nullable Ids ids() {
            return ids;
        }

        public @Nullable Long keysVersion() {
            return keysVersion;
        }

        public @Nullable TransactionStamp transaction() {
            return transaction;
        }

        public boolean isAdmitted() {
            return isAdmitted;
        }

        public boolean hasSmallWindow() {
            return hasSmallWindow;
        }

        boolean areBytesLent() {
            return areBytesLent;
        }

        /** Whether the records wait for bound queues as soon as they are stored. */
        public boolean isRelayedNow() {
            return relay != null && dueMs == null;
        }

        public boolean skipsLive() {
            return skipsLive;
        }

        public boolean isPaid() {
            return isPaid;
        }
    }

    /** Identifies a dead letter by its group and its number in the partition. */
    public record Redriven(long queueGroupId, long number) {}

    /** @param windowMs how long duplicates of an id are detected */
    public record Ids(List<MessageId> ids, long windowMs) {
        MessageIds toHeader() {
            return MessageIds.newBuilder()
                    .setHashes(MessageId.join(ids))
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

    public int recordCount() {
        return new RecordBatch(bytes).recordCount();
    }

    /** Bytes of the batch that are written to the segment. */
    int payloadBytes() {
        return terms.dueMs == null || terms.isScheduledInPayload ? bytes.remaining() : 0;
    }

    /** Approximate bytes that the batch needs in an entry in addition to its own. */
    int headerBytes() {
        Ids ids = terms.ids;
        TransactionStamp stamp = terms.transaction;
        return HEADER_BYTES
                + (sequence == null || sequence.lastNumber == null ? 0 : NUMBER_BYTES)
                + (ids == null ? 0 : ids.ids.size() * MessageId.BYTES)
                + (stamp == null ? 0 : stamp.getSerializedSize())
                + (terms.relay == null ? 0 : RELAY_FIELD_BYTES + terms.relay.getSerializedSize());
    }

    BatchHeader header() {
        RecordBatch batch = new RecordBatch(bytes);
        BatchHeader.Builder header = BatchHeader.newBuilder()
                .setSize(batch.sizeInBytes())
                .setRecordCount(batch.recordCount())
                .setCrc(batch.crc())
                .setMaxTimestampMs(batch.maxTimestampMs())
                .setSkipLive(terms.skipsLive)
                .setKeepsAllIds(terms.keepsAllIds)
                .setRelay(terms.relay != null);
        if (terms.relay != null && terms.relay.getSerializedSize() > 0) {
            header.setRelayTerms(terms.relay);
        }
        if (sequence != null) {
            header.setProducerId(sequence.producerId())
                    .setProducerEpoch(sequence.epoch())
                    .setFirstSequence(sequence.first())
                    .setMayResume(sequence.mayResume())
                    .setUser(terms.user);
            if (sequence.lastNumber != null) {
                header.setLastNumber(sequence.lastNumber);
            }
        }
        if (terms.expectedOffset != null) {
            header.setExpectedOffset(terms.expectedOffset);
        }
        if (terms.dueMs != null) {
            ScheduledBatch.Builder scheduled =
                    ScheduledBatch.newBuilder().setDueMs(terms.dueMs).setIsNew(terms.isNewPrepared);
            if (terms.copied != null) {
                scheduled.setCopied(terms.copied);
            }
            header.setScheduled(
                    terms.isScheduledInPayload
                            ? scheduled.setInPayload(true)
                            : scheduled.setBatch(UnsafeByteOperations.unsafeWrap(bytes.duplicate())));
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
        if (terms.transaction != null) {
            header.setTransaction(terms.transaction).setDefersEffects(true);
        }
        if (terms.indexedMs != null) {
            header.setIndexedTimestampMs(terms.indexedMs);
        }
        return header.build();
    }
}
