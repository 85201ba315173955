package io.holdfast.consensus.partition;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.consensus.dedup.DedupTable;
import io.holdfast.consensus.dedup.KnownId;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.producer.ProducerTable.Decision;
import io.holdfast.consensus.producer.ProducerTable.Verdict;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.consensus.schedule.ScheduleTable;
import io.holdfast.consensus.stream.IncomingRecord;
import io.holdfast.consensus.stream.StreamTable;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.RedrivenLetter;
import io.holdfast.internal.v1.ScheduledBatch;
import io.holdfast.internal.v1.StreamRefusal;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the batches of an append entry. It decides for each batch whether its records go into the log, go into the schedule or are
 * refused, and updates the tables accordingly. Only the apply thread calls it. Its own fields are set again when the partition's state is
 * loaded.
 */
final class BatchApplier {
    /** Of all open transactions: records of a stream, or message ids. Replicas keep them in memory. */
    private static final int UNCOMMITTED_MAX = 100_000;

    private final ProducerTable producers;
    private final ScheduleTable schedule;
    private final DedupTable dedup;
    private final QueueTable queues;
    private final StreamTable stream;
    private final OpenTransactions transactions;
    private final Supplier<MirrorState> mirror;
    /** The longest deduplication window among the batches of the current entry. */
    private long windowMs;
    /** Version of the topic's keys. A batch that was routed by key under an older version may belong to another partition. */
    private long keysVersion;

    BatchApplier(
            ProducerTable producers,
            ScheduleTable schedule,
            DedupTable dedup,
            QueueTable queues,
            StreamTable stream,
            OpenTransactions transactions,
            Supplier<MirrorState> mirror) {
        this.mirror = mirror;
        this.transactions = transactions;
        this.producers = producers;
        this.schedule = schedule;
        this.dedup = dedup;
        this.queues = queues;
        this.stream = stream;
    }

    /** Refuses, from now on, batches that were routed by key under an older version than this. */
    void setKeysVersion(long version) {
        keysVersion = version;
    }

    /**
     * Decides what happens to a batch, and updates the tables.
     *
     * @param records of the batch, if the rules of a stream apply to it; otherwise empty
     * @param endOfLog the offset that the batch gets if it is appended to the log
     */
    BatchReply admit(BatchHeader batch, List<IncomingRecord> records, long endOfLog, long nowMs) throws IOException {
        if (batch.getKeepsAllIds()) {
            dedup.keepAll();
        }
        if (batch.getScheduled().hasCopied()) {
            return admitCopy(batch, nowMs);
        }
        if (mirror.get().getReadOnly()) {
            return refused(BatchResult.BATCH_RESULT_READ_ONLY, 0);
        }
        if (batch.hasDue()) {
            SchedulePosition position = SchedulePosition.of(batch.getDue());
            if (position.isPrepared()) {
                return admitCommit(batch, position, endOfLog, nowMs);
            }
            return schedule.remove(position)
                    ? appended(endOfLog, 0)
                    : refused(BatchResult.BATCH_RESULT_NOT_SCHEDULED, 0);
        }
        if (batch.hasRedriven()) {
            RedrivenLetter letter = batch.getRedriven();
            return queues.redriveCopy(
                            letter.getQueueGroupId(), letter.getNumber(), endOfLog, transactions.stableOffset(endOfLog))
                    ? appended(endOfLog, 0)
                    : refused(BatchResult.BATCH_RESULT_DUPLICATE_OFFSET_UNKNOWN, 0);
        }
        // Before the test for duplicates, so that a repeated batch of an aborted transaction is not reported as stored.
        if (batch.hasTransaction() && !transactions.accepts(batch.getTransaction())) {
            return refused(BatchResult.BATCH_RESULT_TRANSACTION_NOT_OPEN, 0);
        }
        if (batch.hasLastNumber() && !producers.isNumbered(batch.getProducerId())) {
            return refused(BatchResult.BATCH_RESULT_UNKNOWN_PRODUCER, 0);
        }
        Decision decision = batch.getProducerId() == 0
                ? Decision.of(Verdict.APPEND, 0)
                : producers.decide(
                        batch.getProducerId(),
                        batch.getProducerEpoch(),
                        batch.getUser(),
                        batch.getFirstSequence(),
                        batch.getRecordCount());
        return switch (decision.verdict()) {
            case APPEND -> admitNew(batch, records, decision.skip(), endOfLog, nowMs);
            case DUPLICATE -> duplicate(BatchResult.BATCH_RESULT_DUPLICATE, decision.firstOffset(), decision.dueMs());
            case DUPLICATE_OFFSET_UNKNOWN -> {
                SchedulePosition earlier = schedule.earlierAttempt(batch.getScheduled(), nowMs);
                yield earlier == null
                        ? refused(BatchResult.BATCH_RESULT_DUPLICATE_OFFSET_UNKNOWN, 0)
                        : duplicate(BatchResult.BATCH_RESULT_DUPLICATE, earlier.number(), earlier.dueMs());
            }
            case FENCED -> refused(BatchResult.BATCH_RESULT_FENCED, decision.expected());
            case GAP -> refused(BatchResult.BATCH_RESULT_GAP, decision.expected());
            case GAP_AFTER_RECOVERY ->
                batch.getMayResume()
                        ? admitNew(batch, records, 0, endOfLog, nowMs)
                        : refused(BatchResult.BATCH_RESULT_GAP, decision.expected()).toBuilder()
                                .setMayResume(true)
                                .build();
            case UNKNOWN_PRODUCER ->
                batch.getMayResume()
                        ? admitNew(batch, records, 0, endOfLog, nowMs)
                        : refused(BatchResult.BATCH_RESULT_UNKNOWN_PRODUCER, 0);
            case FOREIGN -> refused(BatchResult.BATCH_RESULT_FOREIGN_PRODUCER, 0);
        };
    }

