package io.holdfast.consensus.dedup;

import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.internal.v1.DedupState;
import io.holdfast.internal.v1.DiscardedIds;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.UncommittedIdsRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The message ids that a partition knows. Replicated state: only the apply thread changes it, and checkpoints store it. Not thread-safe.
 *
 * <p>The ids are on disk ({@link DedupRows}); memory holds only those of open transactions. An id counts as known for the deduplication window of the
 * command that looks it up, measured by the partition's clock. Ids are removed, oldest first, if they are older than the window of the
 * command that added the latest ids. All replicas remove the same ids.
 */
public final class DedupTable implements ReplicatedTable {
    /** Most ids that a partition remembers until {@link #keepAll}. Entries from below feature level 6 must keep their effect. */
    private static final long KNOWN_MAX = 1_000_000;

    public static final TableType<DedupTable> TYPE = new TableType<>(5, rows -> new DedupTable(rows, KNOWN_MAX));

    /** Most ids of a {@link Page}. */
    public static final int PAGE_IDS_MAX = 1_000;

    /** This and the next three bound the time for which the table holds the state lock, and the heap that it needs. */
    private static final int FORGOTTEN_AT_ONCE = 2_000;

    private static final int DELETED_AT_ONCE = 100_000;
    private static final int COPIED_AT_ONCE = 2_000;
    private static final int SCANNED_PER_PAGE = 10_000;
    private static final int UNCOMMITTED_HEAP_BYTES = 300;

    private final DedupRows rows;
    private final long knownMax;
    /** Ids added by the entry that is being applied. */
    private final Map<MessageId, KnownId> added = new LinkedHashMap<>();

    private final UncommittedIds uncommitted;
    /** Whether the head row may have uncommitted ids. */
    private boolean hadUncommitted;

    private final List<DiscardedIds> discarded;
    private boolean keepsAll;
    private long nextNumber;
    private long floor;
    /** The floor in the checkpoint that was stored last, or is being stored. */
    private long storedFloor;
    /** The next number when rows were deleted last. */
    private long numberAtDeletion;

    DedupTable(ComponentRows stored, long knownMax) throws IOException {
        rows = new DedupRows(stored);
        this.knownMax = knownMax;
        DedupState state = rows.state();
        nextNumber = state.getNextNumber();
        numberAtDeletion = nextNumber;
        floor = state.getFloor();
        keepsAll = state.getKeepsAll();
        discarded = new ArrayList<>(state.getDiscardedList());
        uncommitted = new UncommittedIds(state.getUncommittedList());
        hadUncommitted = uncommitted.size() > 0;
    }

    @Override
    public void store(ComponentRows to, Update checkpoint) {
        hadUncommitted |= uncommitted.size() > 0;
        if (nextNumber > 0 || hadUncommitted || keepsAll) {
            DedupState state = DedupState.newBuilder()
                    .setNextNumber(nextNumber)
                    .setFloor(floor)
                    .addAllUncommitted(uncommitted.rows())
                    .setKeepsAll(keepsAll)
                    .addAllDiscarded(discarded)
                    .build();
            to.put(checkpoint, to.headKey(), state);
            storedFloor = floor;
        }
    }

    /** The checkpoint itself cannot delete the rows: an id may be added again before it is written. */
    @Override
    public void checkpointStored() throws IOException {
        rows.deleteBelow(storedFloor, DELETED_AT_ONCE + nextNumber - numberAtDeletion);
        numberAtDeletion = nextNumber;
    }

    /** Ids with lower numbers are removed. */
    long floor() {
        return floor;
    }

    // ---- apply

    /** From now on, only their age removes ids. */
    public void keepAll() {
        keepsAll = true;
    }

    /** Finds the record with this id if it was stored within the window, or is uncommitted. Returns null for {@link MessageId#NONE}. */
    public @Nullable KnownId find(MessageId id, long nowMs, long windowMs) throws IOException {
        if (id.isNone()) {
            return null;
        }
        UncommittedIds.Entry open = uncommitted.find(id);
        if (open != null) {
            return open.record();
        }
        KnownId known = newest(id);
        return known == null || nowMs - known.appendMs() >= windowMs ? null : known;
    }

    private @Nullable KnownId newest(MessageId id) throws IOException {
        KnownId known = added.get(id);
        if (known == null) {
            known = rows.newest(id, floor, nextNumber);
        }
        return known == null || isDiscarded(known) ? null : known;
    }

    private boolean isDiscarded(KnownId known) {
        for (DiscardedIds ids : discarded) {
            if (known.number() < ids.getUntilNumber()
                    && (known.dueMs() != null || known.offset() >= ids.getFromOffset())) {
                return true;
            }
        }
        return false;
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

    /** Ends an entry: writes the ids that it added, and removes a limited number of old ones. */
    public void flush(long nowMs, long windowMs) throws IOException {
        if (added.isEmpty()) {
            return;
        }
        long[] keep = {keepsAll ? floor : Math.max(floor, nextNumber - knownMax)};
        int[] left = {FORGOTTEN_AT_ONCE + (keepsAll ? added.size() : 0)}; // large entries must not outrun the removal
        rows.put(List.copyOf(added.values()));
        added.clear();
        rows.scan(keep[0], known -> {
            if (known.number() >= nextNumber || nowMs - known.appendMs() < windowMs || left[0]-- == 0) {
                return false;
            }
            keep[0] = known.number() + 1;
            return true;
        });
        floor = keep[0];
        discarded.removeIf(ids -> ids.getUntilNumber() <= floor);
    }

    // ---- backups and mirrors

    /**
     * Some of the known ids.
     *
     * @param next the number at which the next page begins; 0 after the last page
     */
    public record Page(List<KnownId> ids, long next) {}

    /** The wanted ids from a number on. A page can be empty although another follows. */
    public Page page(long fromNumber, Predicate<KnownId> isWanted) throws IOException {
        List<KnownId> ids = new ArrayList<>();
        long first = Math.max(floor, fromNumber);
        long[] next = {0};
        if (first < nextNumber) {
            rows.scan(first, known -> {
                if (known.number() >= nextNumber) {
                    return false;
                }
                if (ids.size() == PAGE_IDS_MAX || known.number() - first >= SCANNED_PER_PAGE) {
                    next[0] = known.number();
                    return false;
                }
                if (isWanted.test(known) && !isDiscarded(known)) {
                    ids.add(known);
                }
                return true;
            });
        }
        return new Page(ids, next[0]);
    }

    /** Whether {@link #copy} would add this id. */
    public boolean lacks(KnownId original) throws IOException {
        KnownId known = newest(original.id());
        return known == null || known.appendMs() < original.appendMs();
    }

    /** Adds ids of the partition's original, with their times, unless it knows later ones. End the entry with {@link #flush}. */
    public void copy(List<KnownId> originals, long nowMs, long windowMs) throws IOException {
        keepAll();
        for (KnownId original : originals) {
            if (lacks(original)) {
                add(original.id(), original.appendMs(), original.offset(), original.dueMs());
            }
            if (added.size() >= COPIED_AT_ONCE) {
                flush(nowMs, windowMs);
            }
        }
    }

    /** The partition has lost its records from this offset on, and its scheduled ones. Before {@link #keepAll}, it forgets all ids. */
    public void discard(long fromOffset) {
        if (keepsAll) {
            discarded.add(DiscardedIds.newBuilder()
                    .setUntilNumber(nextNumber)
                    .setFromOffset(fromOffset)
                    .build());
        } else {
            floor = nextNumber;
        }
    }
}
