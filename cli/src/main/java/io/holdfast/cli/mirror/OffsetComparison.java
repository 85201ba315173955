package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import io.holdfast.cli.mirror.Mismatches.Value;
import io.holdfast.client.BackupCut;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the consumer groups that read some topics at the source. The target can have groups of its own. */
final class OffsetComparison {
    /** By the id of the source's topic. */
    private final Map<Long, TopicComparison> topics;

    private final Mismatches found;

    private record Place(long topicId, int partition) {}

    OffsetComparison(List<TopicComparison> topics, Mismatches found) {
        this.topics =
                Maps.uniqueIndex(topics, topic -> topic.from().status().topic().id());
        this.found = found;
    }

    /** @param withSettings false for Kafka, whose groups get them from their members */
    void compare(List<BackupCut.Offsets> sources, List<BackupCut.Offsets> targets, boolean withSettings) {
        Map<String, BackupCut.Offsets> copies =
                Maps.uniqueIndex(targets, one -> one.group().name());
        for (BackupCut.Offsets group : sources) {
            if (Stream.concat(group.committed().stream().map(BackupCut.Offset::topicId), group.interest().stream())
                    .noneMatch(topics::containsKey)) {
                continue;
            }
            String subject = "consumer group " + group.group().name();
            BackupCut.Offsets copy = copies.getOrDefault(
                    group.group().name(), new BackupCut.Offsets(group.group(), List.of(), List.of(), false));
            if (withSettings) {
                found.compareSettings(
                        subject, group.group().config(), copy.group().config());
            }
            compareOffsets(subject, group, copy);
        }
    }

    private void compareOffsets(String subject, BackupCut.Offsets group, BackupCut.Offsets copy) {
        Map<Place, BackupCut.Offset> copied =
                Maps.uniqueIndex(copy.committed(), one -> new Place(one.topicId(), one.partition()));
        for (BackupCut.Offset offset : group.committed()) {
            TopicComparison topic = topics.get(offset.topicId());
            if (topic != null && topic.isKnown(offset.partition())) {
                compare(
                        topic.subject(offset.partition()) + ", " + subject,
                        topic,
                        offset,
                        copied.get(new Place(targetId(topic), offset.partition())));
            }
        }
        for (long id : group.interest()) {
            TopicComparison topic = topics.get(id);
            if (topic != null
                    && !copy.interest().contains(targetId(topic))
                    && copy.committed().stream().noneMatch(one -> one.topicId() == targetId(topic))) {
                found.comparePresence(topic.subject() + ", " + subject, true, false);
            }
        }
    }

    private static long targetId(TopicComparison topic) {
        return topic.to().status().topic().id();
    }

    /** A mirror stores no offset beyond its end. */
    private void compare(
            String subject, TopicComparison topic, BackupCut.Offset source, BackupCut.@Nullable Offset target) {
        long end = topic.from().partitions().get(source.partition()).end();
        if (target == null) {
            found.add(subject, Value.at(source.offset()), Value.of(null));
        } else if (target.offset() == source.offset()) {
            found.compare(subject + ", metadata", "'" + source.metadata() + "'", "'" + target.metadata() + "'");
        } else if (target.offset() < Math.min(source.offset(), end)
                || (target.offset() > source.offset() && !topic.isPromoted())) {
            found.compareOffsets(subject, source.offset(), target.offset());
        }
    }
}
