package io.holdfast.storage.tier;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The list of pieces at the end of an object. Immutable. The layout is in docs/formats/tier-object.md.
 *
 * @param pieces in the order of their offsets; each has at least one batch
 */
public record ObjectIndex(List<Entry> pieces) {
    static final ByteBuffer MAGIC = ByteBuffer.wrap("HOLDFAST OBJECT 1\n".getBytes(StandardCharsets.US_ASCII))
            .asReadOnlyBuffer();

    private static final int ENTRY_BYTES = 32;

    /** @param firstOffset of its first batch */
    public record Entry(ObjectRange range, long firstOffset, long lastAppendMs, long maxTimestampMs) {}

    /** @param bytes that have matched their checksum */
    public static ObjectIndex decode(String name, ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        List<Entry> pieces = new ArrayList<>();
        long position = MAGIC.remaining();
        while (in.remaining() > Integer.BYTES) {
            ObjectRange range = new ObjectRange(name, position, in.getInt(), in.getInt());
            pieces.add(new Entry(range, in.getLong(), in.getLong(), in.getLong()));
            position += range.bytes();
        }
        return new ObjectIndex(pieces);
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(pieces.size() * ENTRY_BYTES + Integer.BYTES);
        for (Entry piece : pieces) {
            out.putInt(piece.range.bytes()).putInt(piece.range.crc());
            out.putLong(piece.firstOffset).putLong(piece.lastAppendMs).putLong(piece.maxTimestampMs);
        }
        return out.putInt(pieces.size()).flip();
    }

    /** The number of the last piece that begins at this offset or before it; -1 if there is none. */
    public int lastFrom(long offset) {
        int number = pieces.size() - 1;
        while (number >= 0 && pieces.get(number).firstOffset > offset) {
            number--;
        }
        return number;
    }
}
