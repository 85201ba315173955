package io.holdfast.cli.backup;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.StoredBatch;
import io.holdfast.client.StoredBatches;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Copies the batches of partitions from the cluster into the files of a backup. Any thread. */
final class BatchCopier {
    private static final int READ_BYTES = 4 << 20;

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final BackupStore.Hold hold;
    private final long fileBytesMax;
    private final RecordProgress progress = new RecordProgress("copying", 0);
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    /** Where the shared files of each partition end. */
    private final Map<TopicPartition, Long> copiedUntil = new ConcurrentHashMap<>();

    /** A call that reads batches. */
    interface BatchSource {
        StoredBatches read(TopicPartition partition, long offset, long untilOffset, int bytesMax);
    }

    /**
     * @param hold lock on the folder, so that no other backup writes there
     * @param fileBytesMax size at which a file of records is closed
     */
    BatchCopier(HoldfastClient client, BackupFolder folder, BackupStore.Hold hold, long fileBytesMax) {
        this.client = client;
        this.folder = folder;
        this.hold = hold;
        this.fileBytesMax = fileBytesMax;
    }

    /** Number of records copied so far. */
    long records() {
        return records.get();
    }

    /** Makes room for other output. */
    void clearProgress() {
        progress.clear();
    }

    /** Size of the files written so far. */
    long bytes() {
        return bytes.get();
    }

    static TopicPartition partition(Topic topic, int partition) {
        return new TopicPartition(topic.name(), partition, topic.id());
    }

    static List<TopicPartition> partitions(Topic topic) {
        return IntStream.range(0, topic.config().partitions())
                .mapToObj(p -> partition(topic, p))
                .toList();
    }

    /** Like {@link #copy}, but passes over records that are deleted meanwhile. Returns the offset from which the files have all. */
    long copyRemaining(TopicPartition partition, long start, long end) throws IOException {
        long from = start;
        while (true) {
            try {
                copy(client.backups()::read, partition, from, end);
                return from;
            } catch (StaleCutException e) {
                long earliest = client.topics().offset(partition, Position.earliest());
                if (earliest <= from) {
                    throw e;
                }
                from = Math.min(end, earliest);
            }
        }
    }

    /**
     * Copies those committed records of a range that the shared files do not have yet.
     *
     * @throws StaleCutException if some are deleted
     */
    void copy(BatchSource source, TopicPartition partition, long start, long end) throws IOException {
        long next = Math.max(start, copiedUntil.getOrDefault(partition, 0L));
        for (BatchFile file : folder.data(partition, null)) {
            next = Math.max(next, file.end());
        }
        while (next < end) {
            try (BatchFile.Writer writer = folder.write(partition, null, next)) {
                while (next < end && writer.size() < fileBytesMax) {
                    next = copySome(source, partition, next, end, writer);
                }
                finish(writer);
                copiedUntil.put(partition, next);
            }
        }
    }

    /**
     * Fails if earlier backups have copied records at offsets that a recovery or a demotion has skipped since.
     *
     * @return by partition, the first offset of each skipped range and the offset after it, in turn
     */
    List<List<Long>> checkSkippedOffsets(Topic topic) throws IOException {
        List<List<Long>> skipped = client.backups().skippedOffsets(partitions(topic));
        for (int p = 0; p < skipped.size(); p++) {
            checkNoRecords(partition(topic, p), skipped.get(p));
        }
        return skipped;
    }

    /** The log ended among the skipped offsets when they were copied, so only files that end there are read. */
    private void checkNoRecords(TopicPartition partition, List<Long> skipped) throws IOException {
        if (skipped.isEmpty()) {
            return;
        }
        for (BatchFile file : folder.data(partition, null)) {
            for (int i = 0; i < skipped.size(); i += 2) {
                long from = skipped.get(i);
                if (file.end() > from && file.end() <= skipped.get(i + 1) && file.hasRecordsFrom(from)) {
                    throw new IOException("use a new folder: this one has records of " + partition + " from offset "
                            + from + " on, which the cluster has lost or discarded. A restore would bring them back");
                }
            }
        }
    }

    /** @param uncommitted ranges that become gaps: the first offset of each and the offset after it, in turn */
    void copyTail(BatchSource source, TopicPartition partition, Snapshot.Tail tail, long end, List<Long> uncommitted)
            throws IOException {
        Deque<Long> bounds = new ArrayDeque<>(uncommitted);
        bounds.add(end);
        long next = tail.from();
        while (next < end) {
            try (BatchFile.Writer writer = folder.write(partition, tail, next)) {
                while (next < end && writer.size() < fileBytesMax) {
                    next = next < bounds.element()
                            ? copySome(source, partition, next, bounds.element(), writer)
                            : addGap(bounds.remove(), bounds.remove(), writer);
                }
                finish(writer);
            }
        }
    }

    private void finish(BatchFile.Writer writer) throws IOException {
        hold.check();
        writer.finish();
        records.addAndGet(writer.records());
        bytes.addAndGet(writer.size());
    }

    private long copySome(BatchSource source, TopicPartition partition, long from, long end, BatchFile.Writer writer)
            throws IOException {
        StoredBatches read;
        try {
            read = source.read(partition, from, end, READ_BYTES);
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw new StaleCutException(
                        "records of " + partition + " from offset " + from + " on were deleted during the backup");
            }
            throw e;
        }
        long next = from;
        for (StoredBatch batch : read.batches()) {
            if (next >= end) {
                break;
            }
            Frame whole = checked(new RecordBatch(batch.bytes()), batch.appendTimeMs());
            next = addGap(next, Math.min(end, whole.firstOffset()), writer);
            if (next < end) {
                Frame frame = whole.between(next, end);
                writer.add(frame);
                progress.add(frame.recordCount(), frame.batch().remaining());
                next += frame.records();
            }
        }
        next = addGap(next, Math.min(end, read.nextOffset()), writer);
        if (next == from) {
            throw new IOException("nothing could be read of " + partition + " at offset " + from);
        }
        return next;
    }

    /** Notes the offsets whose records are deleted, so that a reader can tell them from missing ones. */
    private static long addGap(long from, long until, BatchFile.Writer writer) throws IOException {
        long next = from;
        while (next < until) {
            Frame gap = Frame.gap(next, until);
            writer.add(gap);
            next += gap.records();
        }
        return next;
    }

    private static Frame checked(RecordBatch batch, long appendMs) throws IOException {
        try {
            batch.verify();
            return new Frame(batch.baseOffset(), batch.offsetCount(), appendMs, batch.bytes());
        } catch (InvalidBatchException e) {
            throw new IOException("a batch arrived damaged: " + e.getMessage(), e);
        }
    }
}
