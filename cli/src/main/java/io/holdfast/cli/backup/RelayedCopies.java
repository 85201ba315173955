package io.holdfast.cli.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.holdfast.cli.Output;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.backup.Snapshot.QueuePart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.relay.RelayRange;
import io.holdfast.consensus.relay.RelayRules;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.RelayProgress;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.SubjectRouting;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Finds the messages that a restore to a time would give a bound queue twice: from the later backup, and through the relay
 * ({@link RelayAtTime}). A copy in a queue does not name its origin. So it is left out only for a record of its own that has the same
 * content, and that the relay will take to that queue. For one thread.
 */
final class RelayedCopies {
    /** Each takes about 200 bytes of the heap. */
    private static final int COMPARED_MAX = 1_000_000;

    private final BackupFolder folder;
    private final RestoreChoice choice;
    private final CutPart cut;
    private final SubjectRouting routing =
            ServiceLoader.load(SubjectRouting.class).findFirst().orElseThrow();
    /** The topics of the queues that the relay can reach, by the name of the queue. */
    private final Map<String, TopicPart> queues = new HashMap<>();
    /** The copies that have no record yet, by {@link #content}. */
    private final ListMultimap<HashCode, Copy> unmatched = ArrayListMultimap.create(16, 1);

    private final Map<TopicPartition, RangeSet<Long>> matched = new HashMap<>();

    private record Copy(TopicPartition partition, long offset) {}

    private RelayedCopies(BackupFolder folder, RestoreChoice choice) {
        this.folder = folder;
        this.choice = choice;
        cut = CutPart.in(choice.records());
    }

    static RestoreChoice leaveOut(BackupFolder folder, RestoreChoice choice) throws IOException {
        return choice.without(new RelayedCopies(folder, choice).find());
    }

    private Map<TopicPartition, RangeSet<Long>> find() throws IOException {
        if (cut.unrelayed().isEmpty()) {
            return matched;
        }
        List<TopicPart> topics = choice.parts().stream()
                .filter(topic -> !choice.isRenamed(topic.name()))
                .toList();
        Namespace root = root(topics);
        for (Map.Entry<String, TopicPart> queue : queues.entrySet()) {
            readCopies(queue.getKey(), queue.getValue());
        }
        if (unmatched.size() == COMPARED_MAX) {
            Output.error("bound queues can get messages twice: they have more than " + COMPARED_MAX
                    + " that are newer than the earlier backup");
        }
        for (TopicPart home : topics) {
            for (int p = 0; p < home.partitions().size() && !unmatched.isEmpty(); p++) {
                relay(home, p, root);
            }
        }
        return matched;
    }

    /** The namespace of the subjects, as the restore declares it. */
    private Namespace root(List<TopicPart> topics) throws IOException {
        Declarations declared = ChosenDeclarations.of(choice).all();
        Namespace.Draft root = Namespace.create(DeclaredNames.ROOT, 0).change();
        for (io.holdfast.client.Exchange exchange : declared.exchanges().values()) {
            if (exchange.namespace().equals(DeclaredNames.ROOT)) {
                root.add(Exchange.parseFrom(MirrorAdmin.definition(exchange)));
            }
        }
        for (io.holdfast.client.Binding binding : declared.bindings()) {
            if (binding.namespace().equals(DeclaredNames.ROOT)) {
                root.add(Binding.parseFrom(MirrorAdmin.definition(binding)));
            }
        }
        Map<String, TopicPart> byName = Maps.uniqueIndex(topics, TopicPart::name);
        for (QueueGroupPart group : choice.groups().queueGroups()) {
            QueuePart queue = group.queue();
            TopicPart topic = byName.get(group.topic());
            if (queue != null
                    && topic != null
                    && declared.queues().containsKey(new Name(DeclaredNames.ROOT, queue.name()))
                    && queue.namespace().equals(DeclaredNames.ROOT)) {
                DeclaredQueue.Builder row = DeclaredQueue.newBuilder();
                row.getDeclarationBuilder().setName(queue.name());
                root.add(row.build());
                queues.put(queue.name(), topic);
            }
        }
        return root.build();
    }

