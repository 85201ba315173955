package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.Keys;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.client.BackupCut;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.BackupSources;
import io.holdfast.record.DeadLetterTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A topic of a backup, as the source of a mirror would describe it under its new name.
 *
 * @param config the settings that it gets, with the number of its replicas, or 0 for the cluster's default
 */
record SavedTopic(TopicPart part, RestoreChoice choice, TopicConfig config) {
    /** The settings in the backup. */
    static TopicConfig settings(TopicPart topic) {
        // Backups from before version 0.5 name no partitioner if it is that of ranges.
        TopicConfig unnamed =
                TopicConfig.builder().partitioner(Partitioner.RANGES).build();
        return ConfigText.merge(topic.settings(), unnamed, topic.name());
    }

    String name() {
        return choice.newName(part.name());
    }

    private boolean isRenamed() {
        return choice.isRenamed(part.name());
    }

    /** Whether it is in the backup only for the records that it has yet to send elsewhere. */
    boolean isDeleted() {
        return choice.isWhole()
                && CutPart.in(choice.positions()).deletedTopics().contains(part.name());
    }

    /**
     * @param cluster of the backup
     * @param groups some of its queue groups
     */
    MirroredTopic described(String cluster, List<BackupCut.Queue> groups) {
        CutPart cut = CutPart.in(isRenamed() ? null : choice.records());
        Topic topic = new Topic(name(), part.topicId(), config, holdsDeadLetters(), 0);
        String source = BackupSources.of(cluster, part.topicId());
        return new MirroredTopic(
                new MirrorStatus(topic, MirrorStatus.Role.NONE, 0, "", 0, List.of(), null),
                choice.hasNewerLog(part) ? BackupSources.withNewerLog(source) : source,
                MirrorAdmin.definition(
                        config,
                        keys(),
                        topic.deadLetters(),
                        projects(choice.records()).get(name())),
                null,
                cut.formerSubjects().getOrDefault(part.name(), Map.of()),
                IntStream.range(0, part.partitions().size())
                        .mapToObj(p -> partition(p, cut))
                        .toList(),
                groups,
                projects(choice.groups()));
    }

    /** A topic with a new name stays outside its project of Pub/Sub, with its groups, because the original may still be there. */
    private Map<String, byte[]> projects(Snapshot backup) {
        Map<String, byte[]> entries = backup.projects();
        return entries == null || isRenamed() ? Map.of() : entries;
    }

    /** Older backups do not store this. There, the name of the topic tells. */
    private boolean holdsDeadLetters() {
        Boolean said = part.deadLetters();
        return said != null
                ? said
                : choice.groups().queueGroups().stream()
                        .anyMatch(group -> DeadLetterTopics.name(group.topic(), group.name())
                                .equals(part.name()));
    }

    private List<PartitionKeys> keys() {
        List<PartitionKeys> all = new ArrayList<>();
        List<Keys> keys = part.keys();
        for (Keys one : keys == null ? List.<Keys>of() : keys) {
            Integer parent = one.parent();
            Long end = one.parentEnd();
            // The parent of a restored topic can end before the split.
            PartitionKeys.Split split = parent == null || end == null
                    ? null
                    : new PartitionKeys.Split(
                            parent, Math.min(end, part.partitions().get(parent).end()));
            all.add(new PartitionKeys(one.first(), one.last(), split));
        }
        return all;
    }

    private MirroredTopic.Partition partition(int number, CutPart cut) {
        Range range = part.partitions().get(number);
        CutPart.Unrelayed unrelayed = cut.unrelayedIn(part.name(), number);
        return new MirroredTopic.Partition(
                "",
                range.start(),
                range.end(),
                range.end(),
                range.end(),
                List.of(),
                unrelayed.ranges(),
                0,
                0,
                "",
                0,
                unrelayed.relayState(),
                unrelayed.ranges().isEmpty() ? range.end() : unrelayed.ranges().get(0),
                0);
    }

    /** The nearest offset that a group can have in a partition. */
    long within(int partition, long offset) {
        Range range = part.partitions().get(partition);
        return Math.max(range.start(), Math.min(offset, range.end()));
    }
}
