package io.holdfast.cli.mirror;

import com.google.common.collect.Sets;
import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.CopyFailures;
import io.holdfast.cli.copy.Original;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.StateCopy;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.client.BackupCut;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The source of a mirror as an {@link Original}. Kafka has only offsets. Any thread.
 *
 * @param awaitSchemas runs after each read of messages that are in no log
 */
record SourceState(
        HoldfastClient target,
        MirrorSource source,
        TopicChoice choice,
        Notes notes,
        UserChoice userChoice,
        Runnable awaitSchemas)
        implements Original {

    /** For callers that copy no messages, or that have copied the schemas of a source without writers. */
    SourceState(HoldfastClient target, MirrorSource source, TopicChoice choice, Notes notes, UserChoice users) {
        this(target, source, choice, notes, users, () -> {});
    }

    /** Copies those of the parts that the source has. */
    CopyFailures copy(List<CopiedTopic> topics, Set<Part> parts) throws IOException {
        if (topics.isEmpty()) {
            return new CopyFailures();
        }
        Set<Part> possible = source.client() == null ? EnumSet.of(Part.OFFSETS) : parts;
        return new StateCopy(target, this, topics, scope(parts), notes::once).run(Sets.intersection(parts, possible));
    }

    private StateCopy.Scope scope(Set<Part> parts) throws IOException {
        if (source.client() == null || !choice.isWhole()) {
            return StateCopy.Scope.TOPICS;
        }
        String prefix = source.clusterId() + "/";
        boolean isStandby = parts.stream().anyMatch(Part::isOfCluster)
                && target.mirrors().list().stream()
                        .allMatch(one -> one.isReadOnly() && one.source().startsWith(prefix));
        return isStandby ? StateCopy.Scope.STANDBY : StateCopy.Scope.CLUSTER;
    }

    /** A line for each kind of thing that a planned promotion leaves at the source. */
    List<String> leftOut() {
        if (source.client() == null) {
            return List.of(
                    "left out: users and permissions, the state of producers, and the positions of share groups");
        }
        List<String> lines = new ArrayList<>(List.of(
                "left out: " + (userChoice == UserChoice.NONE ? Part.USERS + ", " : "") + Part.neverCopiedTo(target)));
        if (!choice.isWhole()) {
            lines.add(
                    "left out: the retained messages and sessions of MQTT, and the namespaces and consumer groups that use none of the topics. They come only with the pattern '*'");
        }
        return lines;
    }

    private HoldfastClient cluster() {
        return Objects.requireNonNull(source.client());
    }

    @Override
    public boolean isLive() {
        return true;
    }

    @Override
    public Stream<byte[]> gaps(List<Topic> streams) {
        return streams.stream()
                .flatMap(
                        stream -> Pages.of(page -> cluster().backups().streams().exportGaps(stream, page)));
    }

    @Override
    public Map<Integer, byte[]> numbers(Topic topic) {
        return cluster().mirrors().numbers(topic);
    }

    @Override
    public Stream<byte[]> messageIds(Topic topic, int partition) {
        return Pages.messageIds(cluster(), topic, partition);
    }

    @Override
    public Stream<ScheduledRecord> scheduled(MirroredTopic topic) {
        return Pages.scheduled(cluster(), topic.status().topic(), awaitSchemas);
    }

    @Override
    public Stream<byte[]> retained() {
        return Pages.of(cluster().backups()::exportRetained, awaitSchemas);
    }

    @Override
    public Stream<byte[]> sessions() {
        return Pages.of(cluster().backups()::exportSessions);
    }

    /** Also those whose mirrors are promoted, or have a problem. */
    @Override
    public List<Long> topicIds() {
        String prefix = cluster().cluster().describe().id() + "/";
        return target.mirrors().list().stream()
                .map(MirrorStatus::source)
                .filter(identity -> identity.startsWith(prefix))
                .map(identity -> Long.valueOf(identity.substring(prefix.length())))
                .toList();
    }

    @Override
    public List<GroupSnapshot> snapshots() {
        return cluster().backups().snapshots();
    }

    @Override
    public List<byte[]> states(GroupSnapshot snapshot) {
        return cluster().backups().exportSnapshot(snapshot.name());
    }

    @Override
    public Declarations declarations(List<DeclaredQueue> queues) {
        return Declarations.of(cluster().exchanges(), queues).lasting();
    }

    @Override
    public List<BackupCut.Offsets> offsets() {
        try {
            return source.offsets(notes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public @Nullable OriginalUsers users() {
        return userChoice.read(cluster());
    }

    @Override
    public boolean listsAllGroups() {
        return source.client() != null;
    }

    @Override
    public List<MirroredTopic.Partition> partitions(MirroredTopic topic) {
        MirroredTopic now = cluster().mirrors().describe(topic.name());
        if (!now.identity().equals(topic.identity())
                || now.partitions().stream().anyMatch(one -> !one.problem().isEmpty())) {
            throw new UncheckedIOException(
                    new IOException("a partition of topic " + topic.name() + " does not answer at the source"));
        }
        return now.partitions();
    }
}