    /** Writes the buffered table changes at the end of an entry. */
    void flush(long nowMs) throws IOException {
        schedule.flush();
        dedup.flush(nowMs, windowMs);
        windowMs = 0;
    }

    /** The message id of a prepared record counts only from here on: after a rollback, it must not make another record a duplicate. */
    private BatchReply admitCommit(BatchHeader batch, SchedulePosition position, long endOfLog, long nowMs)
            throws IOException {
        List<MessageId> ids = ids(batch, 0);
        long window = batch.getMessageIds().getWindowMs();
        for (MessageId id : ids) {
            if (dedup.isUndecided(id, null)) {
                return refused(BatchResult.BATCH_RESULT_ID_UNCOMMITTED, 0);
            }
            KnownId known = dedup.find(id, nowMs, window);
            if (known != null && schedule.commit(position, known.dueMs() == null ? known.offset() : null, nowMs)) {
                return duplicate(BatchResult.BATCH_RESULT_DUPLICATE_ID, known.offset(), known.dueMs());
            }
        }
        if (!schedule.commit(position, endOfLog, nowMs)) {
            return refused(BatchResult.BATCH_RESULT_NOT_SCHEDULED, 0);
        }
        windowMs = Math.max(windowMs, window);
        ids.forEach(id -> enterId(batch, id, nowMs, endOfLog, null));
        return appended(endOfLog, 0);
    }

    private BatchReply admitNew(BatchHeader batch, List<IncomingRecord> records, int skip, long endOfLog, long nowMs)
            throws IOException {
        if (batch.hasKeysVersion() && batch.getKeysVersion() < keysVersion) {
            return refused(BatchResult.BATCH_RESULT_KEYS_MOVED, keysVersion);
        }
        SchedulePosition earlier =
                batch.getScheduled().getIsNew() ? null : schedule.earlierAttempt(batch.getScheduled(), nowMs);
        if (earlier != null) {
            enterProducer(batch, 0, earlier.number(), earlier.dueMs(), nowMs);
            return duplicate(BatchResult.BATCH_RESULT_DUPLICATE_ID, earlier.number(), earlier.dueMs());
        }
        List<MessageId> ids = ids(batch, skip);
        long window = batch.getMessageIds().getWindowMs();
        TransactionKey transaction = deferring(batch);
        if (transaction != null
                && Math.max(dedup.uncommittedCount() + ids.size(), stream.uncommittedCount() + records.size())
                        > UNCOMMITTED_MAX) {
            return refused(BatchResult.BATCH_RESULT_TOO_MANY_UNCOMMITTED, UNCOMMITTED_MAX);
        }
        Set<MessageId> seen = new HashSet<>();
        for (MessageId id : ids) {
            if (dedup.isUndecided(id, transaction)) {
                return refused(BatchResult.BATCH_RESULT_ID_UNCOMMITTED, 0);
            }
            KnownId known = dedup.find(id, nowMs, window);
            if (known != null && batch.getRecordCount() == 1) {
                enterProducer(batch, 0, known.offset(), known.dueMs(), nowMs);
                return duplicate(BatchResult.BATCH_RESULT_DUPLICATE_ID, known.offset(), known.dueMs());
            }
            if (known != null || (!id.isNone() && !seen.add(id))) {
                return refused(BatchResult.BATCH_RESULT_HAS_DUPLICATES, 0);
            }
        }
        if (batch.hasExpectedOffset() && batch.getExpectedOffset() != endOfLog) {
            return refused(BatchResult.BATCH_RESULT_OFFSET_MISMATCH, endOfLog);
        }
        StreamRefusal refusal =
                skip < records.size() ? stream.check(batch, records.subList(skip, records.size()), endOfLog) : null;
        if (refusal != null) {
            return BatchReply.newBuilder()
                    .setResult(BatchResult.BATCH_RESULT_STREAM_REFUSAL)
                    .setStreamRefusal(refusal)
                    .build();
        }
        windowMs = Math.max(windowMs, window);
        if (!batch.hasScheduled()) {
            enterProducer(batch, skip, endOfLog, null, nowMs);
            for (int i = 0; i < ids.size(); i++) {
                enterId(batch, ids.get(i), nowMs, endOfLog + i, null);
            }
            return appended(endOfLog, skip);
        }
        SchedulePosition position = schedule(batch);
        enterProducer(batch, 0, position.number(), position.dueMs(), nowMs);
        ids.forEach(id -> enterId(batch, id, nowMs, position.number(), position.dueMs()));
        return scheduled(position);
    }

