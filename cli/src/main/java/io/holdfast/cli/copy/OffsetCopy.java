package io.holdfast.cli.copy;

import com.google.common.base.Suppliers;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives read-only topics the offsets that consumer groups have in their originals. For one pass. */
final class OffsetCopy {
    private final HoldfastClient client;
    private final CopyFailures failures;
    private final Consumer<String> notes;
    /** By the id of the original. */
    private final Map<Long, CopiedTopic> topics;

    private Supplier<Map<String, BackupCut.Offsets>> present;

    OffsetCopy(HoldfastClient client, List<CopiedTopic> topics, CopyFailures failures, Consumer<String> notes) {
        this.client = client;
        this.failures = failures;
        this.notes = notes;
        this.topics =
                Maps.uniqueIndex(topics, topic -> topic.from().status().topic().id());
        present = ofTarget();
    }

    private Supplier<Map<String, BackupCut.Offsets>> ofTarget() {
        return Suppliers.memoize(() -> byName(client.mirrors().offsets()));
    }

    private static Map<String, BackupCut.Offsets> byName(List<BackupCut.Offsets> groups) {
        return Maps.uniqueIndex(groups, one -> one.group().name());
    }

    /**
     * @param outdated null to delete no group
     * @param isWhole whether to create the groups too that read none of the topics
     */
    void run(List<BackupCut.Offsets> groups, @Nullable Outdated outdated, boolean isWhole) {
        if (outdated != null
                && outdated.delete(
                        new Groups(), byName(groups), Maps.filterValues(present.get(), BackupCut.Offsets::isCopy))) {
            present = ofTarget();
        }
        groups.forEach(this::copy);
        if (isWhole) {
            Set<String> names = client.consumerGroups().list().stream()
                    .map(ConsumerGroup::name)
                    .collect(Collectors.toSet());
            groups.stream()
                    .map(BackupCut.Offsets::group)
                    .filter(group -> !names.contains(group.name()))
                    .forEach(group -> failures.attempt(
                            CopyFailures.NO_TOPIC,
                            "consumer group " + group.name(),
                            () -> client.consumerGroups().create(group.name(), group.config())));
        }
    }

    private void copy(BackupCut.Offsets group) {
        ListMultimap<Long, BackupCut.Offset> byTopic = Multimaps.index(group.committed(), BackupCut.Offset::topicId);
        for (long id : Sets.union(byTopic.keySet(), Set.copyOf(group.interest()))) {
            CopiedTopic topic = topics.get(id);
            if (topic == null) {
                continue;
            }
            MirroredTopic to = topic.to();
            BackupCut.Offsets none = new BackupCut.Offsets(group.group(), List.of(), List.of(), false);
            BackupCut.Offsets known = topic.isPromoting()
                    ? none
                    : present.get().getOrDefault(group.group().name(), none);
            Set<BackupCut.Offset> stored = Set.copyOf(known.committed());
            List<BackupCut.Offset> changed = within(to, byTopic.get(id))
                    .filter(one -> !stored.contains(one))
                    .toList();
            if (!changed.isEmpty()
                    || (!byTopic.containsKey(id)
                            && !known.interest().contains(to.status().topic().id()))) {
                failures.attempt(
                        to.name(), "consumer group " + group.group().name(), () -> write(to, group.group(), changed));
            }
        }
    }

    /** A consumer would take an offset beyond the end for a truncation. */
    private static Stream<BackupCut.Offset> within(MirroredTopic to, List<BackupCut.Offset> offsets) {
        return offsets.stream()
                .filter(one -> one.partition() < to.partitions().size()
                        && to.partitions().get(one.partition()).problem().isEmpty())
                .map(one -> new BackupCut.Offset(
                        to.status().topic().id(),
                        one.partition(),
                        Math.min(
                                one.offset(),
                                to.partitions().get(one.partition()).end()),
                        one.metadata()));
    }

    private void write(MirroredTopic to, ConsumerGroup group, List<BackupCut.Offset> offsets) {
        if (!client.mirrors().copyOffsets(to.status(), group, offsets)) {
            notes.accept("consumer group " + group.name() + " has read " + to.name()
                    + " on the target, so it keeps its offsets there");
        }
    }

    /** A group is outdated also if it has an offset that the source has deleted, because it would skip records there. */
    private final class Groups implements Outdated.Kind<BackupCut.Offsets> {
        /** By the id of the copy. */
        private final Map<Long, CopiedTopic> copies = Maps.uniqueIndex(
                topics.values(), topic -> topic.to().status().topic().id());

        @Override
        public String text(BackupCut.Offsets group) {
            return "consumer group " + group.group().name();
        }

        @Override
        public Collection<String> serves(BackupCut.Offsets group) {
            return Stream.concat(group.committed().stream().map(BackupCut.Offset::topicId), group.interest().stream())
                    .map(copies::get)
                    .map(topic -> topic == null ? Outdated.OWN : topic.name())
                    .toList();
        }

        @Override
        public boolean isSame(BackupCut.Offsets original, BackupCut.Offsets copy) {
            return original.group().config().equals(copy.group().config())
                    && partitions(original, topics).containsAll(partitions(copy, copies));
        }

        private static Set<TopicPartition> partitions(BackupCut.Offsets group, Map<Long, CopiedTopic> byId) {
            return group.committed().stream()
                    .filter(one -> byId.containsKey(one.topicId()))
                    .map(one -> TopicPartition.of(
                            Objects.requireNonNull(byId.get(one.topicId())).name(), one.partition()))
                    .collect(Collectors.toSet());
        }

        @Override
        public void delete(BackupCut.Offsets group) {
            client.consumerGroups().delete(group.group().name());
        }
    }
}
