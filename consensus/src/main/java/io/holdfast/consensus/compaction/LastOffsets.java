package io.holdfast.consensus.compaction;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.dedup.MessageId;
import java.util.Arrays;

/**
 * The last offset of each key, in a hash table of fixed size with open addressing and 24 bytes per slot. A key is identified by the first
 * 128 bits of its SHA-256, so that nobody can construct two keys with the same hash. One thread.
 */
public final class LastOffsets {
    private static final int PLACE_LONGS = 3;
    private static final double LOAD_MAX = 0.75;

    private final long[] table;
    private final int places;
    private final int keysMax;
    private int keys;

    /** @param bytes memory to use; at least enough for one key */
    public LastOffsets(long bytes) {
        places = (int) Math.min(Integer.MAX_VALUE / PLACE_LONGS - 1, Math.max(2, bytes / (PLACE_LONGS * Long.BYTES)));
        table = new long[places * PLACE_LONGS];
        keysMax = Math.max(1, (int) (places * LOAD_MAX));
    }

    /** The size of a table that so many keys fill by half. */
    static long bytesFor(long keys) {
        return 2 * Longs.constrainToRange(keys, 1, Integer.MAX_VALUE) * PLACE_LONGS * Long.BYTES;
    }

    public void clear() {
        Arrays.fill(table, 0);
        keys = 0;
    }

    /** Stores the offset of a key's record. Returns false, without a change, if there is no room for another key. */
    boolean put(byte[] key, long offset) {
        MessageId hash = MessageId.of(key);
        int at = place(hash);
        if (table[at + 2] == 0) {
            if (keys == keysMax) {
                return false;
            }
            keys++;
            table[at] = hash.high();
            table[at + 1] = hash.low();
        }
        table[at + 2] = offset + 1; // 0 marks an empty slot
        return true;
    }

    /** The last stored offset of a key; -1 if there is none. */
    long get(byte[] key) {
        return table[place(MessageId.of(key)) + 2] - 1;
    }

    /** The slot that contains the hash, or the one for inserting it. */
    private int place(MessageId hash) {
        int place = (int) Long.remainderUnsigned(hash.high(), places);
        while (true) {
            int at = place * PLACE_LONGS;
            if (table[at + 2] == 0 || (table[at] == hash.high() && table[at + 1] == hash.low())) {
                return at;
            }
            place = place + 1 == places ? 0 : place + 1;
        }
    }
}
