package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.node.log.ScheduleId;
import io.holdfast.record.WallClock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Compares what topics keep for later besides their logs: scheduled records and the snapshots of queue groups. */
record WaitingComparison(HoldfastClient source, HoldfastClient target, Mismatches found) {
    /** After its promotion, the target delivers those that are due, decides prepared ones, and takes new ones. */
    void compareScheduled(TopicComparison topic) {
        Pages.match(
                Pages.scheduled(source, topic.from().status().topic()),
                Pages.scheduled(target, topic.to().status().topic()),
                Comparator.comparing(one -> ScheduleId.parse(one.id())),
                (there, here) -> {
                    ScheduledRecord either = Objects.requireNonNull(there != null ? there : here);
                    if (!topic.isPromoted()
                            || (there != null
                                    && !there.isPrepared()
                                    && there.deliverAt().isAfter(WallClock.now()))) {
                        found.compare(
                                topic.subject(either.partition())
                                        + (either.isPrepared() ? ", prepared record " : ", scheduled record ")
                                        + either.id(),
                                content(there),
                                content(here));
                    }
                });
    }

    private static @Nullable String content(@Nullable ScheduledRecord scheduled) {
        return scheduled == null ? null : Mismatches.text(ScheduleCopy.stored(scheduled));
    }

    /** The groups of the target's own can have further ones. */
    void compareSnapshots(List<TopicComparison> compared) {
        Map<String, TopicComparison> topics =
                Maps.uniqueIndex(compared, topic -> topic.from().name());
        Map<String, GroupSnapshot> copies =
                new TreeMap<>(Maps.uniqueIndex(target.backups().snapshots(), GroupSnapshot::name));
        for (GroupSnapshot snapshot : source.backups().snapshots()) {
            GroupSnapshot copy = copies.remove(snapshot.name());
            if (topics.containsKey(snapshot.topic())) {
                found.compareSettings("snapshot " + snapshot.name(), state(source, snapshot), state(target, copy));
            }
        }
        for (GroupSnapshot extra : copies.values()) {
            TopicComparison topic = topics.get(extra.topic());
            if (topic != null && topic.to().status().queueGroups().contains(extra.group())) {
                found.comparePresence("snapshot " + extra.name(), false, true);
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
