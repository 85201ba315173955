package io.holdfast.cli.mirror;

import io.holdfast.cli.copy.Fingerprint;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirroredTopic;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Compares a partition with its source in each round, keeps a stream between them, and measures the lag. One thread at a time. */
final class PartitionCopy {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HoldfastClient client;
    private final RecordReader reader;
    private final int number;
    private @Nullable PartitionStream stream;
    private String problem = "";
    private long retryNanos = System.nanoTime();
    private long end;
    private long lagRecords;
    private boolean isComplete;
    private boolean isClose;
    private long previousSourceEnd = Long.MAX_VALUE;

    /** The target has all records that the source had at this time. */
    private long completeMs;

    /** An end of the source that the target has yet to reach, and its time. */
    private long awaitedEnd = -1;

    private long awaitedMs;

    PartitionCopy(HoldfastClient client, RecordReader reader, int number, long completeMs) {
        this.client = client;
        this.reader = reader;
        this.number = number;
        this.completeMs = completeMs;
    }

    /**
     * @param to must be described before the source
     * @param timeMs before the source was described
     * @param mayStart false after the target has let a start time out, because each further one could wait as long
     * @return the same for the next partition
     */
    boolean step(MirroredTopic from, MirroredTopic to, long timeMs, boolean mayStart) {
        MirroredTopic.Partition source = from.partitions().get(number);
        MirroredTopic.Partition target = to.partitions().get(number);
        isComplete = false;
        isClose = false;
        String obstacle = obstacle(source, target);
        if (!obstacle.isEmpty()) {
            if (!source.problem().isEmpty() || target.problem().isEmpty()) { // a busy target can still take records
                stop();
            }
            problem = obstacle;
            return mayStart;
        }
        String failure = stream == null ? null : stream.failure();
        if (failure != null) {
            failed(failure);
        }
        if (target.end() < end) { // a recovery has lost records that the stream counts as stored
            stop();
        }
        end = Math.max(target.end(), stream == null ? 0 : stream.end());
        boolean isDue = stream == null && System.nanoTime() - retryNanos >= 0;
        boolean hasAnswered = mayStart && (!isDue || start(from, to));
        lagRecords = source.offsetsFrom(end);
        if (stream != null) {
            stream.update(to, source, completeMs);
            if (stream.works(source.end())) {
                problem = "";
                measure(source, timeMs);
            }
        }
        return hasAnswered;
    }

    static String obstacle(MirroredTopic.Partition source, MirroredTopic.Partition target) {
        if (!source.problem().isEmpty()) {
            return "at the source: " + source.problem();
        }
        if (!target.problem().isEmpty()) {
            return "at the target: " + target.problem();
        }
        return target.end() <= source.highWatermark()
                ? ""
                : "the source was truncated: it ends at offset " + source.highWatermark() + ", and the mirror at "
                        + target.end() + ". " + SourceCheck.COPY_AGAIN;
    }

    /** Returns false if the target has not answered. */
    private boolean start(MirroredTopic from, MirroredTopic to) {
        MirroredTopic.Partition source = from.partitions().get(number);
        MirroredTopic.Partition target = to.partitions().get(number);
        try {
            if (source.start() > end) {
                end = client.mirrors()
                        .copyBatches(
                                to,
                                number,
                                new MirrorAdmin.Part(end, List.of(), end, source.start(), 0),
                                source.kept());
            }
            long last = target.recordsEnd() - 1;
            SourceCheck check = new SourceCheck(
                    source,
                    from.keepTombstones(),
                    SourceCheck.deletesInside(from),
                    last < Math.max(source.start(), target.start())
                            ? null
                            : Fingerprint.in(
                                    HoldfastSource.read(client, to.status().partition(number), last, 1)
                                            .batches(),
                                    last));
            check.completeAt(completeMs);
            stream = new PartitionStream(client.mirrors(), reader.senders(), to, number, end, check);
            reader.add(from.status().partition(number), stream);
            return true;
        } catch (HoldfastException e) {
            failed("at the target: " + e.getMessage());
            return !e.isRetryable();
        }
    }

    private void failed(String why) {
        stream = null;
        if (!why.isEmpty()) {
            problem = why;
            retryNanos = System.nanoTime() + RETRY_NANOS;
        }
    }

    private void measure(MirroredTopic.Partition source, long timeMs) {
        isComplete = end == source.highWatermark();
        isClose = end >= Math.min(previousSourceEnd, source.end());
        previousSourceEnd = source.end();
        if (end >= awaitedEnd) {
            completeMs = Math.max(completeMs, end >= source.end() ? timeMs : awaitedMs);
            awaitedEnd = source.end();
            awaitedMs = timeMs;
        }
    }

    void stop() {
        isComplete = false;
        isClose = false;
        if (stream != null) {
            stream.stop("");
            stream = null;
        }
    }

    /** Empty if it has none. */
    String problem() {
        return problem.isEmpty() ? "" : "partition " + number + " has stopped: " + problem;
    }

    long lagRecords() {
        return lagRecords;
    }

    long completeMs() {
        return completeMs;
    }

    /** Whether it has all records of the source, which has no open transaction. */
    boolean isComplete() {
        return isComplete;
    }

    /** Whether it is at most one round behind. */
    boolean isClose() {
        return isClose;
    }
}
