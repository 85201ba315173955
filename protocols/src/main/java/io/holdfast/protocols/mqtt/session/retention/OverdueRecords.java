package io.holdfast.protocols.mqtt.session.retention;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.node.subject.router.ReplicaRecords;
import io.holdfast.record.LogRecord;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.SubjectFilter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one partition that retention would delete, at its leader. It finds the first one that an MQTT session waits for. In the
 * fallback topic, it also removes the later ones that no session waits for, and limits the rest. In memory only: a new leader reads them
 * again. One thread, which it blocks; any thread uses the volatile fields.
 */
final class OverdueRecords {
    private static final Logger LOG = LoggerFactory.getLogger(OverdueRecords.class);
    private static final int READ_BYTES = 1 << 20;

    /** Of one entry. */
    private static final int RANGES_MAX = 20_000;

    /** A pass reads the backlog and makes replicas rewrite a segment. So it waits until this part of the partition is newly due. */
    private static final int PASS_PART = 8;

    private static final long PASS_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** The records before it are overdue. */
    volatile long dueOffset;

    /** No session waits for a record before it. */
    volatile long firstAwaited;

    final PartitionReplica replica;
    private final long bytesMax;
    private OverdueBacklog backlog = new OverdueBacklog();
    private boolean isFull;
    private long passedOffset;
    private long passNanos = System.nanoTime() - PASS_NANOS_MAX;

    OverdueRecords(PartitionReplica replica, long bytesMax) {
        this.replica = replica;
        this.bytesMax = bytesMax;
    }

    /** @param readers found after the records before {@code untilOffset} were stored, so that no later subscription is owed one */
    void check(TopicRow topic, PartitionReaders readers, long untilOffset) throws IOException, InterruptedException {
        firstAwaited = findFirstAwaited(readers, untilOffset);
        if (topic.getName().equals(FallbackTopic.NAME) && isPassDue(topic, readers, untilOffset)) {
            backlog = removeOthers(topic, readers, untilOffset);
            passedOffset = untilOffset;
            passNanos = System.nanoTime();
            limit(readers);
        }
    }

    private long findFirstAwaited(PartitionReaders readers, long untilOffset) throws IOException {
        long at = Math.max(
                readers.lowestOffset(), Math.max(firstAwaited, replica.log().localStart()));
        List<Long> awaited = new ArrayList<>();
        while (at < untilOffset && awaited.isEmpty()) {
            at = read(at, untilOffset, (record, offset) -> {
                if (awaited.isEmpty()
                        && (readers.isInFlight(offset)
                                || !readers.waitingFor(offset, record).isEmpty())) {
                    awaited.add(offset);
                }
            });
        }
        return awaited.isEmpty() ? untilOffset : awaited.get(0);
    }

    private boolean isPassDue(TopicRow topic, PartitionReaders readers, long untilOffset) {
        long from = Math.min(untilOffset, Math.max(passedOffset, firstAwaited));
        long newBytes = replica.log().bytesFrom(from) - replica.log().bytesFrom(untilOffset);
        long retainBytes = topic.getConfig().getRetainBytes();
        return firstAwaited == untilOffset
                || untilOffset < passedOffset
                || (retainBytes > 0 && newBytes >= (retainBytes + backlog.bytes()) / PASS_PART)
                || (isFull && backlog.hasShrunk(readers, firstAwaited))
                || System.nanoTime() - passNanos >= PASS_NANOS_MAX;
    }

    private OverdueBacklog removeOthers(TopicRow topic, PartitionReaders readers, long untilOffset)
            throws IOException, InterruptedException {
        OverdueBacklog kept = new OverdueBacklog();
        Deque<OffsetRange> removed = new ArrayDeque<>();
        long at = firstAwaited;
        while (at < untilOffset) {
            at = read(at, untilOffset, (record, offset) -> {
                Set<SubjectFilter> filters = readers.waitingFor(offset, record);
                if (!filters.isEmpty() || readers.isInFlight(offset)) {
                    kept.add(offset, record.sizeInBytes(), filters);
                } else {
                    boolean isNext = !removed.isEmpty() && removed.getLast().until() == offset;
                    removed.add(new OffsetRange(isNext ? removed.removeLast().from() : offset, offset + 1));
                }
            });
            if (removed.size() >= RANGES_MAX || (at >= untilOffset && !removed.isEmpty())) {
                replica.compaction()
                        .remove(List.copyOf(removed), topic.getConfig().hasCompaction());
                removed.clear();
            }
        }
        return kept;
    }

    /** Visits the next records. Returns where to continue. */
    private long read(long from, long untilOffset, ObjLongConsumer<LogRecord> visitor) throws IOException {
        LogSlice slice = replica.log().look(from, untilOffset, READ_BYTES);
        if (slice.nextOffset() <= from) {
            throw new IOException("the log no longer continues at offset " + from);
        }
        return ReplicaRecords.read(slice, from, untilOffset, visitor);
    }

    private void limit(PartitionReaders readers) {
        FilterMap<Long> full = backlog.full(bytesMax);
        if (full.size() > 0 && !isFull) {
            LOG.warn(
                    "{} refuses messages, because {} bytes beyond its retention wait, most of them for {}. Delete unused sessions, or raise sessions.backlog-size",
                    FallbackTopic.NAME,
                    backlog.bytes(),
                    backlog.largest()
                            .map(filter -> "filter " + filter + " of "
                                    + readers.slowest(filter).name())
                            .orElse("acknowledgements"));
        }
        isFull = full.size() > 0;
        replica.writes().limits().setFullSubjects(full);
    }

    /** The partition accepts all subjects again. */
    void close() {
        replica.writes().limits().setFullSubjects(new FilterMap<>());
    }
}
