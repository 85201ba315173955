package io.holdfast.cli.mirror;

import io.holdfast.cli.copy.BatchQueue;
import io.holdfast.cli.mirror.MirrorSource.Chunk;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirroredTopic;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Appends what arrives for a partition, with one call at a time, until something fails. Any thread. */
final class PartitionStream {
    private static final int QUEUE_BYTES_MAX = 4 << 20;
    private static final int CALL_BYTES = 2000 << 10;

    /** A new leader of the target moves no records to its tier until the next request. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MirrorAdmin cluster;
    private final Executor senders;
    private final int partition;
    private final SourceCheck check;
    private final BatchQueue queue;
    private MirroredTopic target;

    /** Lower once the cluster has refused a call for its size. */
    private long callBytes = CALL_BYTES;

    /** 0 if the target has nothing to delete. */
    private long trimTo;

    /** That of the source. Each call reports it. */
    private long kept;

    private long localStart;
    private long reportedNanos = System.nanoTime() - REPORT_NANOS;
    private boolean isReportDue;
    private boolean isSending;
    private boolean hasStored;
    private @Nullable String failure;

    /** It becomes the failure once the earlier records are stored. */
    private @Nullable String lastRefusal;

    PartitionStream(
            MirrorAdmin cluster, Executor senders, MirroredTopic target, int partition, long end, SourceCheck check) {
        this.cluster = cluster;
        this.senders = senders;
        this.target = target;
        this.partition = partition;
        this.check = check;
        queue = new BatchQueue(end);
    }

    /** Passes on what a round has found. */
    synchronized void update(MirroredTopic described, MirroredTopic.Partition source, long completeMs) {
        target = described;
        check.completeAt(completeMs);
        kept = source.kept();
        localStart = source.localStart();
        if (!check.isVerified()) {
            return;
        }
        MirroredTopic.Partition copy = described.partitions().get(partition);
        if (source.start() > copy.start()) {
            trimTo = Math.min(source.start(), queue.stored());
        }
        boolean removesByItself = SourceCheck.deletesInside(described);
        boolean mayOffload = described.status().topic().config().hasLocalLimit()
                && copy.localStart() < Math.min(localStart, copy.end());
        isReportDue = (removesByItself && copy.kept() < Math.min(kept, copy.end()))
                || (mayOffload && System.nanoTime() - reportedNanos >= REPORT_NANOS);
        sendSoon();
    }

    /** -1 if it takes no records now. */
    synchronized long wantedOffset() {
        return failure != null || lastRefusal != null || queue.bytes() > QUEUE_BYTES_MAX
                ? -1
                : check.readFrom(queue.read());
    }

    synchronized long bytes() {
        return queue.bytes();
    }

    synchronized long end() {
        return queue.stored();
    }

    /** Whether the source has the last record of the target, and nothing holds up the next one. */
    synchronized boolean works(long sourceEnd) {
        return failure == null && check.isVerified() && (hasStored || queue.stored() >= sourceEnd);
    }

    /** Null while it runs. Empty if a new stream can follow at once. */
    synchronized @Nullable String failure() {
        return failure;
    }

    synchronized void stop(String why) {
        if (failure == null) {
            failure = why;
            queue.clear();
        }
    }

    synchronized void accept(Chunk chunk) {
        if (failure != null || lastRefusal != null || chunk.from() != check.readFrom(queue.read())) {
            return;
        }
        try {
            String refusal = chunk.next() < 0 ? chunk.problem() : check.refusal(chunk, queue.read());
            if (refusal == null) {
                queue.add(chunk.batches(), chunk.next());
                sendSoon();
            } else {
                lastRefusal = refusal;
                stopIfDrained();
            }
        } catch (RuntimeException damaged) {
            stop(String.valueOf(damaged.getMessage()));
        }
    }

    private void stopIfDrained() {
        if (lastRefusal != null && queue.bytes() == 0) {
            stop(lastRefusal);
        }
    }

    private void sendSoon() {
        if (!isSending && failure == null && (queue.read() > queue.stored() || trimTo > 0 || isReportDue)) {
            isSending = true;
            senders.execute(this::send);
        }
    }

    private void send() {
        MirrorAdmin.Part part;
        MirroredTopic to;
        long reported;
        synchronized (this) {
            if (failure != null) {
                return;
            }
            part = queue.next(callBytes, trimTo, localStart);
            reportedNanos = System.nanoTime();
            trimTo = 0;
            isReportDue = false;
            to = target;
            reported = kept;
        }
        try {
            sent(part, cluster.copyBatches(to, partition, part, reported));
        } catch (RuntimeException e) {
            failed(part, e);
        }
    }

    private synchronized void sent(MirrorAdmin.Part part, long end) {
        if (end < part.next() && end <= part.from()) { // its promotion has begun
            stop("");
        }
        hasStored |= end > part.from();
        queue.setStored(end);
        isSending = false;
        stopIfDrained();
        sendSoon();
    }

    private synchronized void failed(MirrorAdmin.Part part, RuntimeException e) {
        ErrorReason reason = e instanceof HoldfastException refusal ? refusal.reason() : ErrorReason.INTERNAL;
        long bytes = part.batches().stream()
                .mapToLong(batch -> batch.bytes().remaining())
                .sum();
        if (reason == ErrorReason.RECORD_TOO_LARGE && part.batches().size() > 1) {
            callBytes = Math.min(callBytes / 2, bytes);
            isSending = false;
            sendSoon();
        } else if (reason == ErrorReason.RECORD_TOO_LARGE && bytes > 0) {
            stop("raise limits.batch-size of the target: the batch at offset "
                    + part.batches().get(0).firstOffset() + " is too large, with " + bytes + " bytes");
        } else {
            stop(
                    reason == ErrorReason.VERSION_MISMATCH
                            ? ""
                            : "the target has not stored " + bytes + " bytes at offset " + part.from() + ": "
                                    + e.getMessage());
        }
    }
}
