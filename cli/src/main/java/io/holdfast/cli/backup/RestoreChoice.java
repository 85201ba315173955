package io.holdfast.cli.backup;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Maps;
import com.google.common.collect.RangeSet;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.node.config.ConfigException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What to restore.
 *
 * @param records a backup, or the state between two backups
 * @param positions the backup with the group positions; null if there is none, so that groups start at the beginning
 * @param sources by topic id: the topic in each backup that its records come from, oldest first
 * @param topics names of the topics to restore, each with its new name
 * @param isWhole whether it is the whole cluster, with its consumer groups and all declarations
 * @param replicas of each partition; null for as many as in the backup
 */
record RestoreChoice(
        Snapshot records,
        @Nullable Snapshot positions,
        Map<Long, List<Source>> sources,
        Map<String, String> topics,
        boolean isWhole,
        @Nullable Integer replicas) {
    /**
     * The records of a topic in one backup.
     *
     * @param scheduled those to restore besides the schedule of {@link RestoreChoice#records}
     * @param isLater whether the backup is newer than the positions of the groups
     * @param relayed by partition, the offsets that are left out because the relay sends their messages again
     */
    record Source(
            TopicPart topic,
            Predicate<Frame> isLeftOut,
            List<ScheduledRecord> scheduled,
            boolean isLater,
            IntFunction<RangeSet<Long>> relayed) {
        Source(TopicPart topic) {
            this(topic, frame -> false, List.of(), false, partition -> ImmutableRangeSet.of());
        }

        static Source later(TopicPart topic, Predicate<Frame> isLeftOut, List<ScheduledRecord> scheduled) {
            return new Source(topic, isLeftOut, scheduled, true, partition -> ImmutableRangeSet.of());
        }

        private Source without(Map<TopicPartition, RangeSet<Long>> offsets) {
            return new Source(
                    topic,
                    isLeftOut,
                    scheduled,
                    isLater,
                    partition -> offsets.getOrDefault(topic.partition(partition), ImmutableRangeSet.of()));
        }
    }

    /** All of one backup. */
    static RestoreChoice of(Snapshot backup) {
        return of(backup, backup, backup.topics().stream().map(Source::new));
    }

    /** @param records oldest first */
    static RestoreChoice of(Snapshot state, @Nullable Snapshot positions, Stream<Source> records) {
        Map<String, String> names = new LinkedHashMap<>();
        state.topics().forEach(topic -> names.put(topic.name(), topic.name()));
        Map<Long, List<Source>> sources = records.collect(Collectors.groupingBy(source -> source.topic.topicId()));
        return new RestoreChoice(state, positions, sources, names, true, null);
    }

    /** @param only each as TOPIC or TOPIC=NAME; null for the whole cluster */
    RestoreChoice with(@Nullable List<String> only, @Nullable Integer copies) {
        Map<String, String> names = new LinkedHashMap<>();
        for (String one : only == null ? topics.keySet() : only) {
            int equals = one.indexOf('=');
            String name = equals < 0 ? one : one.substring(0, equals);
            if (!topics.containsKey(name)) {
                throw new ConfigException("there is no topic '" + name + "' in the backup of " + records.time()
                        + "; it has " + String.join(", ", topics.keySet()));
            }
            if (one.endsWith("=" + SchemaTopic.NAME) && !name.equals(SchemaTopic.NAME)) {
                throw new ConfigException(SchemaTopic.RESERVED);
            }
            names.put(name, one.substring(equals + 1));
        }
        if (Set.copyOf(names.values()).size() < names.size()) {
            throw new ConfigException("give each topic another name");
        }
        return new RestoreChoice(records, positions, sources, names, only == null, copies);
    }

    RestoreChoice without(String topic) {
        Map<String, String> names = new LinkedHashMap<>(topics);
        names.remove(topic);
        return new RestoreChoice(records, positions, sources, names, isWhole, replicas);
    }

    /** See {@link RelayedCopies}. */
    RestoreChoice without(Map<TopicPartition, RangeSet<Long>> relayed) {
        Map<Long, List<Source>> rest = Maps.transformValues(
                sources, all -> all.stream().map(one -> one.without(relayed)).toList());
        return new RestoreChoice(records, positions, rest, topics, isWhole, replicas);
    }

    RangeSet<Long> relayed(TopicPart topic, int partition) {
        return sourcesOf(topic).stream()
                .findFirst()
                .map(source -> source.relayed.apply(partition))
                .orElse(ImmutableRangeSet.of());
    }

    /** The first offset that only the backup after the time has. */
    long firstOfLater(TopicPart topic, int partition) {
        return sourcesOf(topic).stream()
                .filter(source ->
                        !source.isLater && partition < source.topic.partitions().size())
                .mapToLong(source -> source.topic.partitions().get(partition).end())
                .findFirst()
                .orElse(topic.partitions().get(partition).start());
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

    /** The backup with the sessions, retained messages and users. They belong to no topic, so they come only with the whole cluster. */
    @Nullable
    Snapshot sessions() {
        return isWhole ? positions : null;
    }

    boolean isRenamed(String topic) {
        return !newName(topic).equals(topic);
    }

    /** Whether the topic has records of a later time than its positions. */
    boolean isBetweenBackups(TopicPart topic) {
        return sourcesOf(topic).size() > 1;
    }

    /** The records that were scheduled or prepared between the earlier backup and the time. Can also have older ones. */
    List<ScheduledRecord> laterScheduled(TopicPart topic) {
        return sourcesOf(topic).stream()
                .flatMap(source -> source.scheduled.stream())
                .toList();
    }

    /** Whether the topic's log can be newer than its positions and its schedule. Only one atomic cut excludes that. */
    boolean hasNewerLog(TopicPart topic) {
        return CutPart.in(records).time().isEmpty() || sourcesOf(topic).stream().anyMatch(Source::isLater);
    }

    List<Source> sourcesOf(TopicPart topic) {
        return sources.getOrDefault(topic.topicId(), List.of());
    }
}
