package io.holdfast.cli.backup;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.Keys;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.Position;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.record.DeadLetterTopics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Restores a backup into a cluster: topics with their settings, records with their offsets and append times, group positions, scheduled
 * records, declarations, retained messages and sessions. It can continue an interrupted restore.
 */
final class RestoreRun {
    private static final int CALL_BYTES = 1 << 20;

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final RestoreChoice choice;
    private final AtomicLong restored = new AtomicLong();

    RestoreRun(HoldfastClient client, BackupFolder folder, RestoreChoice choice) {
        this.client = client;
        this.folder = folder;
        this.choice = choice;
    }

    long restoredRecords() {
        return restored.get();
    }

    /** Topics and groups that the cluster already has, of those to restore. */
    List<String> inTheWay() {
        Set<String> names = new HashSet<>(choice.topics().values());
        List<String> found = client.backups().topics().stream()
                .map(Topic::name)
                .filter(names::contains)
                .map(name -> "topic " + name)
                .collect(Collectors.toCollection(ArrayList::new));
        if (choice.isWhole() && choice.positions() != null) {
            Set<String> groups = choice.positions().consumerGroups().stream()
                    .map(ConsumerGroupPart::name)
                    .collect(Collectors.toSet());
            client.consumerGroups().list().stream()
                    .filter(group -> groups.contains(group.name()))
                    .forEach(group -> found.add("consumer group " + group.name()));
        }
        return found;
    }

    /**
     * Finds out before the restore whether the topics can list their subjects.
     *
     * @return a note for each topic that is restored without its subjects
     */
    List<String> checkSubjects() {
        List<String> notes = new ArrayList<>();
        for (TopicPart topic : choice.parts()) {
            List<String> subjects = saved(topic).subjects();
            if (subjects.isEmpty()) {
                continue;
            }
            String name = choice.newName(topic.name());
            if (isRenamed(topic)) {
                notes.add("topic " + name + " lists no subjects, because it has a new name. To list those of "
                        + topic.name() + " (" + String.join(" ", subjects) + "), use holdfast topic update --subjects");
            } else {
                checkSubjects(name, config(topic));
            }
        }
        return notes;
    }

