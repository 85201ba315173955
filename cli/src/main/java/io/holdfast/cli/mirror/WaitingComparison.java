package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.holdfast.cli.mirror.PagedPairs.Page;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.node.log.ScheduleId;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares what topics keep for later besides their logs: scheduled records and the snapshots of queue groups. */
record WaitingComparison(HoldfastClient source, HoldfastClient target, Mismatches found) {
    private static final int PAGE_RECORDS = 1_000;

    void compare(List<TopicComparison> topics) {
        topics.forEach(this::compareScheduled);
        compareSnapshots(Maps.uniqueIndex(topics, topic -> topic.from().name()));
    }

    /** After its promotion, the target delivers those that are due, and takes new ones. */
    private void compareScheduled(TopicComparison topic) {
        String name = topic.from().name();
        PagedPairs.walk(
                token -> scheduled(source, name, token),
                token -> scheduled(target, name, token),
                Comparator.comparing(one -> ScheduleId.parse(one.id())),
                (either, there, here) -> {
                    if (!topic.isPromoted()
                            || (there != null && either.deliverAt().isAfter(WallClock.now()))) {
                        found.compare(
                                topic.subject(either.partition()) + ", scheduled record " + either.id(),
                                content(there),
                                content(here));
                    }
                });
    }

    private static Page<ScheduledRecord> scheduled(HoldfastClient cluster, String topic, String token) {
        ScheduledPage page = cluster.schedules().list(topic, token, PAGE_RECORDS);
        return new Page<>(page.records(), page.nextPage());
    }

    private static @Nullable String content(@Nullable ScheduledRecord scheduled) {
        if (scheduled == null) {
            return null;
        }
        ProducerRecord record = scheduled.record();
        return Mismatches.text(new LogRecord(record.timestampMs(), record.key(), record.value(), record.headers()));
    }

    private void compareSnapshots(Map<String, TopicComparison> topics) {
        Map<String, GroupSnapshot> copies = Maps.uniqueIndex(target.backups().snapshots(), GroupSnapshot::name);
        for (GroupSnapshot snapshot : source.backups().snapshots()) {
            GroupSnapshot copy = copies.get(snapshot.name());
            if (topics.containsKey(snapshot.topic())) {
                found.compareSettings("snapshot " + snapshot.name(), state(source, snapshot), state(target, copy));
            }
        }
    }

    /** Null if it is missing, or has just ended. */
    private static @Nullable Map<String, Object> state(HoldfastClient cluster, @Nullable GroupSnapshot snapshot) {
        try {
            return snapshot == null
                    ? null
                    : Map.of(
                            "topic", snapshot.topic(),
                            "group", snapshot.group(),
                            "expireTime", snapshot.expireTime(),
                            "labels", snapshot.labels(),
                            "partition",
                                    cluster.backups().exportSnapshot(snapshot.name()).stream()
                                            .map(state ->
                                                    "state " + Hashing.crc32c().hashBytes(state))
                                            .toList());
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.SNAPSHOT_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }
}
