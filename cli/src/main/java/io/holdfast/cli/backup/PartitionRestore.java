package io.holdfast.cli.backup;

import com.google.common.collect.Lists;
import io.holdfast.cli.Output;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.StoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.log.BackupOperations;
import io.holdfast.record.Compression;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Appends the records of one partition of a backup to the cluster. Each call names the offset at which the partition must end, so a
 * restore can be interrupted anywhere. It reads the batches of the next call while one call is under way. For one thread.
 */
final class PartitionRestore {
    private static final int CALL_BYTES = 2000 << 10;
    /** Each batch counts so much more in a call. */
    private static final int HEADER_BYTES = 64;
    /** An older node does not count headers. Each Raft entry has room for so many. */
    private static final int ADJACENT_MAX = 1000;

    /** Nodes refuse an append time that is twice as far in the future. */
    private static final long CLOCKS_APART_MS = 30_000;

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final List<RestoreChoice.Source> sources;
    private final Range range;
    private final TopicPartition partition;
    private final RecordProgress progress;
    /** Where the partition ends. Only the call under way uses this field and the next. */
    private long end;

    private boolean placesBatches = true;
    /** Lower once the cluster has refused a call for its size. */
    private volatile long callBytes = CALL_BYTES;

    PartitionRestore(
            HoldfastClient client,
            BackupFolder folder,
            RestoreChoice choice,
            TopicPart topic,
            int partition,
            RecordProgress progress) {
        this.client = client;
        this.folder = folder;
        this.sources = choice.sourcesOf(topic);
        this.range = topic.partitions().get(partition);
        this.partition = TopicPartition.of(choice.newName(topic.name()), partition);
        this.progress = progress;
    }

    /** @param present where the partition ends in the cluster */
    void run(long present) throws IOException {
        if (present > 0) {
            checkSameRecord(present);
        } else if (range.start() > 0) {
            client.backups().restore(partition, range.start(), 0, List.of(), 0);
        }
        if (present > range.end()) {
            Output.error(
                    name() + " keeps " + (present - range.end()) + " records that it got after those of the backup");
        }
        end = Math.max(present, range.start());
        if (end < range.end()) {
            copy();
            skipTo(range.end());
        }
    }

    /** Compares the last record that an interrupted restore would have written, unless the cluster has deleted it. */
    private void checkSameRecord(long present) throws IOException {
        long last = Math.min(present, range.end()) - 1;
        List<ByteBuffer> stored = last < 0 ? List.of() : stored(last);
        try (PartitionBatches saved = new PartitionBatches(folder, sources, partition.partition(), last, last + 1)) {
            if (present < range.start() || (!stored.isEmpty() && !stored.equals(content(saved.next())))) {
                throw new IOException("delete topic " + partition.topic() + ", or restore it under another name: "
                        + name() + " ends at offset " + present + ": it is not from this backup");
            }
        }
    }

    private List<ByteBuffer> stored(long offset) throws IOException {
        try {
            for (StoredBatch one :
                    client.backups().read(partition, offset, offset + 1, 1).batches()) {
                RecordBatch batch = new RecordBatch(one.bytes());
                Frame frame = new Frame(batch.baseOffset(), batch.offsetCount(), one.appendTimeMs(), one.bytes());
                if (frame.firstOffset() <= offset && frame.end() > offset) {
                    return content(frame.between(offset, offset + 1));
                }
            }
        } catch (HoldfastException e) { // a user may restore without the permission to read
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE && e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
        }
        return List.of();
    }

    /** The records in one encoding, whatever batch they were part of. */
    private static List<ByteBuffer> content(@Nullable Frame frame) {
        List<ByteBuffer> records = new ArrayList<>();
        if (frame != null && !frame.isGap()) {
            new RecordBatch(frame.batch()).forEachStored(0, (offsetDelta, record) -> {
                RecordBatchBuilder single = new RecordBatchBuilder(Compression.NONE);
                single.add(record);
                records.add(single.build());
            });
        }
        return records;
    }

