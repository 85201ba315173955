package io.holdfast.cli.copy;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.holdfast.client.CancelResult;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.record.LogRecord;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Gives a read-only topic the scheduled and prepared records of its original, and no others. Their ids tell which it has. */
public final class ScheduleCopy {
    public static final int RECORDS_PER_CALL = 100;

    /** An id is TIME-PARTITION-NUMBER-TOPIC. A copy has the same first three numbers. */
    public static final Comparator<ScheduledRecord> ORDER = Comparator.comparing(ScheduledRecord::deliverAt)
            .thenComparingInt(ScheduledRecord::partition)
            .thenComparingLong(one -> Long.parseLong(one.id().split("-", -1)[2]));

    private ScheduleCopy() {}

    static void run(HoldfastClient client, Original original, CopiedTopic topic) {
        boolean hasCopies = hasAny(topic.to());
        // A list would activate hibernated partitions. A promotion asks all the same, because a backup has no count.
        if (!hasCopies && !hasAny(topic.from()) && !topic.isPromoting()) {
            return;
        }
        CallBuffer<ScheduledRecord> stale = new CallBuffer<>(RECORDS_PER_CALL, some -> {
            client.mirrors().checkRole(topic.to().status());
            cancel(client, topic.name(), some);
        });
        CallBuffer<ScheduledRecord> missing = new CallBuffer<>(RECORDS_PER_CALL, some -> {
            stale.flush(); // after a forced promotion, the two sides can have used one id for different records
            Multimaps.index(some, ScheduledRecord::partition)
                    .asMap()
                    .forEach((partition, records) ->
                            client.mirrors().copyScheduled(topic.to().status(), partition, List.copyOf(records)));
        });
        Pages.match(
                original.scheduled(topic.from()),
                hasCopies ? Pages.scheduled(client, topic.to().status().topic()) : Stream.empty(),
                ORDER,
                (from, to) -> {
                    if (from != null && to != null && isSame(from, to)) {
                        return;
                    }
                    if (to != null) {
                        stale.add(to, bytes(to));
                    }
                    if (from != null) {
                        missing.add(from, bytes(from));
                    }
                });
        stale.flush();
        missing.flush();
    }

    public static boolean hasAny(MirroredTopic topic) {
        return topic.partitions().stream().anyMatch(one -> one.scheduled() > 0);
    }

    public static boolean isSame(ScheduledRecord one, ScheduledRecord other) {
        return Fingerprint.contentOf(stored(one)).equals(Fingerprint.contentOf(stored(other)));
    }

    public static long bytes(ScheduledRecord scheduled) {
        return stored(scheduled).sizeInBytes();
    }

    public static LogRecord stored(ScheduledRecord scheduled) {
        ProducerRecord one = scheduled.record();
        return new LogRecord(one.timestampMs(), one.key(), one.value(), one.headers());
    }

    /** @throws HoldfastException if one of them may still be scheduled */
    public static void cancel(HoldfastClient cluster, String topic, List<ScheduledRecord> records) {
        cancelIds(cluster, topic, Lists.transform(records, ScheduledRecord::id));
    }

    public static void cancelIds(HoldfastClient cluster, String topic, List<String> ids) {
        for (List<String> some : Lists.partition(ids, RECORDS_PER_CALL)) {
            for (CancelResult result : cluster.schedules().cancel(topic, some)) {
                HoldfastException error = result.error();
                if (error != null && error.reason() != ErrorReason.SCHEDULE_NOT_FOUND) {
                    throw error;
                }
            }
        }
    }
}
