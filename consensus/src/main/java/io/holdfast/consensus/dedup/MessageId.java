package io.holdfast.consensus.dedup;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

/**
 * A message id, represented by the first 128 bits of its SHA-256, so that nobody can construct two ids with the same value.
 *
 * @param high zero only if there is no id; then {@code low} is zero too
 */
public record MessageId(long high, long low) {
    public static final int BYTES = 2 * Long.BYTES;

    /** Stands for a record without an id. */
    public static final MessageId NONE = new MessageId(0, 0);

    public static MessageId of(byte[] id) {
        try {
            ByteBuffer hash =
                    ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(id));
            return new MessageId(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Of the record's id and its {@link HeaderNames#ID_VARIANT}. */
    public static MessageId of(LogRecord record) {
        byte[] id = record.header(HeaderNames.MESSAGE_ID);
        byte[] variant = record.header(HeaderNames.ID_VARIANT);
        return id == null ? NONE : of(variant == null ? id : Bytes.concat(id, new byte[1], variant));
    }

    public static MessageId read(ByteBuffer from) {
        return new MessageId(from.getLong(), from.getLong());
    }

    /** Reverses {@link #join}. */
    public static List<MessageId> split(ByteString hashes) {
        List<MessageId> ids = new ArrayList<>();
        ByteBuffer from = hashes.asReadOnlyByteBuffer();
        while (from.remaining() >= BYTES) {
            ids.add(read(from));
        }
        return ids;
    }

    public static ByteString join(List<MessageId> ids) {
        ByteBuffer hashes = ByteBuffer.allocate(ids.size() * BYTES);
        ids.forEach(id -> id.write(hashes));
        return UnsafeByteOperations.unsafeWrap(hashes.flip());
    }

    public void write(ByteBuffer to) {
        to.putLong(high).putLong(low);
    }

    public boolean isNone() {
        return high == 0 && low == 0;
    }
}
