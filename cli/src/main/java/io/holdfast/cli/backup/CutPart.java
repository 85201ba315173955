package io.holdfast.cli.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Maps;
import io.holdfast.client.BackupCut;
import io.holdfast.client.QueueGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a backup that exists only with an {@link AtomicCut}.
 *
 * @param time when the cut was complete, ISO 8601
 * @param deletedTopics they are in the backup only for the dead letters of {@code deletedGroups}, or for unrelayed records
 * @param interest consumer groups that read a topic even without an offset in it
 * @param formerSubjects by topic
 * @param numbers the last ones of producers, by topic id and partition; opaque
 * @param localStarts by topic id and partition: the records before it were only in the tier, so no queue group needs them
 */
record CutPart(
        String time,
        List<QueueParts> queues,
        List<Unrelayed> unrelayed,
        List<GroupOfTopic> interest,
        List<GroupOfTopic> deletedGroups,
        List<String> deletedTopics,
        Map<String, Map<String, Long>> formerSubjects,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, Map<Integer, byte[]>> numbers,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, Map<Integer, Long>> localStarts) {
    CutPart {
        formerSubjects = Objects.requireNonNullElse(formerSubjects, Map.of()); // these are optional in the file
        numbers = Objects.requireNonNullElse(numbers, Map.of());
        localStarts = Objects.requireNonNullElse(localStarts, Map.of());
    }

    /** The opaque state of a queue group in a partition, beyond its floor. */
    record QueueParts(String topic, String group, int partition, List<byte[]> settled, List<byte[]> deadLetters) {}

    /**
     * @param ranges the first offset of each and the offset after it, in turn
     * @param relayState opaque; empty below feature level 4
     */
    record Unrelayed(String topic, int partition, List<Long> ranges, byte[] relayState) {
        Unrelayed {
            relayState = Objects.requireNonNullElse(relayState, new byte[0]); // it is optional in the file
        }
    }

    record GroupOfTopic(String topic, String group) {}

    static CutPart of(BackupCut cut, String time) {
        CutPart part = new CutPart(
                time,
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>());
        cut.logs().forEach(part::addLog);
        cut.queueGroups().forEach(part::addQueue);
        Map<Long, String> names = SnapshotParts.names(cut);
        cut.consumerGroups()
                .forEach(offsets -> offsets.interest().stream()
                        .flatMap(topicId -> Stream.ofNullable(names.get(topicId)))
                        .forEach(topic -> part.interest.add(
                                new GroupOfTopic(topic, offsets.group().name()))));
        return part;
    }

    private void addLog(BackupCut.Log log) {
        if (log.deleted()) {
            deletedTopics.add(log.topic().name());
        }
        if (!log.formerSubjects().isEmpty()) {
            formerSubjects.put(log.topic().name(), log.formerSubjects());
        }
        for (int p = 0; p < log.partitions().size(); p++) {
            byte[] last = log.partitions().get(p).numbers();
            if (last.length > 0) {
                numbers.computeIfAbsent(log.topic().id(), id -> new TreeMap<>()).put(p, last);
            }
            long localStart = log.partitions().get(p).localStart();
            if (localStart > 0) {
                localStarts
                        .computeIfAbsent(log.topic().id(), id -> new TreeMap<>())
                        .put(p, localStart);
            }
            List<Long> ranges = log.partitions().get(p).unrelayed();
            if (!ranges.isEmpty()) {
                unrelayed.add(new Unrelayed(
                        log.topic().name(), p, ranges, log.partitions().get(p).relayState()));
            }
        }
    }

    private void addQueue(BackupCut.Queue queue) {
        QueueGroup group = queue.group();
        if (queue.deleted()) {
            deletedGroups.add(new GroupOfTopic(group.topic(), group.name()));
        }
        for (int p = 0; p < queue.positions().size(); p++) {
            BackupCut.QueuePosition position = queue.positions().get(p);
            if (!position.settled().isEmpty() || !position.deadLetters().isEmpty()) {
                queues.add(new QueueParts(group.topic(), group.name(), p, position.settled(), position.deadLetters()));
            }
        }
    }

    /** An empty one if there is no backup, or it has none. */
    static CutPart in(@Nullable Snapshot backup) {
        CutPart part = backup == null ? null : backup.cut();
        return part != null
                ? part
                : new CutPart("", List.of(), List.of(), List.of(), List.of(), List.of(), Map.of(), Map.of(), Map.of());
    }

    /** Whether the group is in the backup only for its dead letters. */
    boolean isDeleted(Snapshot.QueueGroupPart group) {
        return deletedGroups.contains(new GroupOfTopic(group.topic(), group.name()));
    }

    long localStart(long topicId, int partition) {
        return localStarts.getOrDefault(topicId, Map.of()).getOrDefault(partition, 0L);
    }

    /** Without ranges if no record waits there. */
    Unrelayed unrelayedIn(String topic, int partition) {
        return unrelayed.stream()
                .filter(one -> one.topic().equals(topic) && one.partition() == partition)
                .findFirst()
                .orElse(new Unrelayed(topic, partition, List.of(), new byte[0]));
    }

    CutPart with(List<Unrelayed> waiting, Map<String, Map<String, Long>> former) {
        return new CutPart(time, queues, waiting, interest, deletedGroups, deletedTopics, former, numbers, localStarts);
    }

    CutPart onlyOf(Set<String> topics) {
        return new CutPart(
                time,
                queues.stream().filter(one -> topics.contains(one.topic())).toList(),
                unrelayed.stream().filter(one -> topics.contains(one.topic())).toList(),
                interest.stream().filter(one -> topics.contains(one.topic())).toList(),
                deletedGroups.stream()
                        .filter(one -> topics.contains(one.topic()))
                        .toList(),
                deletedTopics.stream().filter(topics::contains).toList(),
                Maps.filterKeys(formerSubjects, topics::contains),
                numbers,
                localStarts);
    }
}
