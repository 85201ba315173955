package io.holdfast.cli.backup;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.BatchQueue;
import io.holdfast.cli.copy.Fingerprint;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Copies the records of one partition of a backup to a read-only topic. Each call names the offset at which the partition must end, so a
 * restore can be interrupted anywhere. It reads the batches of the next call while one call is under way. For one thread.
 */
final class PartitionRestore {
    private static final int CALL_BYTES = 2000 << 10;

    /** Nodes refuse an append time that is twice as far in the future. */
    private static final long CLOCKS_APART_MS = 30_000;

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final List<RestoreChoice.Source> sources;
    private final Range range;
    private final TopicPartition partition;

    /** The restored queue groups need no earlier record, so those may move to the tier at once. */
    private final long localStart;

    /** Lower once the cluster has refused a call for its size. */
    private volatile long callBytes = CALL_BYTES;

    PartitionRestore(HoldfastClient client, BackupFolder folder, RestoreChoice choice, TopicPart topic, int partition) {
        this.client = client;
        this.folder = folder;
        this.sources = choice.sourcesOf(topic);
        this.range = topic.partitions().get(partition);
        this.localStart = CutPart.in(choice.positions()).localStart(topic.topicId(), partition);
        this.partition = TopicPartition.of(choice.newName(topic.name()), partition);
    }

    /** Compares the last record that a restore would have written to a partition with this end, unless the cluster has deleted it. */
    boolean fits(long end) throws IOException {
        long last = Math.min(end, range.end()) - 1;
        if (last < range.start()) {
            return end == 0 || end >= range.start();
        }
        Fingerprint stored = stored(last);
        try (PartitionBatches batches = batches(last, last + 1)) {
            Frame frame = batches.next();
            Fingerprint saved = frame == null ? null : Fingerprint.in(List.of(batch(frame)), last);
            return stored == null || (saved != null && stored.content().equals(saved.content()));
        }
    }

    private @Nullable Fingerprint stored(long offset) {
        try {
            return Fingerprint.in(
                    client.backups().read(partition, offset, offset + 1, 1).batches().stream()
                            .map(one -> new RestoredBatch(
                                    new RecordBatch(one.bytes()).baseOffset(), one.appendTimeMs(), one.bytes()))
                            .toList(),
                    offset);
        } catch (HoldfastException e) {
            // A user may restore without the permission to read.
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE && e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            return null;
        }
    }

    private PartitionBatches batches(long from, long until) throws IOException {
        return new PartitionBatches(folder, sources, partition.partition(), from, until);
    }

    /** A record from a node whose clock was far ahead gets the present time. */
    private static RestoredBatch batch(Frame frame) {
        long now = WallClock.millis();
        return new RestoredBatch(
                frame.firstOffset(), frame.appendMs() > now + CLOCKS_APART_MS ? now : frame.appendMs(), frame.batch());
    }

    void run(MirroredTopic target, RecordProgress progress) throws IOException {
        long end = target.partitions().get(partition.partition()).end();
        if (target.partitions().get(partition.partition()).start() < range.start()) {
            end = client.mirrors()
                    .copyBatches(
                            target, partition.partition(), new MirrorAdmin.Part(end, List.of(), end, range.start(), 0));
        }
        if (end >= range.end()) {
            return;
        }
        BatchQueue queue = new BatchQueue(end);
        ExecutorService sender = Executors.newSingleThreadExecutor();
        try (PartitionBatches batches = batches(Math.max(end, range.start()), range.end())) {
            fill(queue, batches, callBytes);
            while (queue.stored() < range.end()) {
                MirrorAdmin.Part part = queue.next(
                        callBytes, 0, target.status().topic().config().hasLocalLimit() ? localStart : 0);
                Future<Long> underWay = sender.submit(() -> send(target, part, progress));
                fill(queue, batches, 2 * callBytes);
                queue.setStored(Parallel.await(underWay));
                fill(queue, batches, 1);
            }
        } finally {
            sender.shutdownNow();
        }
    }

    private void fill(BatchQueue queue, PartitionBatches batches, long bytes) throws IOException {
        while (queue.bytes() < bytes && queue.read() < range.end()) {
            Frame frame = batches.next();
            queue.add(frame == null ? List.of() : List.of(batch(frame)), frame == null ? range.end() : frame.end());
        }
    }

    /** Returns the end of the partition. Learns the cluster's limit from its refusals, because the user may not be permitted to ask for it. */
    private long send(MirroredTopic target, MirrorAdmin.Part part, RecordProgress progress) throws IOException {
        long bytes = part.batches().stream()
                .mapToLong(one -> one.bytes().remaining())
                .sum();
        long end;
        try {
            end = client.mirrors().copyBatches(target, partition.partition(), part);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.RECORD_TOO_LARGE || part.batches().size() < 2) {
                throw e;
            }
            callBytes /= 2;
            return part.from();
        }
        if (end <= part.from()) {
            throw new IOException("continue with --resume: another command has changed topic " + partition.topic());
        }
        progress.add(
                part.batches().stream()
                        .mapToLong(one -> new RecordBatch(one.bytes()).recordCount())
                        .sum(),
                bytes);
        return end;
    }
}
