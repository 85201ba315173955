package io.holdfast.consensus.stream;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.internal.v1.BitmapRow;
import java.io.IOException;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of offsets in rows, with a bit for each. Memory has only the number of offsets in each block. Not thread-safe. */
final class OffsetBitmap {
    static final long NONE = Long.MAX_VALUE;
    private static final int BLOCK = 1 << 14;

    final RowCache<Long, BitSet> blocks;
    private final NavigableMap<Long, Integer> counts = new TreeMap<>();
    private long size;

    OffsetBitmap(ComponentRows rows, char kind, BitmapRow stored) {
        blocks = new RowCache<>(
                rows,
                kind,
                new RowCache.Codec<>(
                        Longs::toByteArray, BitSet::valueOf, BitSet::toByteArray, bits -> BLOCK / Byte.SIZE));
        for (int i = 0; i < stored.getBlocksCount(); i++) {
            counts.put(stored.getBlocks(i), stored.getCounts(i));
            size += stored.getCounts(i);
        }
    }

    /** @param offset not in the set */
    void add(long offset) throws IOException {
        blocks.change(offset / BLOCK).set(bit(offset));
        counts.merge(offset / BLOCK, 1, Integer::sum);
        size++;
    }

    /** @param offset in the set */
    void remove(long offset) throws IOException {
        blocks.change(offset / BLOCK).clear(bit(offset));
        counts.computeIfPresent(offset / BLOCK, (block, count) -> count == 1 ? null : count - 1);
        size--;
    }

    boolean has(long offset) throws IOException {
        return offset >= 0
                && counts.containsKey(offset / BLOCK)
                && blocks.get(offset / BLOCK).get(bit(offset));
    }

    /** The first offset from this one on, or {@link #NONE}. */
    long next(long from) throws IOException {
        for (Long block = counts.ceilingKey(from / BLOCK); block != null; block = counts.higherKey(block)) {
            int found = blocks.get(block).nextSetBit(block == from / BLOCK ? bit(from) : 0);
            if (found >= 0) {
                return block * BLOCK + found;
            }
        }
        return NONE;
    }

    long countFrom(long from) throws IOException {
        long block = from / BLOCK;
        long count = counts.containsKey(block)
                ? blocks.get(block).get(bit(from), BLOCK).cardinality()
                : 0;
        for (int later : counts.tailMap(block, false).values()) {
            count += later;
        }
        return count;
    }

    /** An offset up to this one, from which on the set has none before this one. */
    long endBefore(long offset) {
        Long block = counts.floorKey(offset / BLOCK);
        return block == null ? 0 : Math.min(offset, (block + 1) * BLOCK);
    }

    long size() {
        return size;
    }

    BitmapRow row() {
        return BitmapRow.newBuilder()
                .addAllBlocks(counts.keySet())
                .addAllCounts(counts.values())
                .build();
    }

    private static int bit(long offset) {
        return (int) (offset % BLOCK);
    }
}
