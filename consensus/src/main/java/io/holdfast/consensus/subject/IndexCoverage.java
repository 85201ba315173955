package io.holdfast.consensus.subject;

import java.nio.ByteBuffer;

/**
 * The offsets that one generation of a partition's subject index covers. It has each record in [from, until), and may have records that were
 * removed.
 *
 * @param generation 1 or 2. One serves readers while the other one is built
 * @param oldest no row has an earlier offset
 * @param batchBytes of all batches that were indexed
 * @param lastOffset of the last indexed record; -1 if there is none. With its append time, it identifies the log
 */
record IndexCoverage(
        byte generation, long oldest, long from, long until, long batchBytes, long lastOffset, long lastAppendMs) {
    static IndexCoverage empty(int generation, long start) {
        return new IndexCoverage((byte) generation, start, start, start, 0, -1, 0);
    }

    int otherGeneration() {
        return 3 - generation;
    }

    byte[] encode() {
        return ByteBuffer.allocate(1 + 6 * Long.BYTES)
                .put(generation)
                .putLong(oldest)
                .putLong(from)
                .putLong(until)
                .putLong(batchBytes)
                .putLong(lastOffset)
                .putLong(lastAppendMs)
                .array();
    }

    static IndexCoverage decode(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        return new IndexCoverage(
                in.get(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
