package io.holdfast.cli.copy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.cli.declare.CreationSettings;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a read-only topic the queue groups of its original, with their positions. */
public final class QueueCopy {
    private static final int POSITION_BYTES_MAX = 512 << 10;

    private final HoldfastClient client;
    private final CopiedTopic topic;
    private final MirroredTopic from;
    private final MirroredTopic to;

    public QueueCopy(HoldfastClient client, CopiedTopic topic) {
        this.client = client;
        this.topic = topic;
        from = topic.from();
        to = topic.to();
    }

    public boolean hasOtherNames() {
        return !byName(from).keySet().equals(Set.copyOf(to.status().queueGroups()));
    }

    /** Call it before the mirror forgets their names, or they would begin to deliver. */
    public void deleteStale() {
        Sets.difference(byName(to).keySet(), byName(from).keySet()).stream()
                .filter(to.status().queueGroups()::contains)
                .forEach(name -> client.queueGroups().delete(to.name(), name));
    }

    public void run(CopyFailures failures) {
        Map<String, BackupCut.Queue> present = byName(to);
        for (BackupCut.Queue queue : from.queueGroups()) {
            BackupCut.Queue known = present.get(queue.group().name());
            failures.attempt(to.name(), "queue group " + queue.group().name() + " of topic " + to.name(), () -> {
                configure(queue.group(), known);
                position(queue, known);
            });
        }
    }

    private void configure(QueueGroup group, BackupCut.@Nullable Queue known) {
        QueueGroupConfig config = withoutStart(group);
        if (known == null) {
            client.queueGroups()
                    .create(
                            to.name(),
                            group.name(),
                            config.toBuilder().start(Position.earliest()).build());
        } else if (CreationSettings.difference(config, known.group().config()).isPresent()) {
            client.queueGroups().delete(to.name(), group.name()); // the source has created it again
            configure(group, null);
        } else if (!config.equals(withoutStart(known.group()))) {
            client.queueGroups().update(to.name(), group.name(), config);
            // A whole configuration does not change them.
            client.queueGroups()
                    .update(to.name(), group.name(), now -> now.excludedPartitions(config.excludedPartitions()));
        }
        String key = to.name() + "/" + group.name();
        byte[] entry = from.projects().get(key);
        if (entry != null && !Arrays.equals(entry, to.projects().get(key))) {
            client.backups().projects().restore(to.name(), group.name(), entry);
        }
    }

    private static QueueGroupConfig withoutStart(QueueGroup group) {
        return group.config().toBuilder().start(null).build();
    }

    private void position(BackupCut.Queue queue, BackupCut.@Nullable Queue known) {

        for (int p = 0; p < to.partitions().size(); p++) {
            BackupCut.QueuePosition position = queue.positions().get(p);
            if (topic.fits(p)
                    && (topic.isPromoting()
                            || (known != null
                                    && !isSame(position, known.positions().get(p))))) {
                write(p, queue.group().name(), position);
            }
        }
    }

    /** The parts of a large position follow one by one. These calls name no epoch, so only a promotion may make them. */
    private void write(int partition, String group, BackupCut.QueuePosition position) {
        List<byte[]> parts = Stream.concat(position.settled().stream(), position.deadLetters().stream())
                .toList();
        if (!topic.isPromoting()
                || parts.stream().mapToLong(part -> part.length).sum() <= POSITION_BYTES_MAX) {
            client.mirrors().copyPosition(to.status(), partition, group, position);
            return;
        }
        client.mirrors()
                .copyPosition(
                        to.status(),
                        partition,
                        group,
                        new BackupCut.QueuePosition(
                                position.floor(), position.deadLetterState(), List.of(), List.of()));
        parts.forEach(
                part -> client.backups().cuts().restoreQueuePart(to.status().partition(partition), group, part));
    }

    public static boolean isSame(BackupCut.QueuePosition source, BackupCut.QueuePosition target) {
        return source.floor() == target.floor()
                && (source.deadLetterState().length == 0
                        || Arrays.equals(source.deadLetterState(), target.deadLetterState()))
                && Arrays.deepEquals(
                        source.settled().toArray(), target.settled().toArray())
                && Arrays.deepEquals(
                        source.deadLetters().toArray(), target.deadLetters().toArray());
    }

    private static Map<String, BackupCut.Queue> byName(MirroredTopic topic) {
        return Maps.uniqueIndex(topic.queueGroups(), queue -> queue.group().name());
    }
}
