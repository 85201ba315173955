package io.holdfast.cli.backup;

import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Streams;
import io.holdfast.cli.backup.Snapshot.Committed;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Original;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import io.holdfast.record.WallClock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A backup as an {@link Original}. A topic with a new name gets neither snapshots nor the offsets of consumer groups, because these may
 * still be in use for the original. Any thread.
 *
 * @param topics by their names in the backup
 */
record SavedState(
        BackupFolder folder,
        RestoreChoice choice,
        Map<String, SavedTopic> topics,
        @Nullable OriginalUsers users) implements Original {
    @Override
    public boolean isLive() {
        return false;
    }

    @Override
    public Stream<byte[]> gaps(List<Topic> streams) {
        Snapshot backup = choice.positions();
        return backup == null || streams.isEmpty()
                ? Stream.empty()
                : folder.gaps(backup.id()).read(backup.gaps());
    }

    @Override
    public Map<Integer, byte[]> numbers(Topic topic) {
        return CutPart.in(choice.positions()).numbers().getOrDefault(topic.id(), Map.of());
    }

    @Override
    public Stream<byte[]> messageIds(Topic topic, int partition) {
        return new MessageIdFiles(folder).read(choice.records(), topic.id(), partition);
    }

    @Override
    public Stream<ScheduledRecord> scheduled(MirroredTopic topic) {
        return topics.values().stream()
                .filter(one -> one.part().topicId() == topic.status().topic().id())
                .findFirst()
                .map(one -> scheduled(one.part()))
                .orElseGet(Stream::empty);
    }

    private Stream<ScheduledRecord> scheduled(TopicPart topic) {
        Set<ScheduledRecord> later = new TreeSet<>(ScheduleCopy.ORDER);
        later.addAll(choice.laterScheduled(topic));
        Stream<ScheduledRecord> saved =
                folder.scheduled(choice.records().id(), topic.name()).read(choice.records());
        return Streams.stream(Iterators.mergeSorted(
                        List.of(saved.filter(one -> !later.contains(one)).iterator(), later.iterator()),
                        ScheduleCopy.ORDER))
                .onClose(saved::close);
    }

    @Override
    public Stream<byte[]> retained() {
        Snapshot backup = choice.sessions();
        return backup == null ? Stream.empty() : folder.retained(backup.id()).read(backup.retained());
    }

    @Override
    public Stream<byte[]> sessions() {
        Snapshot backup = choice.sessions();
        return backup == null ? Stream.empty() : folder.sessions(backup.id()).read(backup.sessions());
    }

    /** Without an atomic cut, the names decide. */
    @Override
    public List<Long> topicIds() {
        return CutPart.in(choice.positions()).time().isEmpty()
                ? List.of()
                : choice.groups().topics().stream().map(TopicPart::topicId).toList();
    }

    @Override
    public List<GroupSnapshot> snapshots() {
        return snapshotParts()
                .filter(part -> {
                    SavedTopic topic = unrenamed(part.topic());
                    // With more states than partitions, it belonged to an earlier topic of this name.
                    return topic != null
                            && part.states().size() <= topic.part().partitions().size();
                })
                .map(GroupSnapshotPart::snapshot)
                .filter(snapshot -> snapshot.expireTime().isAfter(WallClock.now()))
                .toList();
    }

    @Override
    public List<byte[]> states(GroupSnapshot snapshot) {
        return snapshotParts()
                .filter(part -> part.name().equals(snapshot.name()))
                .findFirst()
                .orElseThrow()
                .states();
    }

    private Stream<GroupSnapshotPart> snapshotParts() {
        Snapshot backup = choice.positions();
        return Stream.ofNullable(backup == null ? null : backup.groupSnapshots())
                .flatMap(List::stream);
    }

    private @Nullable SavedTopic unrenamed(String topic) {
        return choice.isRenamed(topic) ? null : topics.get(topic);
    }

    @Override
    public Declarations declarations(List<DeclaredQueue> queues) {
        return ChosenDeclarations.of(choice).all();
    }

    /** Version 0.1 could list a group without a name, which no cluster can store. */
    @Override
    public List<BackupCut.Offsets> offsets() {
        ListMultimap<String, CutPart.GroupOfTopic> interest =
                Multimaps.index(CutPart.in(choice.positions()).interest(), CutPart.GroupOfTopic::group);
        return choice.groups().consumerGroups().stream()
                .filter(group -> !group.name().isEmpty())
                .map(group -> new BackupCut.Offsets(
                        new ConsumerGroup(
                                group.name(),
                                ConfigText.merge(
                                        group.settings(),
                                        ConsumerGroupConfig.builder().build(),
                                        group.name()),
                                Instant.EPOCH,
                                List.of(),
                                0),
                        group.committed().stream()
                                .flatMap(one -> Stream.ofNullable(offset(one)))
                                .toList(),
                        interest.get(group.name()).stream()
                                .flatMap(one -> Stream.ofNullable(unrenamed(one.topic())))
                                .map(topic -> topic.part().topicId())
                                .toList(),
                        false))
                .toList();
    }

    @Override
    public List<MirroredTopic.Partition> partitions(MirroredTopic topic) {
        return topic.partitions();
    }

    private BackupCut.@Nullable Offset offset(Committed saved) {
        SavedTopic topic = unrenamed(saved.topic());
        return topic == null
                        || choice.positions() == null
                        || saved.partition() >= topic.part().partitions().size()
                ? null
                : new BackupCut.Offset(
                        topic.part().topicId(),
                        saved.partition(),
                        topic.within(saved.partition(), saved.offset()),
                        Objects.requireNonNullElse(saved.metadata(), ""));
    }
}
