package io.holdfast.consensus.retained;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.internal.v1.RetainedRow;
import io.holdfast.internal.v1.RetainedTableRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored rows of retained MQTT messages. Subjects are written as {@link io.holdfast.subject.SubjectKeys} does. Any thread.
 *
 * <pre>
 * (head)                      RetainedTableRow
 * 1, subject                  RetainedRow
 * 2, time of expiry, subject  empty
 * </pre>
 */
final class RetainedRows {
    private static final byte BY_SUBJECT = 1;
    private static final byte BY_EXPIRY = 2;

    private final ComponentRows rows;

    /**
     * @param storedExpireMs of the row that is replaced; 0 if there is none, or it never expires
     * @param after null deletes the row
     */
    record Change(long storedExpireMs, @Nullable RetainedRow after) {}

    interface SubjectVisitor {
        /** Returns false to stop. */
        boolean visit(byte[] subjectKey, byte[] row) throws IOException;
    }

    interface ExpiryVisitor {
        /** Returns false to stop. */
        boolean visit(long expireMs, String subject) throws IOException;
    }

    RetainedRows(ComponentRows rows) {
        this.rows = rows;
    }

    RetainedTableRow head() throws IOException {
        byte[] head = rows.get(rows.headKey());
        return head == null ? RetainedTableRow.getDefaultInstance() : RetainedTableRow.parseFrom(head);
    }

    @Nullable
    RetainedRow get(String subject) throws IOException {
        byte[] row = rows.get(bySubject(key(subject)));
        return row == null ? null : RetainedRow.parseFrom(row);
    }

    void scan(byte[] fromSubjectKey, SubjectVisitor visitor) throws IOException {
        rows.scan(prefix(BY_SUBJECT), bySubject(fromSubjectKey), (key, row) -> visitor.visit(rest(key, 1), row));
    }

    void scanExpiries(long fromMs, ExpiryVisitor visitor) throws IOException {
        rows.scan(
                prefix(BY_EXPIRY),
                byExpiry(fromMs, new byte[0]),
                (key, empty) -> visitor.visit(key.getLong(key.position() + 1), subject(rest(key, 1 + Long.BYTES))));
    }

    /** Writes all or nothing, without a flush. */
    void write(RetainedTableRow head, Map<String, Change> changes) throws IOException {
        Update update = new Update();
        changes.forEach((subject, change) -> {
            byte[] key = key(subject);
            if (change.storedExpireMs != 0) {
                rows.delete(update, byExpiry(change.storedExpireMs, key));
            }
            if (change.after != null && change.after.getExpireMs() != 0) {
                rows.put(update, byExpiry(change.after.getExpireMs(), key), new byte[0]);
            }
            rows.put(update, bySubject(key), change.after);
        });
        rows.put(update, rows.headKey(), head);
        rows.writeAhead(update);
    }

    static String subject(byte[] key) {
        return new String(key, StandardCharsets.UTF_8).replace('\0', '.');
    }

    private static byte[] key(String subject) {
        return subject.replace('.', '\0').getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] rest(ByteBuffer key, int skipped) {
        byte[] rest = new byte[key.remaining() - skipped];
        key.get(key.position() + skipped, rest);
        return rest;
    }

    private byte[] prefix(byte kind) {
        return rows.key(1).put(kind).array();
    }

    private byte[] bySubject(byte[] key) {
        return rows.key(1 + key.length).put(BY_SUBJECT).put(key).array();
    }

    private byte[] byExpiry(long expireMs, byte[] key) {
        return rows.key(1 + Long.BYTES + key.length)
                .put(BY_EXPIRY)
                .putLong(expireMs)
                .put(key)
                .array();
    }
}
