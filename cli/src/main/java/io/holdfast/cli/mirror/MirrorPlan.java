package io.holdfast.cli.mirror;

import com.google.common.base.Strings;
import com.google.common.collect.Streams;
import io.holdfast.cli.Output;
import io.holdfast.cli.RemoteStorage;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prints what a copy or a planned promotion would do. */
record MirrorPlan(HoldfastClient client, MirrorSource source, TopicChoice choice) {
    /** Returns whether nothing is in the way. */
    boolean print(boolean promotes) throws IOException {
        Notes notes = new Notes();
        DescribedTopics targets = DescribedTopics.of(client, choice);
        DescribedTopics sources = source.describe(choice, notes);
        choice.checkMatched(sources.names(), "the source");
        Map<String, String> obstacles = new TreeMap<>(sources.failures());
        obstacles.putAll(targets.failures());
        for (MirroredTopic from : sources.found().values()) {
            MirroredTopic to = targets.found().get(from.name());
            if (to != null && !to.status().isReadOnly() && new Lineage(from, to).isFollowing()) {
                Output.line("topic " + from.name() + " is promoted");
            } else if (obstacles.computeIfAbsent(
                            from.name(), name -> to == null ? null : Strings.emptyToNull(obstacle(from, to)))
                    == null) {
                long records = IntStream.range(0, from.partitions().size())
                        .mapToLong(p -> from.partitions()
                                .get(p)
                                .offsetsFrom(
                                        to == null || p >= to.partitions().size()
                                                ? 0
                                                : to.partitions().get(p).end()))
                        .sum();
                Output.line("would " + (to == null ? "create" : "continue") + " the mirror " + from.name() + ": "
                        + from.partitions().size() + " partitions, up to " + records + " records to copy"
                        + (!promotes
                                ? ""
                                : source.client() == null
                                        ? "; then promote it, once its producers have stopped"
                                        : "; then demote its source, and promote it"));
                RemoteStorage.note(from.status().topic()).ifPresent(Output::line);
            }
        }
        Set<String> active = promotes ? source.activeGroups() : Set.of();
        for (String group : groupsOf(sources.found().values(), source.offsets(notes))) {
            Output.line("would copy the offsets of consumer group " + group
                    + (active.contains(group) ? ", once its members have stopped" : ""));
        }
        obstacles.forEach((topic, why) -> Output.line("cannot copy topic " + topic + ": " + why));
        return obstacles.isEmpty();
    }

    private String obstacle(MirroredTopic from, MirroredTopic to) {
        return Stream.concat(
                        Stream.of(new Lineage(from, to).obstacle(client)),
                        Streams.zip(from.partitions().stream(), to.partitions().stream(), PartitionCopy::obstacle))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** The names of the groups that have offsets in these topics. */
    static Set<String> groupsOf(Collection<MirroredTopic> topics, List<BackupCut.Offsets> groups) {
        Set<Long> ids =
                topics.stream().map(topic -> topic.status().topic().id()).collect(Collectors.toSet());
        return groups.stream()
                .filter(group -> group.committed().stream().anyMatch(one -> ids.contains(one.topicId())))
                .map(group -> group.group().name())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
