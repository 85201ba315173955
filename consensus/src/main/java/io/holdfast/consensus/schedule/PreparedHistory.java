package io.holdfast.consensus.schedule;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.internal.v1.PreparedAttempt;
import io.holdfast.internal.v1.PreparedDecision;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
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

    private static final byte DECISION = (byte) 0xFE;
    private static final byte ATTEMPT = (byte) 0xFF;

    private final ComponentRows rows;
    /** Since the last checkpoint, by key. An empty value deletes the row. */
    private final Map<ByteString, ByteString> changed = new HashMap<>();

    private Map<ByteString, ByteString> storing = Map.of();

    PreparedHistory(ComponentRows rows) {
        this.rows = rows;
    }

    void store(ComponentRows to, Update checkpoint) {
        storing = new HashMap<>(changed);
        storing.forEach((key, row) -> {
            if (row.isEmpty()) {
                to.delete(checkpoint, encode(key));
            } else {
                to.put(checkpoint, encode(key), row.toByteArray());
            }
        });
    }

    void checkpointStored() {
        storing.forEach(changed::remove);
        storing = Map.of();
    }

    /** Where an earlier attempt has stored the same message; null if the record is new. */
    @Nullable
    SchedulePosition earlier(PreparedRecord record, long nowMs) throws IOException {
        PreparedAttempt attempt = PreparedAttempt.parseFrom(get(attemptKey(record.fingerprint())));
        boolean isOld = attempt.hasCommitMs() && nowMs - attempt.getCommitMs() > REPEAT_AFTER_COMMIT_MS;
        return attempt.hasNumber() && !isOld ? SchedulePosition.prepared(attempt.getNumber()) : null;
    }

    /** Null if there was none, or if another one has replaced it. */
    @Nullable
    PreparedDecision decision(long number) throws IOException {
        PreparedDecision decision = PreparedDecision.parseFrom(get(decisionKey(number)));
        return decision.hasNumber() && decision.getNumber() == number ? decision : null;
    }

    void prepared(long number, PreparedRecord record) {
        changed.put(
                attemptKey(record.fingerprint()),
                PreparedAttempt.newBuilder().setNumber(number).build().toByteString());
    }

    /** @param outcome null if the record leaves a copy of its topic, which does not learn the decision */
    void removed(long number, PreparedRecord record, PreparedDecision.@Nullable Builder outcome, long nowMs)
            throws IOException {
        PreparedDecision replaced = PreparedDecision.parseFrom(get(decisionKey(number)));
        if (replaced.getCommitted()) {
            forgetAttempt(replaced.getNumber(), replaced.getFingerprint());
        }
        ByteString fingerprint = record.fingerprint();
        if (outcome != null && outcome.getCommitted()) {
            changed.put(
                    attemptKey(fingerprint),
                    PreparedAttempt.newBuilder()
                            .setNumber(number)
                            .setCommitMs(nowMs)
                            .build()
                            .toByteString());
        } else {
            forgetAttempt(number, fingerprint);
        }
        changed.put(
                decisionKey(number),
                outcome == null
                        ? ByteString.EMPTY
                        : outcome.setNumber(number)
                                .setMessageId(record.messageId())
                                .setFingerprint(fingerprint)
                                .build()
                                .toByteString());
    }

    private void forgetAttempt(long number, ByteString fingerprint) throws IOException {
        ByteString key = attemptKey(fingerprint);
        if (PreparedAttempt.parseFrom(get(key)).getNumber() == number) {
            changed.put(key, ByteString.EMPTY);
        }
    }

    private ByteString get(ByteString key) throws IOException {
        ByteString row = changed.get(key);
        if (row != null) {
            return row;
        }
        byte[] stored = rows.get(encode(key));
        return stored == null ? ByteString.EMPTY : ByteString.copyFrom(stored);
    }

    private static ByteString decisionKey(long number) {
        return ByteString.copyFrom(new byte[] {DECISION, (byte) (number >> Byte.SIZE), (byte) number});
    }

    private static ByteString attemptKey(ByteString fingerprint) {
        return ByteString.copyFrom(new byte[] {ATTEMPT}).concat(fingerprint);
    }

    private byte[] encode(ByteString key) {
        return rows.key(key.size()).put(key.asReadOnlyByteBuffer()).array();
    }
}
