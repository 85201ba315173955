package io.holdfast.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Counts the memory of the records that a stream has received and that are not used up. Divides responses into chunks, so that the decoded
 * records that wait do not take too much of it. Guarded by the lock of the stream.
 */
final class ReadAhead {
    /** Approximate memory of an object in addition to its bytes. */
    private static final int RECORD_OVERHEAD_BYTES = 100;

    private final PartitionStream stream;
    private final long bytesMax;
    /** Size of the responses that are not used up, as they were sent. */
    private long sentBytes;
    /** Size of the decoded records of compressed batches. Credit counts them as they were sent. */
    private long decodedBytes;

    ReadAhead(PartitionStream stream, long bytesMax) {
        this.stream = stream;
        this.bytesMax = bytesMax;
    }

    /** Bytes that a new connection may send before more records are used up. */
    long room() {
        return Math.max(0, bytesMax - sentBytes);
    }

    /**
     * Adds a response. Decodes as many batches as may wait decoded. The reader decodes the others one by one.
     *
     * @param bytes size of the response
     * @param offsets number of offsets that the response covers
     * @param next offset after the response
     */
    List<Chunk> add(List<FetchedBatch> batches, long bytes, long offsets, long next) {
        sentBytes += bytes;
        List<ReceivedRecord> records = new ArrayList<>();
        long decoded = 0;
        int ready = 0;
        while (ready < batches.size() && (!batches.get(ready).isCompressed() || decodedBytes + decoded < bytesMax)) {
            FetchedBatch batch = batches.get(ready++);
            List<ReceivedRecord> more = batch.records();
            if (batch.isCompressed()) {
                decoded += more.stream().mapToLong(ReadAhead::memory).sum();
            }
            records.addAll(more);
        }
        decodedBytes += decoded;
        List<Chunk> chunks = new ArrayList<>();
        boolean isAll = ready == batches.size();
        long after = isAll ? next : batches.get(ready).from();
        if (isAll || ready > 0) {
            chunks.add(Chunk.decoded(stream, after, cost(isAll, bytes, offsets, decoded), records));
        }
        for (int i = ready; i < batches.size(); i++) {
            boolean isLast = i == batches.size() - 1;
            after = isLast ? next : batches.get(i + 1).from();
            chunks.add(Chunk.packed(
                    stream,
                    after,
                    cost(isLast, bytes, offsets, 0),
                    batches.get(i).copy()));
        }
        return chunks;
    }

    /** Adds a response with plain records. */
    Chunk addRecords(List<ReceivedRecord> records, long bytes, long next) {
        sentBytes += bytes;
        return Chunk.decoded(stream, next, new Chunk.Cost(bytes, records.size(), 0), records);
    }

    /** The last chunk of a response has the credit of the whole response. */
    private static Chunk.Cost cost(boolean isLast, long bytes, long offsets, long decoded) {
        return new Chunk.Cost(isLast ? bytes : 0, isLast ? offsets : 0, decoded);
    }

    private static long memory(ReceivedRecord record) {
        byte[] key = record.key();
        byte[] value = record.value();
        return RECORD_OVERHEAD_BYTES
                + (key == null ? 0 : key.length)
                + (value == null ? 0 : value.length)
                + (long) RECORD_OVERHEAD_BYTES * record.headers().size();
    }

    void used(Chunk.Cost cost) {
        decodedBytes -= cost.decodedBytes();
        sentBytes -= cost.bytes();
    }
}
