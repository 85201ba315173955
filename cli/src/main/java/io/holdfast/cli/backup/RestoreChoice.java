package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.node.config.ConfigException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What to restore.
 *
 * @param records the backup with the records
 * @param positions the backup with the group positions; null if there is none, so that groups start at the beginning
 * @param atMs restore no record that was appended after this time, in Unix milliseconds; null for all records
 * @param topics names of the topics to restore, each with its new name
 * @param isWhole whether it is the whole cluster, with its consumer groups and all declarations
 * @param replicas of each partition; null for as many as in the backup
 */
record RestoreChoice(
        Snapshot records,
        @Nullable Snapshot positions,
        @Nullable Long atMs,
        Map<String, String> topics,
        boolean isWhole,
        @Nullable Integer replicas) {
    RestoreChoice of(Map<String, String> names, @Nullable Integer copies) {
        return new RestoreChoice(records, positions, atMs, names, isWhole, copies);
    }

    List<TopicPart> parts() {
        return records.topics().stream()
                .filter(topic -> topics.containsKey(topic.name()))
                .toList();
    }

    String newName(String topic) {
        return topics.getOrDefault(topic, topic);
    }

    /** The backup that lists the groups: the one with their positions, or else the one with the records. */
    Snapshot groups() {
        return positions == null ? records : positions;
    }

    /**
     * Chooses the backups to restore from. The result has no topics yet.
     *
     * @param all oldest first
     * @param at restore the state at this time; null for that of the last backup
     */
    static RestoreChoice choose(List<Snapshot> all, @Nullable Instant at, boolean isWhole) {
        Snapshot last = all.get(all.size() - 1);
        if (at == null) {
            return new RestoreChoice(last, last, null, Map.of(), isWhole, null);
        }
        Snapshot positions = null;
        Snapshot records = null;
        for (Snapshot one : all) {
            if (!one.instant().isAfter(at)) {
                positions = one;
            } else if (records == null) {
                records = one;
            }
        }
        if (records == null) {
            throw new ConfigException("name a time before " + last.time() + ", the time of the last backup");
        }
        return new RestoreChoice(records, positions, at.toEpochMilli(), Map.of(), isWhole, null);
    }
}
