package io.holdfast.storage.journal;

import io.holdfast.storage.log.Checksums;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Parses the records of a {@link Batch}. */
final class BatchRecords {
    private BatchRecords() {}

    sealed interface Parsed {
        UUID group();
    }

    /** @param position of its checksum in the batch, which the data follows */
    record Entry(
            UUID group,
            long index,
            long term,
            long previousTerm,
            boolean isMembers,
            boolean lacksPayload,
            int position,
            int length)
            implements Parsed {
        /** The bits in which the checksum of the data differs from the stored one. */
        int checksumError(ByteBuffer batch) {
            return batch.getInt(position) ^ Checksums.crc32c(batch.slice(position + Batch.CHECKSUM_BYTES, length));
        }

        int end() {
            return position + Batch.CHECKSUM_BYTES + length;
        }
    }

    record Truncate(UUID group, long from) implements Parsed {}

    record Reset(UUID group, long index, long term) implements Parsed {}

    record End(UUID group, long index, long term) implements Parsed {}

    record Vote(UUID group, long term, @Nullable String candidate) implements Parsed {}

    record Delete(UUID group) implements Parsed {}

    /**
     * @param batch from its magic on
     * @throws IllegalArgumentException if a record is of an unknown kind, or does not fit the batch
     */
    static List<Parsed> of(ByteBuffer batch) {
        List<Parsed> records = new ArrayList<>();
        ByteBuffer bytes = batch.duplicate().position(Batch.HEADER_BYTES);
        try {
            while (bytes.hasRemaining()) {
                records.add(next(bytes));
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("an incomplete record", e);
        }
        return records;
    }

    private static Parsed next(ByteBuffer bytes) {
        int number = bytes.get();
        Batch.Kind kind = Batch.Kind.of(number);
        if (kind == null) {
            throw new IllegalArgumentException("a record of kind " + number);
        }
        UUID group = new UUID(bytes.getLong(), bytes.getLong());
        return switch (kind) {
            case ENTRY, ENTRY_WITHOUT_PAYLOAD -> entry(group, kind, bytes);
            case TRUNCATE -> new Truncate(group, bytes.getLong());
            case RESET -> new Reset(group, bytes.getLong(), bytes.getLong());
            case END -> new End(group, bytes.getLong(), bytes.getLong());
            case VOTE -> new Vote(group, bytes.getLong(), name(bytes));
            case DELETE -> new Delete(group);
        };
    }

    private static Entry entry(UUID group, Batch.Kind kind, ByteBuffer bytes) {
        long index = bytes.getLong();
        long term = bytes.getLong();
        long previousTerm = bytes.getLong();
        boolean isMembers = bytes.get() != 0;
        int length = bytes.getInt();
        if (length < 0 || length > bytes.remaining() - Batch.CHECKSUM_BYTES) {
            throw new IllegalArgumentException("an entry of " + length + " bytes");
        }
        boolean lacksPayload = kind == Batch.Kind.ENTRY_WITHOUT_PAYLOAD;
        Entry entry = new Entry(group, index, term, previousTerm, isMembers, lacksPayload, bytes.position(), length);
        bytes.position(entry.end());
        return entry;
    }

    private static @Nullable String name(ByteBuffer bytes) {
        short length = bytes.getShort();
        if (length < 0) {
            return null;
        }
        byte[] name = new byte[length];
        bytes.get(name);
        return new String(name, StandardCharsets.UTF_8);
    }
}
