package io.holdfast.consensus.queue;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.queue.state.StatusRange;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The first unsettled offsets of each key of one group in one partition. The index reads the backlog once, as far as members need it. A key
 * lists only its share of {@link #OFFSETS_MAX} offsets, and remembers where its list ends. So memory depends on the number of keys, and not
 * on the length of their backlogs. A pass that continues one list also continues all others that end on its way.
 *
 * <p>Lists can contain settled offsets, until a reader meets them. The index is invalid once settled records become ready again. Not
 * thread-safe; reads from disk.
 */
final class OffsetsByKey {
    static final int KEYS_MAX = 100_000;

    private static final int OFFSETS_MAX = 100_000;
    /** Replaces both limits while the node lacks memory. */
    private static final int MAX_IN_SHORTAGE = 2_000;

    private static final int LIST_MIN = 2;
    private static final int LIST_MAX = 2_000;
    private static final int PASS_RECORDS_MIN = 1024;
    private static final long PASS_BYTES = 4 << 20;
    private static final int KEY_BYTES = 260;
    private static final int OFFSET_BYTES = 48;

    private final KeyHashCache hashes;
    private final Map<Long, Key> byHash = new HashMap<>();
    private final NavigableMap<Long, Key> byFirst = new TreeMap<>();
    /** Records without a key, and offsets without a record. */
    private final RangeSet<Long> unkeyed = TreeRangeSet.create();

    private long end;
    private long listed;
    private boolean isMemoryShort;

    /** A key that may have unsettled records. */
    static final class Key {
        final long hash;
        private final Deque<Long> offsets = new LinkedList<>();
        /** The key has no unsettled record before this one. */
        private long first;
        /** The list has all unsettled records before this offset. */
        private long listEnd;

        private long last;
        /** Listed records that later ones may pass. They do not count against the key's share. */
        private int passed;

        private Key(long hash, long first) {
            this.hash = hash;
            this.first = first;
            listEnd = first;
        }

        long first() {
            return first;
        }

        long listEnd() {
            return listEnd;
        }

        List<Long> offsetsAfter(long offset) {
            return offsets.stream().filter(other -> other > offset).toList();
        }
    }

    OffsetsByKey(KeyHashCache hashes) {
        this.hashes = hashes;
    }

    /** Reads some records from an offset on, which is at most {@link #end}. Returns how many. */
    int pass(long from, GroupBacklog backlog) {
        int max = Math.max(PASS_RECORDS_MIN, byHash.size()); // each pass also visits all keys
        long bytesMax = hashes.bytesRead() + PASS_BYTES;
        long until = from < end ? Math.min(end, backlog.end()) : backlog.end();
        long offset = from;
        int count = 0;
        try {
            for (StatusRange range : backlog.unsettled(from, until, max)) {
                for (offset = Math.max(offset, range.from()); offset < range.to(); count++) {
                    if (hashes.bytesRead() >= bytesMax || (offset >= end && isFull())) {
                        return count;
                    }
                    offset = add(offset, from);
                }
            }
            offset = count == 0 ? Math.max(from, until) : offset;
            return count;
        } finally { // the records before a damaged one count
            endPass(from, offset);
        }
    }

    /** Returns the next offset to read. */
    private long add(long offset, long passFrom) {
        long hash = hashes.at(offset);
        if (hash == KeyHashCache.NO_KEY) {
            long next = hashes.after(offset);
            unkeyed.add(Range.closedOpen(offset, next));
            return next;
        }
        Key key = byHash.get(hash);
        if (key == null) {
            key = new Key(hash, offset);
            byHash.put(hash, key);
            byFirst.put(offset, key);
        }
        if (key.listEnd <= offset && (key.listEnd >= passFrom || key.listEnd > key.last)) {
            key.offsets.add(offset);
            key.listEnd = offset + 1;
            listed++;
        }
        key.last = Math.max(key.last, offset);
        return offset + 1;
    }

    private void endPass(long from, long until) {
        end = Math.max(end, until);
        int share = share();
        for (Key key : byHash.values()) {
            if (key.listEnd >= from) {
                key.listEnd = Math.max(key.listEnd, until);
            }
            for (; key.offsets.size() - key.passed > share; listed--) {
                key.listEnd = key.offsets.removeLast();
            }
        }
    }

    private int share() {
        int all = isMemoryShort ? MAX_IN_SHORTAGE : OFFSETS_MAX;
        return Math.max(LIST_MIN, Math.min(LIST_MAX, all / Math.max(1, byHash.size())));
    }

    /** The next key in the order of their first unsettled records; null if there is none. Forgets the settled records on its way. */
    @Nullable
    Key after(long offset, GroupBacklog backlog) {
        for (var next = byFirst.higherEntry(offset); next != null; next = byFirst.higherEntry(offset)) {
            Key key = next.getValue();
            for (; !key.offsets.isEmpty() && backlog.isSettled(key.offsets.getFirst()); listed--) {
                key.offsets.removeFirst();
            }
            if (key.offsets.isEmpty() ? key.listEnd <= key.last : key.offsets.getFirst() == key.first) {
                return key;
            }
            byFirst.remove(key.first);
            if (key.offsets.isEmpty()) {
                byHash.remove(key.hash);
            } else {
                key.first = key.offsets.getFirst();
                byFirst.put(key.first, key);
            }
        }
        return null;
    }

    /** The first unsettled record of a key that later ones may not pass; null if the list has none. */
    @Nullable
    StatusRange head(Key key, GroupBacklog backlog) {
        key.passed = 0;
        for (Iterator<Long> offsets = key.offsets.iterator(); offsets.hasNext(); ) {
            long offset = offsets.next();
            if (backlog.isSettled(offset)) {
                offsets.remove();
                listed--;
            } else if (backlog.policy().letsPass(backlog.status(offset))) {
                key.passed++;
            } else {
                return new StatusRange(offset, offset + 1, backlog.status(offset));
            }
        }
        return null;
    }

    /** Whether the list of a key is short, and a pass from its end would continue it. */
    boolean needsPass(Key key) {
        return key.listEnd <= key.last && key.offsets.size() - key.passed < share() / 2;
    }

    /** The first unsettled records without a key from an offset on; empty if there are none. */
    List<StatusRange> unkeyedFrom(long offset, GroupBacklog backlog) {
        while (true) {
            Iterator<Range<Long>> ranges = unkeyed.subRangeSet(
                            Range.closedOpen(offset, Math.max(offset, backlog.end())))
                    .asRanges()
                    .iterator();
            if (!ranges.hasNext()) {
                return List.of();
            }
            Range<Long> range = ranges.next();
            List<StatusRange> found = backlog.unsettled(range.lowerEndpoint(), range.upperEndpoint(), PASS_RECORDS_MIN);
            if (!found.isEmpty()) {
                return found;
            }
            unkeyed.remove(range);
        }
    }

    @Nullable
    Key keyOf(long offset) {
        return byHash.get(hashes.at(offset));
    }

    /** The index knows the keys of all unsettled records before this offset. */
    long end() {
        return end;
    }

    boolean isFull() {
        return entries() >= (isMemoryShort ? MAX_IN_SHORTAGE : KEYS_MAX);
    }

    private int entries() {
        return byHash.size() + unkeyed.asRanges().size();
    }

    void setMemoryShort(boolean isShort) {
        if (isShort != isMemoryShort) {
            isMemoryShort = isShort;
            endPass(end, end);
        }
    }

    long bytes() {
        return (long) entries() * KEY_BYTES + listed * OFFSET_BYTES;
    }
}
