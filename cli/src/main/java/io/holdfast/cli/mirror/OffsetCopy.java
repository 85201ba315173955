package io.holdfast.cli.mirror;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Gives mirrors the offsets that consumer groups have at the source. For one round. */
final class OffsetCopy {
    private final MirrorAdmin cluster;
    private final Notes notes;
    private final Map<String, BackupCut.Offsets> present;

    /** By the id of the source's topic. */
    private final Map<Long, TopicCopy> topics = new HashMap<>();

    OffsetCopy(MirrorAdmin cluster, List<TopicCopy> following, Notes notes) {
        this.cluster = cluster;
        this.notes = notes;
        present = Maps.uniqueIndex(cluster.offsets(), one -> one.group().name());
        following.forEach(topic -> topics.put(
                Objects.requireNonNull(topic.lineage()).from().status().topic().id(), topic));
    }

    void run(BackupCut.Offsets group) {
        BackupCut.Offsets known =
                present.getOrDefault(group.group().name(), new BackupCut.Offsets(group.group(), List.of(), List.of()));
        Set<BackupCut.Offset> stored = Set.copyOf(known.committed());
        ListMultimap<Long, BackupCut.Offset> byTopic = Multimaps.index(group.committed(), BackupCut.Offset::topicId);
        for (long id : Sets.union(byTopic.keySet(), Set.copyOf(group.interest()))) {
            TopicCopy topic = topics.get(id);
            if (topic == null) {
                continue;
            }
            MirroredTopic to = Objects.requireNonNull(topic.target());
            // A promotion writes all, because another mirror may have changed some since they were read.
            List<BackupCut.Offset> changed = within(to, byTopic.get(id))
                    .filter(one -> to.status().role() == MirrorStatus.Role.PROMOTING || !stored.contains(one))
                    .toList();
            if (!changed.isEmpty()
                    || (!byTopic.containsKey(id)
                            && !known.interest().contains(to.status().topic().id()))) {
                topic.attempt("consumer group " + group.group().name(), () -> write(to, group.group(), changed));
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
        if (!cluster.copyOffsets(to.status(), group, offsets)) {
            notes.once("consumer group " + group.name() + " has read " + to.name()
                    + " on the target, so it keeps its offsets there");
        }
    }
}
