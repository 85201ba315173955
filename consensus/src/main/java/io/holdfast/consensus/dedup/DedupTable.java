package io.holdfast.consensus.dedup;

import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.internal.v1.DedupState;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.UncommittedIdsRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The message ids that a partition knows. Replicated state: only the apply thread changes it, and checkpoints store it. Not thread-safe.
 *
 * <p>The ids are on disk ({@link DedupRows}); memory holds only those of open transactions. An id counts as known for the deduplication window of the
 * command that looks it up, measured by the partition's clock. Ids are removed, oldest first, if they are older than the window of the
 * command that added the latest ids, or if there are more than {@link #KNOWN_MAX}. All replicas remove the same ids.
 */
public final class DedupTable implements ReplicatedTable {
    /** Most ids that a partition remembers. */
    public static final long KNOWN_MAX = 1_000_000;

    public static final TableType<DedupTable> TYPE = new TableType<>(5, rows -> new DedupTable(rows, KNOWN_MAX));

    private static final int FORGOTTEN_AT_ONCE = 2_000;
    private static final int UNCOMMITTED_HEAP_BYTES = 300;

    private final DedupRows rows;
    private final long knownMax;
    /** Ids added by the entry that is being applied. */
    private final Map<MessageId, KnownId> added = new LinkedHashMap<>();

    private final UncommittedIds uncommitted;
    /** Whether the head row may have uncommitted ids. */
    private boolean hadUncommitted;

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
        uncommitted = new UncommittedIds(state.getUncommittedList());
        hadUncommitted = uncommitted.size() > 0;
    }

    @Override
    public void store(ComponentRows to, Update checkpoint) {
        hadUncommitted |= uncommitted.size() > 0;
        if (nextNumber > 0 || hadUncommitted) {
            DedupState state = DedupState.newBuilder()
                    .setNextNumber(nextNumber)
                    .setFloor(floor)
                    .addAllUncommitted(uncommitted.rows())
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

    /** Finds the record with this id if it was stored within the window, or is uncommitted. Returns null for {@link MessageId#NONE}. */
    public @Nullable KnownId find(MessageId id, long nowMs, long windowMs) throws IOException {
        if (id.isNone()) {
            return null;
        }
        UncommittedIds.Entry open = uncommitted.find(id);
        if (open != null) {
            return open.record();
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

    /** Adds an id whose window begins when its transaction commits. An abort forgets it. */
    public void addUncommitted(
            TransactionKey transaction, MessageId id, long windowMs, long offset, @Nullable Long dueMs) {
        if (!id.isNone()) {
            uncommitted.add(transaction, new KnownId(0, id, 0, offset, dueMs), windowMs);
        }
    }

    /** Whether another open transaction has the id. Only its end decides whether a further record with that id is a duplicate. */
    public boolean isUndecided(MessageId id, @Nullable TransactionKey writer) {
        UncommittedIds.Entry open = uncommitted.find(id);
        return open != null && !open.transaction().equals(writer);
    }

    public int uncommittedCount() {
        return uncommitted.size();
    }

    @Override
    public void transactionEnded(TransactionEnd end, AppliedEntry entry) throws IOException {
        UncommittedIdsRow ids = uncommitted.end(TransactionKey.of(end));
        if (end.getCommit()) {
            ids.getIdsList().stream()
                    .map(KnownId::of)
                    .forEach(id -> add(id.id(), entry.nowMs(), id.offset(), id.dueMs()));
            flush(entry.nowMs(), ids.getWindowMs());
        }
    }

    @Override
    public long heapBytes() {
        return (long) uncommitted.size() * UNCOMMITTED_HEAP_BYTES;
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
