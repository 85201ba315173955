package io.holdfast.consensus.dedup;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.internal.v1.DedupState;
import io.holdfast.internal.v1.MessageIdRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored rows of a partition's known message ids. Each id gets a number. There is one row per number, with the id's hash and offset,
 * and one row per hash, with the latest number of that hash. A row also contains the previous number of its hash, so that a lookup can go
 * back from the latest number to a valid one. One thread at a time writes.
 *
 * <p>A row is written before the checkpoint that counts it, and never changes. After a restart there can therefore be rows that do not
 * count yet. A number stands for the same id on every replica.
 */
final class DedupRows {
    private static final byte BY_NUMBER = 0;
    private static final byte BY_HASH = 1;

    private static final int DELETED_PER_UPDATE = 1_000;

    private final ComponentRows rows;
    /** No row has a lower number. A scan from 0 would have to step over all that were just deleted. */
    private long firstNumber;

    DedupRows(ComponentRows rows) {
        this.rows = rows;
    }

    /** The range of known numbers, as of the last checkpoint. */
    DedupState state() throws IOException {
        byte[] state = rows.get(rows.headKey());
        return state == null ? DedupState.getDefaultInstance() : DedupState.parseFrom(state);
    }

    interface Visitor {
        /** Returns false to stop. */
        boolean visit(KnownId known) throws IOException;
    }

    /** The latest record with this id whose number is in [from, until). */
    @Nullable
    KnownId newest(MessageId id, long from, long until) throws IOException {
        long number = newest(id);
        while (number >= from) {
            MessageIdRow row = row(number);
            if (row == null || number < until) {
                return row == null ? null : KnownId.of(row);
            }
            number = previous(row);
        }
        return null;
    }

    private @Nullable MessageIdRow row(long number) throws IOException {
        byte[] row = rows.get(byNumber(number));
        return row == null ? null : MessageIdRow.parseFrom(row);
    }

    private static long previous(MessageIdRow row) {
        return row.hasPrevious() ? row.getPrevious() : -1;
    }

    private long newest(MessageId id) throws IOException {
        byte[] number = rows.get(byHash(id));
        return number == null ? -1 : ByteBuffer.wrap(number).getLong();
    }

    /** Passes the rows from this number on to the callback. */
    void scan(long from, Visitor visitor) throws IOException {
        rows.scan(numbers(), byNumber(from), (key, value) -> visitor.visit(KnownId.of(MessageIdRow.parseFrom(value))));
    }

    /** Writes rows ahead of the checkpoint, in the order of their numbers. Existing rows stay unchanged. */
    void put(List<KnownId> inOrder) throws IOException {
        Update update = new Update();
        Map<MessageId, Long> newest = new HashMap<>();
        for (KnownId one : inOrder) {
            Long before = newest.get(one.id());
            long previous = before == null ? newest(one.id()) : before;
            if (previous < one.number()) {
                MessageIdRow.Builder row = one.toRow();
                if (previous >= 0) {
                    row.setPrevious(previous);
                }
                rows.put(update, byNumber(one.number()), row.build());
                rows.put(update, byHash(one.id()), bytes(one.number()));
                newest.put(one.id(), one.number());
            }
        }
        rows.writeAhead(update);
    }

    /** Deletes the rows below this number, oldest first, until it has deleted about {@code idsMax} ids. A crash may bring them back. */
    void deleteBelow(long floor, long idsMax) throws IOException {
        for (long left = idsMax; left > 0 && firstNumber < floor; left -= DELETED_PER_UPDATE) {
            List<KnownId> oldest = new ArrayList<>();
            scan(
                    firstNumber,
                    known -> known.number() < floor && oldest.add(known) && oldest.size() < DELETED_PER_UPDATE);
            delete(oldest);
            firstNumber = oldest.size() < DELETED_PER_UPDATE
                    ? floor
                    : oldest.getLast().number() + 1;
        }
    }

    private void delete(List<KnownId> ids) throws IOException {
        Update update = new Update();
        for (KnownId known : ids) {
            rows.delete(update, byNumber(known.number()));
            if (newest(known.id()) == known.number()) {
                rows.delete(update, byHash(known.id()));
            }
        }
        rows.writeAhead(update);
    }

    // ---- keys

    private byte[] numbers() {
        return key(BY_NUMBER, 0).array();
    }

    private byte[] byNumber(long number) {
        return key(BY_NUMBER, Long.BYTES).putLong(number).array();
    }

    private byte[] byHash(MessageId id) {
        ByteBuffer key = key(BY_HASH, MessageId.BYTES);
        id.write(key);
        return key.array();
    }

    private ByteBuffer key(byte kind, int more) {
        return rows.key(1 + more).put(kind);
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