    private void readCopies(String queue, TopicPart topic) throws IOException {
        for (int p = 0; p < topic.partitions().size(); p++) {
            TopicPartition partition = topic.partition(p);
            read(
                    topic,
                    p,
                    choice.firstOfLater(topic, p),
                    topic.partitions().get(p).end(),
                    (record, offset) -> {
                        BrokerMessage copy = MessageRecords.toMessage(RecordConversion.toApi(record), queue);
                        if (!copy.exchange().isEmpty() && unmatched.size() < COMPARED_MAX) {
                            unmatched.put(content(queue, copy), new Copy(partition, offset));
                        }
                    });
        }
    }

    /** Takes the steps of the relay of one partition. */
    private void relay(TopicPart home, int partition, Namespace root) throws IOException {
        RelayCut state = RelayAtTime.state(cut.unrelayedIn(home.name(), partition));
        TopicRow.Builder claims = TopicRow.newBuilder().setName(home.name());
        Stream.concat(
                        SavedTopic.settings(home).subjects().stream(),
                        cut.formerSubjects().getOrDefault(home.name(), Map.of()).keySet().stream())
                .forEach(filter -> claims.addEndedClaimsBuilder().setFilter(filter));
        TopicRow topic = claims.build();
        Map<String, Long> cursors = new HashMap<>();
        RelayProgress progress = state.getRow().getProgress();
        progress.getLaggingMap().forEach((id, offset) -> cursors.put(state.getQueueTopicsOrDefault(id, ""), offset));
        for (RelayRange range : RelayRange.of(state.getRow())) {
            // The restore of single topics can lack the permission for removed routes.
            List<RemovedRoute> removed = state.getRow().getRestoredRoutesList().stream()
                    .limit(choice.isWhole() ? range.terms().getRestoredRoutes() : 0)
                    .toList();
            SubjectRouting.Routes routes = routing.in(root.with(removed));
            read(home, partition, range.from(), range.until(), (record, offset) -> {
                Subject subject = RelayRules.subject(MetadataImage.EMPTY, topic, range.terms(), record);
                if (subject != null) {
                    routes.route(subject, record, (queue, message) -> {
                        TopicPart target = Objects.requireNonNull(queues.get(queue));
                        if (target.topicId() != home.topicId()
                                && offset >= cursors.getOrDefault(target.name(), progress.getPassedOffset())) {
                            match(content(queue, message));
                        }
                    });
                }
            });
        }
    }

    private void match(HashCode content) {
        List<Copy> copies = unmatched.get(content);
        if (!copies.isEmpty()) {
            Copy copy = copies.remove(copies.size() - 1);
            matched.computeIfAbsent(copy.partition, first -> TreeRangeSet.create())
                    .add(Range.closedOpen(copy.offset, copy.offset + 1));
        }
    }

    /** Without what a copy from the relay lacks: the exchange and the user of its publisher. */
    private static HashCode content(String queue, BrokerMessage message) {
        BrokerMessage plain = message.withAddress(queue, message.routingKey())
                .withProperties(message.properties().with(MessageProperty.USER_ID, null))
                .withHeaders(new TreeMap<>(message.headers()));
        return Hashing.sha256()
                .hashBytes(RecordConversion.toApi(MessageRecords.toRecord(plain, 0))
                        .toByteArray());
    }

    private void read(TopicPart topic, int partition, long from, long until, ObjLongConsumer<LogRecord> records)
            throws IOException {
        try (PartitionBatches batches = new PartitionBatches(folder, choice.sourcesOf(topic), partition, from, until)) {
            for (Frame frame = batches.next(); frame != null; frame = batches.next()) {
                long first = frame.firstOffset();
                new RecordBatch(frame.batch())
                        .forEachStored(0, (delta, record) -> records.accept(record, first + delta));
            }
        }
    }
}