    /** The transaction for whose commit the effects of the batch wait; null if they do not wait. */
    static @Nullable TransactionKey deferring(BatchHeader batch) {
        return batch.getDefersEffects() ? TransactionKey.of(batch.getTransaction()) : null;
    }

    private void enterId(BatchHeader batch, MessageId id, long nowMs, long place, @Nullable Long dueMs) {
        TransactionKey transaction = deferring(batch);
        if (transaction == null) {
            dedup.add(id, nowMs, place, dueMs);
        } else {
            dedup.addUncommitted(transaction, id, batch.getMessageIds().getWindowMs(), place, dueMs);
        }
    }

    private BatchReply admitCopy(BatchHeader batch, long nowMs) throws IOException {
        ScheduledBatch record = batch.getScheduled();
        if (record.getCopied().getMirrorEpoch() < mirror.get().getEpoch()) {
            return refused(BatchResult.BATCH_RESULT_READ_ONLY, 0);
        }
        SchedulePosition position =
                new SchedulePosition(record.getDueMs(), record.getCopied().getNumber());
        schedule.copy(position, record.getBatch());
        if (batch.hasMessageIds()) {
            windowMs = Math.max(windowMs, batch.getMessageIds().getWindowMs());
            dedup.copy(
                    CopiedIds.of(record.getBatch().asReadOnlyByteBuffer(), nowMs, position.number(), position.dueMs()),
                    nowMs,
                    windowMs);
        }
        return scheduled(position);
    }

    private static BatchReply scheduled(SchedulePosition position) {
        return BatchReply.newBuilder()
                .setResult(BatchResult.BATCH_RESULT_SCHEDULED)
                .setFirstOffset(position.number())
                .setDueMs(position.dueMs())
                .build();
    }

    private SchedulePosition schedule(BatchHeader batch) throws IOException {
        ScheduledBatch record = batch.getScheduled();
        ByteString row = record.getBatch().concat(batch.getRelayTerms().toByteString());
        if (!batch.hasTransaction()) {
            return schedule.add(record.getDueMs(), row);
        }
        transactions.join(batch.getTransaction());
        return schedule.stage(batch.getTransaction(), record.getDueMs(), row);
    }

    private void enterProducer(BatchHeader batch, int skip, long place, @Nullable Long dueMs, long nowMs) {
        if (batch.getProducerId() != 0) {
            producers.stored(
                    batch.getProducerId(),
                    batch.getProducerEpoch(),
                    batch.getUser(),
                    batch.getFirstSequence() + skip,
                    batch.getRecordCount() - skip,
                    place,
                    dueMs,
                    nowMs);
        }
        if (batch.hasLastNumber()) {
            producers.storedNumber(
                    batch.getProducerId(),
                    batch.getLastNumber(),
                    dueMs == null ? place + batch.getRecordCount() - skip : 0);
        }
    }

    private static List<MessageId> ids(BatchHeader batch, int skip) {
        List<MessageId> ids = MessageId.split(batch.getMessageIds().getHashes());
        return ids.subList(Math.min(skip, ids.size()), ids.size());
    }

    private static BatchReply appended(long firstOffset, int skip) {
        return BatchReply.newBuilder()
                .setResult(BatchResult.BATCH_RESULT_APPENDED)
                .setFirstOffset(firstOffset)
                .setAlreadyStored(skip)
                .build();
    }

    private static BatchReply duplicate(BatchResult result, long place, @Nullable Long dueMs) {
        BatchReply.Builder reply = BatchReply.newBuilder().setResult(result).setFirstOffset(place);
        return dueMs == null ? reply.build() : reply.setDueMs(dueMs).build();
    }

    private static BatchReply refused(BatchResult why, long expected) {
        return BatchReply.newBuilder().setResult(why).setExpected(expected).build();
    }
}
