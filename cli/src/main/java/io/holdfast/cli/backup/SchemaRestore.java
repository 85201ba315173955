package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.RestoreChoice.Source;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * How the schemas of a backup reach the cluster. Their topic is restored like any other if it is chosen, and the cluster has no registry.
 * Otherwise they are merged into the cluster's registry.
 *
 * @param choice without the topic of the schemas, unless it is restored
 * @param merged that topic in one backup, or in those before and after a time
 */
record SchemaRestore(HoldfastClient client, RestoreChoice choice, List<Source> merged) {

    static SchemaRestore of(HoldfastClient client, RestoreChoice choice, boolean isLeftOut) {
        List<Source> saved = choice.sources().values().stream()
                .flatMap(List::stream)
                .filter(source -> isRegistry(source.topic()))
                .sorted(Comparator.comparingLong(source -> source.topic().topicId()))
                .toList();
        if (saved.isEmpty() || choice.isRenamed(SchemaTopic.NAME)) {
            return new SchemaRestore(client, choice, isLeftOut ? List.of() : saved);
        }
        if (isLeftOut) {
            return new SchemaRestore(client, choice.without(SchemaTopic.NAME), List.of());
        }
        boolean isChosenWhole = saved.size() == 1
                && choice.parts().contains(saved.get(0).topic())
                && choice.topics().keySet().stream().noneMatch(choice::isRenamed);
        boolean hasRoom = client.mirrors().list().stream()
                .filter(one -> one.topic().name().equals(SchemaTopic.NAME))
                .allMatch(one -> one.isReadOnly() && one.isFromBackup());
        return isChosenWhole && hasRoom
                ? new SchemaRestore(client, choice, List.of())
                : new SchemaRestore(client, choice.without(SchemaTopic.NAME), saved);
    }

    static boolean isRegistry(TopicPart topic) {
        return topic.name().equals(SchemaTopic.NAME)
                && SchemaTopic.isRegistry(
                        topic.name(), SavedTopic.settings(topic).kafkaSettings());
    }

    /** Call it before any topic is restored. It changes nothing if a schema is refused. */
    void merge(BackupFolder folder, boolean isPlan) throws IOException {
        List<SchemaCopy> copies = new ArrayList<>();
        for (Source source : merged) {
            copies.add(read(folder, source.topic()));
        }
        try {
            int missing =
                    copies.stream().mapToInt(copy -> copy.check(client)).max().orElse(0);
            int added = isPlan
                    ? missing
                    : copies.stream().mapToInt(copy -> copy.mergeInto(client)).sum();
            if (added > 0) {
                Output.error((isPlan ? "would add " : "added ") + added + " versions to the schema registry");
            }
        } catch (HoldfastException e) {
            if (e.isRetryable()) {
                throw e;
            }
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw new ConfigException("cannot restore the schemas: " + e.getMessage()
                        + ". If the records need none, add --without-schemas");
            }
            Output.error("left out the schemas, and did not compare them with those of the cluster: " + e.getMessage());
        }
    }

    private SchemaCopy read(BackupFolder folder, TopicPart topic) throws IOException {
        SchemaCopy copy = new SchemaCopy();
        try (PartitionBatches batches =
                new PartitionBatches(folder, List.of(new Source(topic)), 0, 0, Long.MAX_VALUE)) {
            for (Frame frame = batches.next(); frame != null; frame = batches.next()) {
                copy.add(frame.batch());
            }
        }
        copy.restore(choice.topics());
        return copy;
    }
}
