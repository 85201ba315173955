package io.holdfast.cli.backup;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;
import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.client.BackupCut;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.internal.v1.QueueRestore;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queue groups of a backup, as the source of a mirror would describe them. */
final class SavedGroups {
    private static final int RANGES_PER_PART = 1_000;

    private final RestoreChoice choice;
    private final CutPart cut;
    private final Declarations declarations;
    private final Set<String> topics;
    private final ListMultimap<String, QueueGroupPart> byTopic;
    private final Map<Place, CutPart.QueueParts> parts;
    private final Set<String> notes = new LinkedHashSet<>();

    private record Place(String topic, String group, int partition) {}

    /** @param topics all that the cluster has after the restore */
    SavedGroups(RestoreChoice choice, Declarations declarations, Set<String> topics) {
        this.choice = choice;
        this.declarations = declarations;
        this.topics = topics;
        cut = CutPart.in(choice.positions());
        byTopic = Multimaps.index(choice.groups().queueGroups(), QueueGroupPart::topic);
        parts = Maps.uniqueIndex(cut.queues(), one -> new Place(one.topic(), one.group(), one.partition()));
    }

    /** A note for each difference from the backup. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Those of a deleted topic do not count as deleted, because they end with it. */
    List<BackupCut.Queue> of(SavedTopic topic) {
        return byTopic.get(topic.part().name()).stream()
                .filter(group -> choice.isWhole() || !cut.isDeleted(group))
                .map(group -> new BackupCut.Queue(
                        new QueueGroup(topic.name(), group.name(), 0, config(group), Instant.EPOCH, 0, ""),
                        declared(group),
                        IntStream.range(0, topic.part().partitions().size())
                                .mapToObj(p -> position(topic, group, p))
                                .toList(),
                        cut.isDeleted(group) && !topic.isDeleted()))
                .toList();
    }

    private QueueGroupConfig config(QueueGroupPart group) {
        QueueGroupConfig saved =
                ConfigText.merge(group.settings(), QueueGroupConfig.builder().build(), group.name());
        QueueGroupConfig.Builder config = saved.toBuilder();
        String target = saved.deadLetterTopic();
        if (choice.isRenamed(group.topic())) {
            // A copy must not send its records to the queues, topics or endpoints of the original.
            config.deadLetterExchange(null).deadLetterTopic(null).push(null);
            if (saved.streamConsumer() != null) {
                config.streamConsumer(
                        saved.streamConsumer().toBuilder().deliverSubject(null).build());
            }
        } else if (target != null && !topics.contains(target)) {
            notes.add("queue group " + group.name() + " of topic " + group.topic()
                    + " is restored without its dead-letter topic " + target + ", which does not exist");
            config.deadLetterTopic(null);
        }
        // A paused group would not make letters of its expired records.
        return (cut.isDeleted(group) ? config.paused(false).push(null) : config).build();
    }

    private @Nullable DeclaredQueue declared(QueueGroupPart group) {
        Snapshot.QueuePart part = group.queue();
        if (part == null || choice.isRenamed(group.topic())) {
            return null;
        }
        QueueDeclaration queue = declarations.queues().get(new Declarations.Name(part.namespace(), part.name()));
        return queue == null
                ? null
                : new DeclaredQueue(queue, 0, group.topic(), group.name(), part.ownsTopic(), 0, null);
    }

    /** Dead letters need other topics, so they come only with the whole cluster. Otherwise a waiting letter is an unsettled record. */
    private BackupCut.QueuePosition position(SavedTopic topic, QueueGroupPart group, int partition) {
        boolean isKnown = partition < group.floors().size();
        List<byte[]> states = group.deadLetterStates();
        CutPart.QueueParts rest = parts.get(new Place(group.topic(), group.name(), partition));
        return new BackupCut.QueuePosition(
                topic.within(partition, isKnown ? group.floors().get(partition) : 0),
                isKnown && states != null ? states.get(partition) : new byte[0],
                Stream.concat(
                                rest == null ? Stream.empty() : rest.settled().stream(),
                                settling(choice.relayed(topic.part(), partition)))
                        .toList(),
                rest == null || !choice.isWhole() ? List.of() : rest.deadLetters());
    }

    /** Otherwise the offsets would count for the length of a queue, although they have no records. */
    private static Stream<byte[]> settling(RangeSet<Long> offsets) {
        return Streams.stream(Iterables.partition(offsets.asRanges(), RANGES_PER_PART))
                .map(ranges -> {
                    QueueRestore.Builder part = QueueRestore.newBuilder();
                    ranges.forEach(one -> part.addSettledBuilder()
                            .setFrom(one.lowerEndpoint())
                            .setTo(one.upperEndpoint()));
                    return part.build().toByteArray();
                });
    }
}
