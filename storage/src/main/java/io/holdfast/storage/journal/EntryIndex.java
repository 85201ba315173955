package io.holdfast.storage.journal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Terms and places of consecutive entries. One thread writes; see {@link GroupLog}. */
final class EntryIndex {
    static final int BYTES_PER_ENTRY = 25;

    private static final int CAPACITY_KEPT = 64;
    /** A rewritten file can be larger than 4 GiB. */
    private static final int POSITION_BITS = 35;

    /** Index of the entry at {@code offset}. */
    private long first;

    private int offset;
    private int count;
    private long[] terms = new long[4];
    private long[] places = new long[4];
    private int[] lengths = new int[4];
    private boolean[] lackPayload = new boolean[4];
    private @Nullable ByteBuffer[] data = new ByteBuffer[4];

    /**
     * Where the data of an entry is.
     *
     * @param position of its checksum, which the data follows
     */
    record Place(long file, long position, int length) {}

    boolean isEmpty() {
        return count == 0;
    }

    /** Number of entries for which it has memory. */
    int capacity() {
        return terms.length;
    }

    long first() {
        return first;
    }

    long last() {
        return first + count - 1;
    }

    private int at(long index) {
        if (index < first || index >= first + count) {
            throw new IllegalArgumentException("there is no entry " + index + " in " + first + " to " + last());
        }
        return offset + (int) (index - first);
    }

    long termAt(long index) {
        return terms[at(index)];
    }

    Place placeOf(long index) {
        int at = at(index);
        return new Place(places[at] >>> POSITION_BITS, places[at] & ((1L << POSITION_BITS) - 1), lengths[at]);
    }

    /** The entry's data if it is in memory. */
    @Nullable
    ByteBuffer dataOf(long index) {
        return data[at(index)];
    }

    /** Returns how many bytes this frees. */
    int forgetData(long index) {
        int at = at(index);
        boolean isHeld = data[at] != null;
        data[at] = null;
        return isHeld ? lengths[at] : 0;
    }

    void add(long index, long term, Place place, @Nullable ByteBuffer itsData) {
        if (count == 0) {
            first = index;
            offset = 0;
        } else if (offset + count == terms.length) {
            makeRoom();
        }
        int at = offset + count;
        terms[at] = term;
        places[at] = packed(place);
        lengths[at] = place.length;
        lackPayload[at] = false;
        data[at] = itsData;
        count++;
    }

    boolean lacksPayload(long index) {
        return lackPayload[at(index)];
    }

    void setLacksPayload(long index, boolean lacks) {
        lackPayload[at(index)] = lacks;
    }

    /** The entry's data is now at another place. */
    void move(long index, Place place) {
        places[at(index)] = packed(place);
    }

    private static long packed(Place place) {
        return place.file << POSITION_BITS | place.position;
    }

    private void makeRoom() {
        resize(count > terms.length / 2 ? 2 * terms.length : terms.length);
    }

    /** Otherwise each group would keep the memory of its busiest time. */
    private void shrink() {
        if (terms.length > CAPACITY_KEPT && count < terms.length / 4) {
            resize(Math.max(CAPACITY_KEPT, 2 * count));
        }
    }

    private void resize(int size) {
        terms = Arrays.copyOf(Arrays.copyOfRange(terms, offset, offset + count), size);
        places = Arrays.copyOf(Arrays.copyOfRange(places, offset, offset + count), size);
        lengths = Arrays.copyOf(Arrays.copyOfRange(lengths, offset, offset + count), size);
        lackPayload = Arrays.copyOf(Arrays.copyOfRange(lackPayload, offset, offset + count), size);
        data = Arrays.copyOf(Arrays.copyOfRange(data, offset, offset + count), size);
        offset = 0;
    }

    /** Removes the entries from this index on. */
    void truncate(long from) {
        int kept = (int) Math.max(0, Math.min(count, from - first));
        Arrays.fill(data, offset + kept, offset + count, null);
        count = kept;
        shrink();
    }

    /** Removes the entries up to this index. */
    void dropTo(long index) {
        int dropped = (int) Math.max(0, Math.min(count, index - first + 1));
        Arrays.fill(data, offset, offset + dropped, null);
        offset += dropped;
        first += dropped;
        count -= dropped;
        shrink();
    }
}
