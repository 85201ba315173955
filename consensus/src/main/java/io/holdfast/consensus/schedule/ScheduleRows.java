package io.holdfast.consensus.schedule;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.internal.v1.ScheduleState;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored records of a partition's schedule, ordered by due time. Any thread.
 *
 * <p>A row is written before the checkpoint that counts it, and deleted by the first checkpoint without it. After a restart, a replica
 * therefore finds all rows that its checkpoint needs. It may also find later rows, which it ignores until it has applied their entries
 * again.
 */
final class ScheduleRows {
    private final ComponentRows rows;

    ScheduleRows(ComponentRows rows) {
        this.rows = rows;
    }

    /** Counters of the schedule, as of the last checkpoint. */
    ScheduleState state() throws IOException {
        byte[] state = rows.get(rows.headKey());
        return state == null ? ScheduleState.getDefaultInstance() : ScheduleState.parseFrom(state);
    }

    /**
     * Identifies a row.
     *
     * @param arrival increases with each row. It is the number of the position, unless the record is a copy that has kept its number
     */
    record Key(SchedulePosition position, long arrival) {
        Key(SchedulePosition position) {
            this(position, position.number());
        }
    }

    /** Receives rows in order. */
    interface Visitor {
        /** Returns false to stop. */
        boolean visit(Key key, byte[] batch) throws IOException;
    }

    byte @Nullable [] get(Key key) throws IOException {
        return rows.get(encode(key));
    }

    /** Reads the rows from this position on. Those of {@link PreparedHistory} come last, and begin with a negative byte. */
    void scan(SchedulePosition from, Visitor visitor) throws IOException {
        rows.scan(
                rows.headKey(),
                encode(new Key(from)),
                (key, batch) -> key.get(key.position()) >= 0 && visitor.visit(decode(key), batch));
    }

    /** Writes rows ahead of the checkpoint. */
    void put(Map<Key, ByteString> batches) throws IOException {
        Update update = new Update();
        batches.forEach((key, batch) -> rows.put(update, encode(key), batch.toByteArray()));
        rows.writeAhead(update);
    }

    byte[] encode(Key key) {
        boolean isCopy = key.arrival != key.position.number();
        ByteBuffer bytes = rows.key((isCopy ? 3 : 2) * Long.BYTES)
                .putLong(key.position.dueMs())
                .putLong(key.position.number());
        return (isCopy ? bytes.putLong(key.arrival) : bytes).array();
    }

    private static Key decode(ByteBuffer bytes) {
        SchedulePosition position = new SchedulePosition(bytes.getLong(), bytes.getLong());
        return new Key(position, bytes.hasRemaining() ? bytes.getLong() : position.number());
    }
}
