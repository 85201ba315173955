package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.Committed;
import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.Keys;
import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.backup.Snapshot.QueuePart;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.cli.declare.DeclarationText;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.client.BackupCut;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.Topic;
import io.holdfast.record.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Converts a cut to the parts of a {@link Snapshot}. It leaves out what belongs to a topic that the cut does not have. */
final class SnapshotParts {
    private static final ObjectMapper JSON = new ObjectMapper();

    private SnapshotParts() {}

    /** Of the topics that are not deleted, by id. */
    static Map<Long, String> names(BackupCut cut) {
        return cut.logs().stream()
                .filter(log -> !log.deleted())
                .map(BackupCut.Log::topic)
                .collect(Collectors.toMap(Topic::id, Topic::name));
    }

    static TopicPart topic(BackupCut.Log log, List<Range> ranges) {
        Topic topic = log.topic();
        return new TopicPart(
                topic.name(),
                topic.id(),
                settings(topic.config()),
                ranges,
                keys(log.partitions()),
                topic.deadLetters());
    }

    /** Null if all partitions have equal shares of the keys. */
    private static @Nullable List<Keys> keys(List<BackupCut.Partition> partitions) {
        boolean equal = true;
        List<Keys> keys = new ArrayList<>();
        for (int p = 0; p < partitions.size(); p++) {
            PartitionKeys one = partitions.get(p).keys();
            PartitionKeys.Split split = one.split();
            equal &= one.hashFirst() == KeyHash.rangeFirst(p, partitions.size())
                    && one.hashLast() == KeyHash.rangeLast(p, partitions.size())
                    && split == null;
            keys.add(
                    split == null
                            ? new Keys(one.hashFirst(), one.hashLast(), null, null)
                            : new Keys(one.hashFirst(), one.hashLast(), split.parent(), split.parentEnd()));
        }
        return equal ? null : keys;
    }

    static List<QueueGroupPart> queueGroups(BackupCut cut) {
        return queues(cut).map(SnapshotParts::queueGroup).toList();
    }

    private static Stream<BackupCut.Queue> queues(BackupCut cut) {
        Set<String> topics = cut.logs().stream().map(log -> log.topic().name()).collect(Collectors.toSet());
        return cut.queueGroups().stream()
                .filter(queue -> topics.contains(queue.group().topic()));
    }

    private static QueueGroupPart queueGroup(BackupCut.Queue queue) {
        QueueGroup group = queue.group();
        DeclaredQueue declared = queue.declared();
        return new QueueGroupPart(
                group.topic(),
                group.name(),
                settings(group.config().toBuilder().start(null).build()),
                queue.positions().stream().map(BackupCut.QueuePosition::floor).toList(),
                queue.positions().stream()
                        .map(BackupCut.QueuePosition::deadLetterState)
                        .toList(),
                declared == null
                        ? null
                        : new QueuePart(
                                declared.declaration().namespace(),
                                declared.declaration().name(),
                                declared.ownsTopic()));
    }

    /**
     * Null if there are no declarations.
     *
     * @param routes the exchanges and bindings; gets the queues of the cut
     */
    static @Nullable ObjectNode namespaces(BackupCut cut, Declarations routes) {
        queues(cut)
                .flatMap(queue -> Stream.ofNullable(queue.declared()))
                .forEach(queue -> routes.add(queue.declaration()));
        Declarations lasting = routes.lasting();
        return lasting.isEmpty() ? null : DeclarationText.json(lasting);
    }

    static List<ConsumerGroupPart> consumerGroups(BackupCut cut) {
        Map<Long, String> names = names(cut);
        List<ConsumerGroupPart> parts = new ArrayList<>();
        for (BackupCut.Offsets offsets : cut.consumerGroups()) {
            List<Committed> committed = new ArrayList<>();
            for (BackupCut.Offset one : offsets.committed()) {
                String topic = names.get(one.topicId());
                if (topic != null) {
                    committed.add(new Committed(topic, one.partition(), one.offset(), one.metadata()));
                }
            }
            parts.add(new ConsumerGroupPart(
                    offsets.group().name(), settings(offsets.group().config()), committed));
        }
        return parts;
    }

    private static ObjectNode settings(Record config) {
        return JSON.valueToTree(ConfigText.text(config));
    }
}