    private String name() {
        return partition.topic() + "/" + partition.partition();
    }

    private void copy() throws IOException {
        ExecutorService sender = Executors.newSingleThreadExecutor();
        try (PartitionBatches batches =
                new PartitionBatches(folder, sources, partition.partition(), end, range.end())) {
            Future<?> underWay = CompletableFuture.completedFuture(null);
            Frame frame = batches.next();
            while (frame != null) {
                List<Frame> call = new ArrayList<>();
                long bytes = 0;
                while (frame != null && (call.isEmpty() || fits(frame, call, bytes))) {
                    call.add(frame);
                    bytes += size(frame);
                    frame = batches.next();
                }
                Parallel.await(underWay);
                underWay = sender.submit(() -> send(call));
            }
            Parallel.await(underWay);
        } finally {
            sender.shutdownNow();
        }
    }

    private boolean fits(Frame frame, List<Frame> call, long bytes) {
        return bytes + size(frame) <= callBytes
                && frame.firstOffset() - call.get(call.size() - 1).end() <= BackupOperations.PLACED_GAP_MAX;
    }

    private static long size(Frame frame) {
        return frame.batch().remaining() + HEADER_BYTES;
    }

    /** Learns the cluster's feature level and limit from its refusals, because the user may not be permitted to ask for them. */
    private void send(List<Frame> frames) {
        try {
            if (placesBatches) {
                sendPlaced(frames);
            } else {
                sendByTime(frames);
            }
        } catch (HoldfastException e) {
            boolean isInvalid = e.reason() == ErrorReason.INVALID_REQUEST;
            List<Frame> left =
                    frames.stream().filter(frame -> frame.end() > end).toList();
            if (isInvalid && placesBatches) {
                placesBatches = false;
                send(left);
            } else if ((isInvalid || e.reason() == ErrorReason.RECORD_TOO_LARGE) && left.size() > 1) {
                callBytes = Math.min(
                        callBytes,
                        left.stream().mapToLong(PartitionRestore::size).sum() / 2);
                Lists.partition(left, (left.size() + 1) / 2).forEach(this::send);
            } else {
                throw e;
            }
        }
    }

    private void sendPlaced(List<Frame> frames) {
        if (frames.get(0).firstOffset() - end > BackupOperations.PLACED_GAP_MAX) {
            skipTo(frames.get(0).firstOffset());
        }
        List<RestoredBatch> batches = frames.stream()
                .map(frame -> new RestoredBatch(frame.firstOffset(), appendMs(frame), frame.batch()))
                .toList();
        end = client.backups().restore(partition, end, batches);
        count(frames);
    }

    /** Below feature level 3, the batches of a call have one append time and no gaps between them. */
    private void sendByTime(List<Frame> frames) {
        for (int from = 0, to = 1; from < frames.size(); to++) {
            Frame last = frames.get(to - 1);
            if (to == Math.min(frames.size(), from + ADJACENT_MAX)
                    || frames.get(to).firstOffset() != last.end()
                    || frames.get(to).appendMs() != last.appendMs()) {
                List<Frame> adjacent = frames.subList(from, to);
                List<ByteBuffer> batches = adjacent.stream().map(Frame::batch).toList();
                skipTo(adjacent.get(0).firstOffset());
                end = client.backups().restore(partition, end, appendMs(last), batches, (int) (last.end() - end));
                count(adjacent);
                from = to;
            }
        }
    }

    /** A record from a node whose clock was far ahead gets the present time. */
    private static long appendMs(Frame frame) {
        long now = WallClock.millis();
        return frame.appendMs() > now + CLOCKS_APART_MS ? now : frame.appendMs();
    }

    private void skipTo(long offset) {
        if (offset > end) {
            client.backups().skip(partition, end, offset, 0);
            end = offset;
        }
    }

    private void count(List<Frame> frames) {
        progress.add(
                frames.stream().mapToLong(Frame::recordCount).sum(),
                frames.stream().mapToLong(frame -> frame.batch().remaining()).sum());
    }
}
