package io.holdfast.consensus.dedup;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.internal.v1.MessageIdRow;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The place of the record with a known message id.
 *
 * @param number increases with each id that the partition stores
 * @param offset of the record; for a scheduled record, its number in the schedule
 * @param dueMs null if the record is in the log
 */
public record KnownId(
        long number,
        MessageId id,
        long appendMs,
        long offset,
        @Nullable Long dueMs) {
    public MessageIdRow.Builder toRow() {
        ByteBuffer hash = ByteBuffer.allocate(MessageId.BYTES);
        id.write(hash);
        MessageIdRow.Builder row = MessageIdRow.newBuilder()
                .setNumber(number)
                .setHash(UnsafeByteOperations.unsafeWrap(hash.flip()))
                .setAppendMs(appendMs)
                .setOffset(offset);
        return dueMs == null ? row : row.setDueMs(dueMs);
    }

    public static KnownId of(MessageIdRow row) {
        return new KnownId(
                row.getNumber(),
                MessageId.read(row.getHash().asReadOnlyByteBuffer()),
                row.getAppendMs(),
                row.getOffset(),
                row.hasDueMs() ? row.getDueMs() : null);
    }
}
