package io.holdfast.consensus.queue;

import java.util.LinkedHashMap;
import java.util.Map;

/** Caches the {@link HeldKeys#hash hashes} of the keys of a partition's records, 8 bytes each. Not thread-safe; reads from disk. */
final class KeyHashCache {
    /** For a record without a key, and for an offset without a record. */
    static final long NO_KEY = 1;

    private static final int CHUNK_RECORDS = 128;
    private static final int CHUNK_BYTES = CHUNK_RECORDS * Long.BYTES + 100;

    private final RecordCache.View records;
    /** By number, the least recently used first. A hash is 0 until its record has been read. */
    private final Map<Long, long[]> chunks = new LinkedHashMap<>(16, 0.75f, true);

    private long bytesRead;

    KeyHashCache(RecordCache.View records) {
        this.records = records;
    }

    long at(long offset) {
        long[] chunk = chunks.computeIfAbsent(offset / CHUNK_RECORDS, number -> new long[CHUNK_RECORDS]);
        int place = (int) (offset % CHUNK_RECORDS);
        if (chunk[place] == 0) {
            RecordCache.Found found = records.at(offset);
            byte[] key = found == null ? null : found.record().key();
            chunk[place] = key == null ? NO_KEY : HeldKeys.hash(key);
            bytesRead += found == null ? 0 : RecordCache.size(found.record());
        }
        return chunk[place];
    }

    /** The next offset that may have a record. */
    long after(long offset) {
        return Math.max(offset + 1, records.endOfGap(offset));
    }

    /** The size of all records that were read so far. */
    long bytesRead() {
        return bytesRead;
    }

    /** Drops the hashes below an offset, and those that exceed a size. */
    void shrink(long floor, long bytesMax) {
        chunks.keySet().removeIf(number -> number < floor / CHUNK_RECORDS || bytes() > bytesMax);
    }

    long bytes() {
        return (long) chunks.size() * CHUNK_BYTES;
    }
}
