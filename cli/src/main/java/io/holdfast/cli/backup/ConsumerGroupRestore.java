package io.holdfast.cli.backup;

import com.google.common.base.Suppliers;
import com.google.common.collect.Multimaps;
import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.Committed;
import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Restores consumer groups with their offsets, after the records. It never moves an offset that the cluster has. */
final class ConsumerGroupRestore {
    private final HoldfastClient client;
    private final RestoreChoice choice;
    private final GroupRestore steps;
    /** Of the restored topics, by their new names. */
    private final Map<String, List<Long>> ends;
    /** Of the topics that were needed so far. */
    private final Map<String, List<Long>> starts = new HashMap<>();
    /** The names of the cluster's groups. */
    private final Supplier<Set<String>> present;

    ConsumerGroupRestore(
            HoldfastClient client, RestoreChoice choice, GroupRestore steps, Map<String, List<Long>> ends) {
        this.client = client;
        this.choice = choice;
        this.steps = steps;
        this.ends = ends;
        present = Suppliers.memoize(() -> client.consumerGroups().list().stream()
                .map(ConsumerGroup::name)
                .collect(Collectors.toCollection(HashSet::new)));
    }

    void run() {
        if (choice.isWhole()) {
            restoreAll();
        } else if (choice.positions() != null) {
            restoreOfChosenTopics();
        }
    }

    private void restoreAll() {

        for (ConsumerGroupPart group : choice.groups().consumerGroups()) {
            if (group.name().isEmpty()) { // version 0.1 listed such a group until its next restart
                Output.error("left out the consumer group without a name: no cluster can store it");
                continue;
            }
            List<String> topics = group.committed().stream()
                    .map(one -> choice.newName(one.topic()))
                    .toList();
            steps.attempt("consumer group " + group.name(), topics, () -> restore(group));
        }
    }

    /** A group can be in use for other topics, or belong to another user. So a refusal only gets a warning. */
    private void restoreOfChosenTopics() {
        for (ConsumerGroupPart group : choice.groups().consumerGroups()) {
            Multimaps.index(group.committed(), Committed::topic).asMap().forEach((topic, offsets) -> {
                if (!choice.topics().containsKey(topic)) {
                    return;
                }
                String problem =
                        choice.newName(topic).equals(topic) ? restoreOffsets(group, topic) : "the topic has a new name";
                if (!problem.isEmpty()) {
                    Output.error("left out the offsets of consumer group " + group.name() + " in " + topic + " ("
                            + offsets.stream()
                                    .map(one -> "partition " + one.partition() + " at " + one.offset())
                                    .collect(Collectors.joining(", "))
                            + "): " + problem);
                }
            });
        }
    }

    /** Returns why the cluster has refused them; empty if it has not. */
    private String restoreOffsets(ConsumerGroupPart group, String topic) {
        try {
            seek(group, topic, missingOffsets(group).getOrDefault(topic, List.of()));
            return "";
        } catch (HoldfastException e) {
            if (e.isRetryable()) {
                throw e;
            }
            return String.valueOf(e.getMessage());
        }
    }

    /** Topic by topic, so that a deleted one does not cost the group its other offsets. */
    private void restore(ConsumerGroupPart group) {
        missingOffsets(group)
                .forEach((topic, offsets) -> steps.attempt(
                        "the offsets in " + topic + " of consumer group " + group.name(),
                        List.of(topic),
                        () -> seek(group, topic, offsets)));
    }

    /** Creates the group if the cluster lacks it. Returns the saved offsets that it lacks, by topic. */
    private Map<String, List<Committed>> missingOffsets(ConsumerGroupPart group) {
        boolean isPresent = present.get().contains(group.name());
        if (!isPresent) {
            client.consumerGroups()
                    .create(
                            group.name(),
                            ConfigText.merge(
                                    group.settings(),
                                    ConsumerGroupConfig.builder().build(),
                                    group.name()));
            present.get().add(group.name());
        }
        // A group that was restored before may have been used since.
        Set<TopicPartition> done = !isPresent
                ? Set.of()
                : client.consumerGroups().describe(group.name()).partitions().stream()
                        .filter(one -> one.committed() != null)
                        .map(one -> TopicPartition.of(
                                one.partition().topic(), one.partition().partition()))
                        .collect(Collectors.toSet());
        Map<String, List<Committed>> missing = new LinkedHashMap<>();
        for (Committed one : choice.positions() == null ? List.<Committed>of() : group.committed()) {
            String topic = choice.newName(one.topic());
            if (one.partition() < ends.getOrDefault(topic, List.of()).size()
                    && !done.contains(TopicPartition.of(topic, one.partition()))) {
                missing.computeIfAbsent(topic, absent -> new ArrayList<>()).add(one);
            }
        }
        return missing;
    }

    private void seek(ConsumerGroupPart group, String topic, List<Committed> offsets) {
        if (offsets.isEmpty()) {
            return;
        }
        List<Long> first = starts.computeIfAbsent(topic, name -> client.topics().offsets(name, Position.earliest()));
        List<Long> last = ends.getOrDefault(topic, List.of());
        client.consumerGroups()
                .seek(
                        group.name(),
                        offsets.stream()
                                .map(one -> target(topic, one, first, last))
                                .toList());
    }

    private static SeekTarget target(String topic, Committed saved, List<Long> starts, List<Long> ends) {
        int partition = saved.partition();
        long offset = Math.max(starts.get(partition), Math.min(saved.offset(), ends.get(partition)));
        return new SeekTarget(
                topic, partition, Position.offset(offset), Objects.requireNonNullElse(saved.metadata(), ""));
    }
}
