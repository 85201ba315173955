package io.holdfast.cli.backup;

import io.holdfast.cli.AnyReplicaOption;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An {@link OrderedCut} of whatever replicas answer. No transaction can end without a majority, so each partition ends before its first open
 * one. The client must be {@link HoldfastClient#connectToAnyReplica connected to any replica}.
 */
final class SurvivorCut implements CutSource {
    private final HoldfastClient client;
    private final OrderedCut ordered;
    private final Map<TopicPartition, Long> earlierEnds = new HashMap<>();

    private final Set<String> lacks = new LinkedHashSet<>();

    /** @param earlier the backups in the folder */
    SurvivorCut(HoldfastClient client, BatchCopier copier, List<Snapshot> earlier) {
        this.client = client;
        this.ordered = new OrderedCut(client, copier);
        earlier.forEach(backup -> backup.topics().forEach(topic -> {
            for (int p = 0; p < topic.partitions().size(); p++) {
                earlierEnds.merge(topic.partition(p), topic.partitions().get(p).end(), Math::max);
            }
        }));
        noteUnreadable();
    }

    private void noteUnreadable() {
        AnyReplicaOption.unreadable(client)
                .forEach(partition -> lacks.add("all of " + partition + ": no replica has answered"));
    }

    @Override
    public BackupCut take(Schedules schedules) throws IOException {
        BackupCut cut = ordered.take(schedules);
        List<BackupCut.Log> logs = new ArrayList<>();
        for (BackupCut.Log log : cut.logs()) {
            logs.add(untilStable(log));
        }
        return new BackupCut(logs, cut.queueGroups(), cut.consumerGroups(), cut.projects());
    }

    private BackupCut.Log untilStable(BackupCut.Log log) throws IOException {
        List<TopicPartition> names = BatchCopier.partitions(log.topic());
        List<Long> stable = client.topics().offsets(names, Position.latest());
        List<BackupCut.Partition> partitions = new ArrayList<>();
        for (int p = 0; p < names.size(); p++) {
            BackupCut.Partition whole = log.partitions().get(p);
            long end = Math.max(whole.start(), Math.min(whole.end(), stable.get(p)));
            if (end < earlierEnds.getOrDefault(names.get(p), 0L)) { // a restore takes the last backup
                throw new IOException("use a new folder: an earlier backup in this one has more of " + names.get(p)
                        + " than the survivors");
            }
            if (end < whole.end()) {
                lacks.add(names.get(p) + " from offset " + end + " on: a transaction is open there");
            }
            partitions.add(new BackupCut.Partition(
                    whole.start(),
                    end,
                    0,
                    whole.keys(),
                    List.of(),
                    List.of(),
                    whole.schedule(),
                    new byte[0],
                    new byte[0],
                    0));
        }
        return new BackupCut.Log(log.topic(), partitions, false, Map.of());
    }

    @Override
    public @Nullable Range copy(BackupCut.Log log, int partition, String id) throws IOException {
        return ordered.copy(log, partition, id);
    }

    @Override
    public @Nullable CutPart finish(BackupCut cut) {
        return null;
    }

    @Override
    public List<String> lacks() {
        noteUnreadable();
        return List.copyOf(lacks);
    }
}
