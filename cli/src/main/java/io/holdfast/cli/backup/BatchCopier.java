package io.holdfast.cli.backup;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.StoredBatch;
import io.holdfast.client.StoredBatches;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Copies the batches of partitions from the cluster into the files of a backup. Any thread. */
final class BatchCopier {
    private static final int READ_BYTES = 4 << 20;
    /** How often to continue a compacted partition to its new end before giving up. */
    private static final int PASSES_MAX = 100;

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final BackupStore.Hold hold;
    private final long fileBytesMax;
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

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

    /** Size of the files written so far. */
    long bytes() {
        return bytes.get();
    }

    /**
     * Copies the records of a partition. In a compacted topic, a record can be replaced by one after the end of the range, and deleted
     * before it is copied. That takes at least {@code after}. So this method continues to the new end of the partition, until one pass
     * takes less than {@code after}. Then all records that replaced a missing one are in the copy.
     *
     * @param after null if the topic is not compacted
     * @param started {@link System#nanoTime} before the end of the range was read
     * @return the offsets that were copied
     */
    Range copy(TopicPart topic, int partition, @Nullable Duration after, long started) throws IOException {
        long start = topic.partitions().get(partition).start();
        long end = topic.partitions().get(partition).end();
        long next = start;
        for (BatchFile file : folder.data(topic, partition)) {
            next = Math.max(next, file.end());
        }
        long passStarted = started;
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            next = copyUntil(topic, partition, next, end);
            if (after == null
                    || Duration.ofNanos(System.nanoTime() - passStarted).compareTo(after) < 0) {
                return new Range(start, end);
            }
            passStarted = System.nanoTime();
            end = Math.max(
                    end,
                    client.topics()
                            .offset(new TopicPartition(topic.name(), partition, topic.topicId()), Position.latest()));
        }
        throw new IOException(
                "let topic " + topic.name() + " compact later (--compact-after): it deletes replaced records after "
                        + after + ", which is less than the time that the backup needs to copy new ones");
    }

    /** @return the next offset to copy: the end, or a later one if an earlier backup has it */
    private long copyUntil(TopicPart topic, int partition, long from, long end) throws IOException {
        long next = from;
        while (next < end) {
            try (BatchFile.Writer writer = folder.write(topic, partition, next)) {
                while (next < end && writer.size() < fileBytesMax) {
                    next = copySome(topic, partition, next, end, writer);
                }
                hold.check();
                writer.finish();
                records.addAndGet(writer.records());
                bytes.addAndGet(writer.size());
            }
        }
        return next;
    }

    private long copySome(TopicPart topic, int partition, long from, long end, BatchFile.Writer writer)
            throws IOException {
        StoredBatches read;
        try {
            read = client.backups()
                    .read(new TopicPartition(topic.name(), partition, topic.topicId()), from, end, READ_BYTES);
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw new IOException(
                        "run it again: records of " + topic.name() + "/" + partition + " from offset " + from
                                + " on were deleted during the backup",
                        e);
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
                next += frame.records();
            }
        }
        next = addGap(next, Math.min(end, read.nextOffset()), writer);
        if (next == from) {
            throw new IOException("nothing could be read of " + topic.name() + "/" + partition + " at offset " + from);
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