    private void checkSubjects(String name, TopicConfig config) {
        try {
            client.topics()
                    .validate(
                            name,
                            unbounded(config).toBuilder()
                                    .subjects(config.subjects())
                                    .build());
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.TOPIC_EXISTS) {
                return; // the restore is resumed
            }
            if (e.reason() != ErrorReason.SUBJECT_CLAIMED) {
                throw e;
            }
            throw new ConfigException("topic " + name + " cannot list its subjects: " + e.getMessage()
                    + ". Or restore it without them, under another name: --topic " + name + "=NAME");
        }
    }

    void run() throws IOException {
        SessionRestore sessions = new SessionRestore(folder, choice);
        sessions.check();
        Map<String, List<Long>> ends = new LinkedHashMap<>();
        List<Parallel.Task> tasks = new ArrayList<>();
        Set<String> present =
                client.backups().topics().stream().map(Topic::name).collect(Collectors.toSet());
        for (TopicPart topic : choice.parts()) {
            String name = choice.newName(topic.name());
            TopicConfig config = config(topic);
            if (!present.contains(name)) {
                if (holdsDeadLetters(topic)) {
                    client.backups().restoreDeadLetterTopic(name, unbounded(config));
                } else {
                    client.backups().restoreTopic(name, unbounded(config), keys(topic));
                }
            }
            WaitingRecords waiting = waiting(topic, name);
            int partitions = topic.partitions().size();
            List<Long> ofTopic = new ArrayList<>(ends(name));
            ends.put(name, ofTopic);
            for (int p = 0; p < partitions; p++) {
                int partition = p;
                long from = ofTopic.get(p);
                tasks.add(() -> {
                    long end = restore(topic, name, partition, from, waiting);
                    synchronized (ofTopic) {
                        ofTopic.set(partition, end);
                    }
                });
            }
        }
        Parallel.run(tasks);
        GroupRestore groups = new GroupRestore(client, choice);
        sessions.run(client, groups);
        for (TopicPart topic : choice.parts()) {
            restoreScheduled(topic);
            groups.restoreQueueGroups(topic, ends);
        }
        GroupSnapshotPart.restore(client, choice, groups);
        DeclarationRestore.of(choice).run(client, groups);
        new ProjectRestore(client, choice).run(groups);
        if (choice.isWhole()) {
            groups.restoreConsumerGroups(ends);
        }
        for (TopicPart topic : choice.parts()) { // only now, because the limits delete what no group needs
            groups.restoreSettings(choice.newName(topic.name()), config(topic));
        }
        groups.resumeQueueGroups();
        groups.checkComplete();
    }

    /** The topic gets its message size early only if a record needs it: a size that was lowered would refuse older records. */
    private void restoreScheduled(TopicPart topic) throws IOException {
        String name = choice.newName(topic.name());
        WaitingRecords waiting = waiting(topic, name);
        List<Long> ends = topic.partitions().stream().map(Range::end).toList();
        try {
            waiting.restore(ends);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.RECORD_TOO_LARGE) {
                throw e;
            }
            // The topic of a declared queue has large records without a setting for them.
            int bytes = Objects.requireNonNullElse(config(topic).maxMessageBytes(), Limits.LARGE_BATCH_BYTES);
            client.topics().update(name, config -> config.maxMessageBytes(bytes));
            waiting.restore(ends);
        }
    }

    /** Older backups do not store this. There, the name of the topic tells. */
    private boolean holdsDeadLetters(TopicPart topic) {
        Boolean said = topic.deadLetters();
        return said != null
                ? said
                : choice.groups().queueGroups().stream()
                        .anyMatch(group -> DeadLetterTopics.name(group.topic(), group.name())
                                .equals(topic.name()));
    }

    private List<PartitionKeys> keys(TopicPart topic) throws IOException {
        List<PartitionKeys> all = new ArrayList<>();
        List<Keys> keys = topic.keys();
        for (Keys one : keys == null ? List.<Keys>of() : keys) {
            Integer parent = one.parent();
            Long end = one.parentEnd();
            PartitionKeys.Split split = parent == null || end == null
                    ? null // else: the end of the parent in the restored topic, if that is before the split
                    : new PartitionKeys.Split(parent, Math.min(end, endOf(topic, parent)));
            all.add(new PartitionKeys(one.first(), one.last(), split));
        }
        return all;
    }

    /** End offset of a partition after the restore. */
    private long endOf(TopicPart topic, int partition) throws IOException {
        Range range = topic.partitions().get(partition);
        if (choice.atMs() == null) {
            return range.end();
        }
        long end = range.start();
        try (BackupReader reader = new BackupReader(folder, topic, partition, range.start())) {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                if (frame.appendMs() > choice.atMs()) {
                    break;
                }
                end = Math.min(range.end(), frame.firstOffset() + frame.records());
            }
        }
        return end;
    }

    /** The topic without limits, so that nothing is deleted or refused while old records are restored. */
    private static TopicConfig unbounded(TopicConfig config) {
        return TopicConfig.builder()
                .partitions(config.partitions())
                .replicas(config.replicas())
                .partitioner(config.partitioner())
                .build();
    }

    private TopicConfig config(TopicPart topic) {
        TopicConfig.Builder config = saved(topic).toBuilder();
        Integer replicas = choice.replicas();
        if (replicas != null) {
            config.replicas(replicas);
        }
        if (isRenamed(topic)) {
            config.subjects(List.of()); // a subject has one home, and the original may still be there
        }
        return config.build();
    }

    private static TopicConfig saved(TopicPart topic) {
        return ConfigText.merge(topic.settings(), TopicConfig.builder().build(), topic.name());
    }

    private boolean isRenamed(TopicPart topic) {
        return !choice.newName(topic.name()).equals(topic.name());
    }

    private List<Long> ends(String topic) {
        return client.topics().offsets(topic, Position.latest());
    }

    // ---- records

    /** @return end offset of the partition */
    private long restore(TopicPart topic, String name, int partition, long from, WaitingRecords waiting)
            throws IOException {
        Range range = topic.partitions().get(partition);
        long next = from == 0 ? range.start() : from;
        if (next > range.end() && waiting.haveComeSince(partition, range.end())) {
            return next;
        }
        if (next < range.start() || next > range.end()) {
            throw new IOException(name + "/" + partition + " ends at offset " + from + ": it is not from this backup");
        }
        List<ByteBuffer> batches = new ArrayList<>();
        int bytes = 0;
        long first = next;
        long appendMs = 0;
        try (BackupReader reader = new BackupReader(folder, topic, partition, next)) {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                if (choice.atMs() != null && frame.appendMs() > choice.atMs()) {
                    break;
                }
                Frame part = frame.between(next, range.end());
                if (part.isGap()) {
                    if (!batches.isEmpty() || first == range.start()) { // an empty call makes the partition start there
                        send(name, partition, first, appendMs, batches, (int) (next - first));
                        bytes = 0;
                    }
                    client.backups().skip(TopicPartition.of(name, partition), next, next + part.records(), appendMs);
                    next += part.records();
                    first = next;
                    continue;
                }
                int size = part.batch().remaining();
                if (!batches.isEmpty() && (part.appendMs() != appendMs || bytes + size > CALL_BYTES)) {
                    first = send(name, partition, first, appendMs, batches, (int) (next - first));
                    bytes = 0;
                }
                batches.add(part.batch());
                restored.addAndGet(part.recordCount());
                bytes += size;
                appendMs = part.appendMs();
                next += part.records();
            }
        }
        boolean begins = from == 0 && next > 0 && next == range.start(); // no record is left to restore
        return batches.isEmpty() && !begins
                ? next
                : send(name, partition, first, appendMs, batches, (int) (next - first));
    }

    private long send(String name, int partition, long first, long appendMs, List<ByteBuffer> batches, int records) {
        long end = client.backups().restore(TopicPartition.of(name, partition), first, appendMs, batches, records);
        batches.clear();
        return end;
    }

    /** Empty for a time between two backups, because the records that were scheduled then are not known. */
    private WaitingRecords waiting(TopicPart topic, String name) throws IOException {
        return new WaitingRecords(
                client, name, choice.atMs() == null ? folder.readScheduled(choice.records(), topic.name()) : List.of());
    }
}
