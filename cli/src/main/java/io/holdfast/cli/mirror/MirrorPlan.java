package io.holdfast.cli.mirror;

import com.google.common.collect.Streams;
import io.holdfast.cli.Output;
import io.holdfast.cli.RemoteStorage;
import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.cli.copy.RetentionCheck;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.cli.copy.UserCopy;
import io.holdfast.cli.security.Grantees;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints what a copy or a planned promotion would do. */
record MirrorPlan(HoldfastClient client, MirrorSource source, TopicChoice choice, boolean checksRetention) {
    /** Returns whether nothing is in the way. */
    boolean print(boolean promotes, UserChoice users) throws IOException {
        Notes notes = new Notes();
        DescribedTopics targets = DescribedTopics.ofTarget(client, choice);
        DescribedTopics sources = source.describe(choice, notes);
        choice.checkMatched(sources.names(), "the source");
        Map<String, String> obstacles = new TreeMap<>(sources.failures());
        obstacles.putAll(targets.failures());
        String clusterId = source.clusterId();
        for (MirroredTopic to : targets.found().values()) {
            if (Lineage.hasEnded(to, clusterId, sources)) {
                Output.line("would delete the mirror " + to.name() + ", whose source has ended");
                targets.found().remove(to.name());
            }
        }
        for (MirroredTopic from : sources.found().values()) {
            MirroredTopic to = targets.found().get(from.name());
            if (to != null && !to.status().isReadOnly() && new Lineage(from, to).isFollowing()) {
                Output.line("topic " + from.name() + " is promoted");
                continue;
            }
            String obstacle = to == null ? "" : obstacle(from, to);
            if (!obstacle.isEmpty()) {
                obstacles.put(from.name(), obstacle);
            } else if (!obstacles.containsKey(from.name())) {
                printCopy(from, to, promotes);
            }
        }
        Set<String> active = promotes ? source.activeGroups() : Set.of();
        for (String group : groupsOf(sources.found().values(), source.offsets(notes))) {
            Output.line("would copy the offsets of consumer group " + group
                    + (active.contains(group) ? ", once its members have stopped" : ""));
        }
        SourceState state = new SourceState(client, source, choice, notes, users);
        OriginalUsers original = users == UserChoice.NONE ? null : state.users();
        if (original != null) {
            new UserCopy(client, original, true)
                    .changes(Output::error)
                    .forEach(one -> Output.line(
                            (one.wanted() == null ? "would delete " : "would copy ") + Grantees.text(one.name())));
        }
        state.leftOut().forEach(Output::error);
        obstacles.forEach((topic, why) -> Output.line("cannot copy topic " + topic + ": " + why));
        return printSchemas() && obstacles.isEmpty();
    }

    private boolean printSchemas() {
        HoldfastClient other = source.client();
        if (other == null || !choice.mergesSchemas()) {
            return true;
        }
        try {
            int missing = SchemaCopy.of(other).check(client);
            if (missing > 0) {
                Output.line("would add " + missing + " versions to the schema registry");
            }
            return true;
        } catch (HoldfastException e) {
            Output.line(SchemaGate.failure(e));
            return false;
        }
    }

    private void printCopy(MirroredTopic from, @Nullable MirroredTopic to, boolean promotes) {
        List<MirroredTopic.Partition> present = to == null ? List.of() : to.partitions();
        long records = 0;
        for (int p = 0; p < from.partitions().size(); p++) {
            records += from.partitions()
                    .get(p)
                    .offsetsFrom(p < present.size() ? present.get(p).end() : 0);
        }
        String promotion = source.client() == null
                ? "; then promote it, once its producers have stopped"
                : "; then demote its source, and promote it";
        Output.line("would " + (to == null ? "create" : "continue") + " the mirror " + from.name() + ": "
                + from.partitions().size() + " partitions, up to " + records + " records to copy"
                + (promotes ? promotion : ""));
        RemoteStorage.note(from.status().topic()).ifPresent(Output::line);
    }

    private String obstacle(MirroredTopic from, MirroredTopic to) {
        return Stream.concat(
                        Stream.of(new Lineage(from, to).obstacle(client)),
                        Streams.zip(from.partitions().stream(), to.partitions().stream(), PartitionCopy::obstacle))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElseGet(() -> checksRetention ? RetentionCheck.ofPromotion(client, new CopiedTopic(from, to)) : "");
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
