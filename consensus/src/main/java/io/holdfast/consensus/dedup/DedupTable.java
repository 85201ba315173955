package io.holdfast.consensus.dedup;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.DedupState;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The message ids that a partition knows. Replicated state: only the apply thread changes it, and checkpoints store it. Not thread-safe.
 *
 * <p>The ids are on disk ({@link DedupRows}); memory holds only two numbers. An id counts as known for the deduplication window of the
 * command that looks it up, measured by the partition's clock. Ids are removed, oldest first, if they are older than the window of the
 * command that added the latest ids, or if there are more than {@link #KNOWN_MAX}. All replicas remove the same ids.
 */
public final class DedupTable implements ReplicatedTable {
    /** Most ids that a partition remembers. */
    public static final long KNOWN_MAX = 1_000_000;

    public static final TableType<DedupTable> TYPE = new TableType<>(5, rows -> new DedupTable(rows, KNOWN_MAX));

    private static final int FORGOTTEN_AT_ONCE = 2_000;

    private final DedupRows rows;
    private final long knownMax;
    /** Ids added by the entry that is being applied. */
    private final Map<MessageId, KnownId> added = new LinkedHashMap<>();

    private long nextNumber;
    private long floor;
    /** The floor in the checkpoint that was stored last, or is being stored. */
    private long storedFloor;

    DedupTable(ComponentRows stored, long knownMax) throws IOException {
        rows = new DedupRows(stored);
        this.knownMax = knownMax;
        DedupState state = rows.state();
        nextNumber = state.getNextNumber();
        floor = state.getFloor();
    }

    @Override
    public void store(ComponentRows to, Update checkpoint) {
        if (nextNumber > 0) {
            DedupState state = DedupState.newBuilder()
                    .setNextNumber(nextNumber)
                    .setFloor(floor)
                    .build();
            to.put(checkpoint, to.headKey(), state);
            storedFloor = floor;
        }
    }

    /** The checkpoint itself cannot delete the rows: an id may be added again before it is written. */
    @Override
    public void checkpointStored() throws IOException {
        if (storedFloor > 0) {
            rows.deleteBelow(storedFloor);
        }
    }

    /** Ids with lower numbers are removed. */
    long floor() {
        return floor;
    }

    // ---- apply

    /** Finds the record with this id if it was stored within the window. Returns null for {@link MessageId#NONE}. */
    public @Nullable KnownId find(MessageId id, long nowMs, long windowMs) throws IOException {
        if (id.isNone()) {
            return null;
        }
        KnownId known = added.get(id);
        if (known == null) {
            known = rows.newest(id, floor, nextNumber);
        }
        return known == null || nowMs - known.appendMs() >= windowMs ? null : known;
    }

    /** Whether one of these ids was stored within the window. */
    boolean knowsAny(List<MessageId> ids, long nowMs, long windowMs) throws IOException {
        for (MessageId id : ids) {
            if (find(id, nowMs, windowMs) != null) {
                return true;
            }
        }
        return false;
    }

    /** Adds an id. {@link #flush} writes its row. */
    public void add(MessageId id, long nowMs, long offset, @Nullable Long dueMs) {
        if (!id.isNone()) {
            added.put(id, new KnownId(nextNumber++, id, nowMs, offset, dueMs));
        }
    }

    public void forgetAll() {
        floor = nextNumber;
    }

    /** Ends an entry: writes the ids that it added, and removes a limited number of old ones. */
    public void flush(long nowMs, long windowMs) throws IOException {
        if (added.isEmpty()) {
            return;
        }
        rows.put(List.copyOf(added.values()));
        added.clear();
        long[] keep = {Math.max(floor, nextNumber - knownMax)};
        int[] left = {FORGOTTEN_AT_ONCE};
        rows.scan(keep[0], known -> {
            if (known.number() >= nextNumber || nowMs - known.appendMs() < windowMs || left[0]-- == 0) {
                return false;
            }
            keep[0] = known.number() + 1;
            return true;
        });
        floor = keep[0];
    }
}
