package io.holdfast.consensus.subject;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** A replica whose log is a map of subjects. A record with the topic's name has no header. */
final class MemoryReplica implements ReadableLog, IndexSource {
    static final String TOPIC = "a";

    /** The records that exist, by offset. */
    final NavigableMap<Long, String> records = new TreeMap<>();

    long start;
    long stable;
    long end;
    int batchesRead;

    private record Batch(long base, int count, long appendMs) {}

    private record Version(Batch batch, int recordsLeft) {}

    private final Map<Version, ByteBuffer> stored = new HashMap<>();
    private final NavigableMap<Long, Batch> batches = new TreeMap<>();
    private final SearchLimits limits;
    private ReplicaSubjects subjects;
    private long clockMs;

    MemoryReplica(SearchLimits limits) {
        this.limits = limits;
        this.subjects = new ReplicaSubjects(this, limits);
    }

    /** Appends a batch in an open transaction. */
    void append(List<String> batch) {
        batches.put(end, new Batch(end, batch.size(), ++clockMs));
        batch.forEach(subject -> records.put(end++, subject));
    }

    void commit() {
        stable = end;
    }

    void abort() {
        records.tailMap(stable).clear();
        stable = end;
    }

    void trim(long offset) {
        start = Math.max(start, offset);
        records.headMap(start).clear();
    }

    /** The node gets a new replica with the same records. */
    void reopen() {
        subjects = new ReplicaSubjects(this, limits);
    }

    /** The node gets a new replica whose offsets will mean other records. */
    void startAgain() {
        records.clear();
        batches.clear();
        start = stable = end = 0;
        reopen();
    }

    @Override
    public LogSlice read(long offset, long untilOffset, int bytesMax) {
        if (offset < start || offset > end) {
            throw Refusal.of(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, "offset " + offset);
        }
        long limit = Math.min(end, untilOffset);
        if (offset >= limit) {
            return LogSlice.empty(offset);
        }
        List<BatchEntry> entries = new ArrayList<>();
        List<ByteBuffer> encoded = new ArrayList<>();
        int size = 0;
        long next = offset;
        for (Batch batch : batches.subMap(batches.floorKey(offset), limit).values()) {
            if (size >= bytesMax) {
                break;
            }
            next = batch.base + batch.count;
            int left = records.subMap(batch.base, next).size();
            if (left > 0) {
                ByteBuffer bytes = stored.computeIfAbsent(new Version(batch, left), one -> encode(batch))
                        .duplicate();
                entries.add(
                        new BatchEntry(batch.base, batch.count, 0, 0, bytes.remaining(), 0, 0, 0, batch.appendMs, 0));
                encoded.add(bytes);
                size += bytes.remaining();
                batchesRead++;
            }
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        encoded.forEach(all::put);
        return new LogSlice(entries, all.flip(), next);
    }

    private ByteBuffer encode(Batch batch) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        for (long offset = batch.base; offset < batch.base + batch.count; offset++) {
            String subject = records.getOrDefault(offset, TOPIC);
            List<RecordHeader> headers = subject.equals(TOPIC)
                    ? List.of()
                    : List.of(new RecordHeader(HeaderNames.SUBJECT, subject.getBytes(StandardCharsets.UTF_8)));
            builder.add(new LogRecord(0, null, null, headers));
        }
        try {
            ByteBuffer bytes = new RecordBatch(builder.build())
                    .keeping(
                            0,
                            batch.count,
                            delta -> records.containsKey(batch.base + delta),
                            RecordBatch.PLAIN_BYTES_MAX);
            RecordBatch.stamp(Objects.requireNonNull(bytes), batch.base, 1);
            return bytes;
        } catch (InvalidBatchException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public LogSlice look(long offset, long untilOffset, int bytesMax) {
        return offset < start || offset > end
                ? LogSlice.empty(Math.max(offset, start))
                : read(offset, untilOffset, bytesMax);
    }

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public long localStart() {
        return startOffset();
    }

    @Override
    public long stableOffset() {
        return stable;
    }

    /** Enough for a batch of each record. */
    @Override
    public long bytesOnDisk() {
        return 128L * records.size();
    }

    @Override
    public ReplicaSubjects subjects() {
        return subjects;
    }

    @Override
    public String topic() {
        return TOPIC;
    }

    @Override
    public long recordsEnd(long untilOffset) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long lowerBoundAt(long timeMs) {
        throw new UnsupportedOperationException();
    }
}
