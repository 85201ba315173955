package io.holdfast.subject;

import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The value that chooses the partition of a record: its key, then its subject, then its message id. All writers must agree on it. */
public final class PlacingKey {
    private PlacingKey() {}

    /** Null if the record has none of them. Each supplier is asked only if the record lacks what comes before. */
    public static byte @Nullable [] of(
            byte @Nullable [] key, Supplier<@Nullable Subject> subject, Supplier<byte @Nullable []> messageId) {
        Subject found = key == null ? subject.get() : null;
        return key == null && found == null ? messageId.get() : of(key, found);
    }

    /** For a writer that keeps the order of records with neither: they all get the empty key. */
    public static byte[] of(byte @Nullable [] key, @Nullable Subject subject) {
        if (key != null) {
            return key;
        }
        return subject == null ? new byte[0] : subject.toString().getBytes(StandardCharsets.UTF_8);
    }
}
