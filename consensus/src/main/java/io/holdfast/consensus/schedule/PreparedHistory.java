package io.holdfast.consensus.schedule;

import com.google.common.primitives.Shorts;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.internal.v1.PreparedAttempt;
import io.holdfast.internal.v1.PreparedDecision;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What a partition needs to recognize a repeated prepare and a repeated decision. Part of {@link ScheduleTable}. Not thread-safe. Changes
 * stay in memory until a checkpoint stores them, so a replay after a restart finds what the first run has found.
 *
 * <pre>
 * 0xFE, number modulo 65,536 (2 bytes)   PreparedDecision; a later one replaces it, so nothing has to expire
 * 0xFF, fingerprint (16 bytes)           PreparedAttempt, while the record is undecided or its commit has a row
 * </pre>
 */
final class PreparedHistory {
    /** Replicas apply this limit, so a change needs a feature level. */
    private static final long REPEAT_AFTER_COMMIT_MS = 120_000;

    private static final int ROW_BYTES = 150;

    private final RowCache<Short, PreparedDecision.Builder> decisions;
    private final RowCache<ByteString, PreparedAttempt.Builder> attempts;
    private volatile long changedBytes;

    PreparedHistory(ComponentRows rows) {
        decisions = new RowCache<>(
                rows,
                (char) 0xFE,
                new RowCache.Codec<>(
                        Shorts::toByteArray,
                        row -> PreparedDecision.newBuilder().mergeFrom(row),
                        row -> row.build().toByteArray(),
                        row -> ROW_BYTES));
        attempts = new RowCache<>(
                rows,
                (char) 0xFF,
                new RowCache.Codec<>(
                        ByteString::toByteArray,
                        row -> PreparedAttempt.newBuilder().mergeFrom(row),
                        row -> row.build().toByteArray(),
                        row -> ROW_BYTES));
    }

    void store(Update checkpoint) {
        decisions.store(checkpoint);
        attempts.store(checkpoint);
        changedBytes = 0;
    }

    void checkpointStored() {
        decisions.checkpointStored();
        attempts.checkpointStored();
    }

    /** The heap of the rows that wait for a checkpoint. Any thread. */
    long changedBytes() {
        return changedBytes;
    }

    long heapBytes() {
        return decisions.heapBytes() + attempts.heapBytes();
    }

    /** Where an earlier attempt has stored the same message; null if the record is new. */
    @Nullable
    SchedulePosition earlier(PreparedRecord record, long nowMs) throws IOException {
        PreparedAttempt.Builder attempt = attempts.get(record.fingerprint());
        boolean isOld = attempt.hasCommitMs() && nowMs - attempt.getCommitMs() > REPEAT_AFTER_COMMIT_MS;
        return attempt.hasNumber() && !isOld ? SchedulePosition.prepared(attempt.getNumber()) : null;
    }

    /** Null if there was none, or if another one has replaced it. */
    @Nullable
    PreparedDecision decision(long number) throws IOException {
        PreparedDecision.Builder decision = decisions.get((short) number);
        return decision.hasNumber() && decision.getNumber() == number ? decision.build() : null;
    }

    void prepared(long number, PreparedRecord record) throws IOException {
        if (decision(number) != null) { // a former primary gets the record again from its new source
            freeRow(number);
        }
        attempts.change(record.fingerprint()).setNumber(number).clearCommitMs();
        changedBytes = decisions.changedBytes() + attempts.changedBytes();
    }

    /** @param outcome null if the record leaves a copy of its topic, which does not learn the decision */
    void removed(long number, PreparedRecord record, PreparedDecision.@Nullable Builder outcome, long nowMs)
            throws IOException {
        PreparedDecision.Builder row = freeRow(number);
        ByteString fingerprint = record.fingerprint();
        if (outcome != null) {
            row.mergeFrom(outcome.build())
                    .setNumber(number)
                    .setMessageId(record.messageId())
                    .setFingerprint(fingerprint);
            decisions.grown(row.getMessageId().length());
        }
        if (row.getCommitted()) {
            attempts.change(fingerprint).setNumber(number).setCommitMs(nowMs);
        } else {
            forgetAttempt(number, fingerprint);
        }
        changedBytes = decisions.changedBytes() + attempts.changedBytes();
    }

    private PreparedDecision.Builder freeRow(long number) throws IOException {
        PreparedDecision.Builder row = decisions.change((short) number);
        if (row.getCommitted()) {
            forgetAttempt(row.getNumber(), row.getFingerprint());
        }
        return row.clear();
    }

    private void forgetAttempt(long number, ByteString fingerprint) throws IOException {
        if (attempts.get(fingerprint).getNumber() == number) {
            attempts.delete(fingerprint);
        }
    }
}
