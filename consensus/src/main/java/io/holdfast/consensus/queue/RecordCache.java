package io.holdfast.consensus.queue;

import io.holdfast.consensus.memory.BudgetedCache;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.subject.RecordSubjects;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches decoded batches for the queue groups of all partitions on a node, so that a batch is not decoded again for each delivered record.
 * Any thread.
 */
public final class RecordCache {
    private static final int BATCH_OVERHEAD_BYTES = 200;
    /** Approximate memory for the objects of a record or header, in addition to its bytes. */
    private static final int RECORD_OVERHEAD_BYTES = 100;

    /** A larger record exceeds the size limit of every poll. */
    private static final int LARGE_RECORD_BYTES = 4 << 20;

    private static final int LARGE_RECORDS_HELD_MAX = 4;

    private final Semaphore largeRecords = new Semaphore(LARGE_RECORDS_HELD_MAX);
    private final BudgetedCache<Key, Batch> batches;

    private record Key(Object partition, long firstOffset) {}

    /**
     * A decoded batch. Its records have offsets from {@code baseOffset} on; those below {@code firstOffset} are not part of the log. Null
     * stands for a removed record; removed records at the end are missing from the list.
     */
    private record Batch(
            long baseOffset,
            long firstOffset,
            long nextOffset,
            List<@Nullable LogRecord> records,
            long appendMs,
            int bytes) {
        boolean holds(long offset) {
            return offset >= firstOffset && offset < nextOffset;
        }

        @Nullable
        LogRecord at(long offset) {
            int index = (int) (offset - baseOffset);
            return index < records.size() ? records.get(index) : null;
        }
    }

    /** A record and its append time. */
    record Found(LogRecord record, long appendMs) {}

    public RecordCache(MemoryShare share) {
        batches = new BudgetedCache<>(share, Batch::bytes);
    }

    /** Reads whole batches from an offset on; at least one if there is one. */
    interface Source {
        LogSlice read(long offset, long untilOffset, int bytesMax);
    }

    /** The records of one partition, read through the cache. */
    static final class View {
        private static final int EXTENTS_MAX = 4096;
        private static final int READ_BYTES = 256 << 10;
        /** Most bytes decoded per read, except for the requested batch. A compressed batch can grow by a factor of 1000. */
        private static final int DECODED_BYTES = 1 << 20;

        /** Stands for this view in the cache, which would otherwise keep the whole state of a deleted partition. */
        private final Object id = new Object();

        private final RecordCache cache;
        private final Source source;
        private final LongPredicate isRemoved;
        /** The batches decoded so far: from their first offset to the offset after their last. */
        private final TreeMap<Long, Long> extents = new TreeMap<>();

        /** Weak, so that no partition keeps a batch which the cache has evicted. */
        private WeakReference<Batch> last = new WeakReference<>(null);
        /** The last range found without records. Such a range stays empty. */
        private long goneFrom;

        private long goneUntil;

        /** @param isRemoved whether a record is gone although the log or the cache may still have it */
        View(RecordCache cache, Source source, LongPredicate isRemoved) {
            this.isRemoved = isRemoved;
            this.cache = cache;
            this.source = source;
        }

        /** The record at this offset; null if the log no longer has it. */
        @Nullable
        Found at(long offset) {
            Found found = inLog(offset);
            return found == null || isRemoved.test(offset) ? null : found;
        }

        private synchronized @Nullable Found inLog(long offset) {
            if (offset >= goneFrom && offset < goneUntil) {
                return null;
            }
            Batch batch = last.get();
            if (batch == null || !batch.holds(offset)) {
                batch = cached(offset);
                if (batch == null) {
                    batch = load(offset);
                }
                last = new WeakReference<>(batch);
            }
            LogRecord record = batch == null ? null : batch.at(offset);
            return batch == null || record == null ? null : new Found(record, batch.appendMs());
        }

        /** Whether a request may keep a record of this size until it is answered. A node's requests keep only a few large ones. */
        boolean tryHold(long bytes, CompletableFuture<?> answered) {
            if (bytes <= LARGE_RECORD_BYTES) {
                return true;
            }
            if (!cache.largeRecords.tryAcquire()) {
                return false;
            }
            answered.whenComplete((ok, failure) -> cache.largeRecords.release());
            return true;
        }

        /** For an offset without a record: the offset after the gap, as far as it is known. Otherwise the offset itself. */
        synchronized long endOfGap(long offset) {
            return offset >= goneFrom && offset < goneUntil ? goneUntil : offset;
        }

        private @Nullable Batch cached(long offset) {
            Map.Entry<Long, Long> extent = extents.floorEntry(offset);
            return extent == null || extent.getValue() <= offset
                    ? null
                    : cache.batches.get(new Key(id, extent.getKey()));
        }

        private @Nullable Batch load(long offset) {
            LogSlice slice = source.read(offset, Long.MAX_VALUE, READ_BYTES);
            Batch wanted = null;
            goneFrom = offset;
            goneUntil = slice.batches().isEmpty()
                    ? slice.nextOffset()
                    : slice.batches().get(0).baseOffset();
            int decoded = 0;
            for (LogSlice.Part part : slice.parts()) {
                if (wanted != null && decoded >= DECODED_BYTES) {
                    break;
                }
                Batch batch = decode(part.bytes(), part.entry());
                cache.batches.put(new Key(id, batch.firstOffset()), batch);
                if (extents.size() == EXTENTS_MAX) {
                    extents.pollFirstEntry();
                }
                extents.put(batch.firstOffset(), batch.nextOffset());
                decoded += batch.bytes();
                if (batch.holds(offset)) {
                    wanted = batch;
                }
            }
            return wanted;
        }

        /** Drops the batches that end before this offset. If they waited for eviction, the garbage collector would copy each of them. */
        synchronized void forgetBefore(long offset) {
            for (Map.Entry<Long, Long> first = extents.firstEntry();
                    first != null && first.getValue() <= offset;
                    first = extents.firstEntry()) {
                cache.batches.remove(new Key(id, first.getKey()));
                extents.pollFirstEntry();
            }
        }

        synchronized void forget() {
            extents.keySet().forEach(first -> cache.batches.remove(new Key(id, first)));
            extents.clear();
            last.clear();
        }
    }

    private static Batch decode(ByteBuffer bytes, BatchEntry entry) {
        RecordBatch batch = new RecordBatch(bytes);
        List<@Nullable LogRecord> records = new ArrayList<>();
        int[] cost = {BATCH_OVERHEAD_BYTES};
        batch.forEachStored(entry.skippedRecords(), (offsetDelta, record) -> {
            while (records.size() < offsetDelta) {
                records.add(null);
            }
            records.add(record);
            cost[0] += size(record) + (1 + record.headers().size()) * RECORD_OVERHEAD_BYTES;
        });
        return new Batch(
                batch.baseOffset(), entry.baseOffset(), entry.nextOffset(), records, entry.appendMs(), cost[0]);
    }

    /** The bytes of a record's content in a response. */
    static int size(LogRecord record) {
        byte[] key = record.key();
        byte[] value = record.value();
        int size = (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
        for (RecordHeader header : record.headers()) {
            byte[] content = header.value();
            size += header.name().length() + (content == null ? 0 : content.length);
        }
        return size + RecordSubjects.fieldBytes(record.headers());
    }
}
