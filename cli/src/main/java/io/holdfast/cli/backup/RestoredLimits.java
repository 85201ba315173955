package io.holdfast.cli.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Streams;
import io.holdfast.cli.TimeSpans;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.config.ConfigException;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The limits of age and size count from the original times, so they can delete restored records as soon as the restore ends. This class
 * finds that out from the backup, before the restore changes anything.
 *
 * @param saved by its id, each topic in the backups that have copied the chosen records
 * @param obstacles a text for each planned topic that needs a decision
 */
record RestoredLimits(
        BackupFolder folder,
        ListMultimap<Long, TopicPart> saved,
        RestoreChoice choice,
        Decision decision,
        Consumer<String> notes,
        List<String> obstacles) {

    /** What the user wants if limits would delete restored records. */
    enum Decision {
        NONE,
        /** The topics are restored without these limits. */
        KEEP_RECORDS,
        APPLY_RETENTION;

        static Decision of(boolean keepsRecords, boolean appliesRetention) {
            if (keepsRecords && appliesRetention) {
                throw new ConfigException("use either --keep-records or --apply-retention");
            }
            return keepsRecords ? KEEP_RECORDS : appliesRetention ? APPLY_RETENTION : NONE;
        }
    }

    static RestoredLimits of(BackupFolder folder, RestoreChoice choice, Decision decision, Consumer<String> notes)
            throws IOException {
        ListMultimap<Long, TopicPart> saved = ArrayListMultimap.create();
        boolean hasSizeLimit = choice.parts().stream()
                .anyMatch(part -> SavedTopic.settings(part).retainBytes() > 0);
        for (String id : hasSizeLimit ? folder.ids() : List.<String>of()) {
            try {
                Snapshot backup = folder.read(id);
                if (!backup.instant().isAfter(choice.records().instant())) {
                    backup.topics().forEach(part -> saved.put(part.topicId(), part));
                }
            } catch (IOException e) { // the restore does not need that backup
                notes.accept("cannot tell whether topics were compacted in another backup: " + e.getMessage());
            }
        }
        return new RestoredLimits(folder, saved, choice, decision, notes, new ArrayList<>());
    }

    /** Returns the settings that the topic gets. */
    TopicConfig plan(TopicPart topic, TopicConfig config) throws IOException {
        String name = choice.newName(topic.name());
        StreamConfig stream = config.stream();
        Duration age = stream == null ? config.retainFor() : stream.ageMax();
        long bytes = config.rejectWhenFull() ? 0 : config.retainBytes();
        if (decision == Decision.KEEP_RECORDS && (age != null || bytes > 0)) {
            notes.accept("topic " + name
                    + " gets no limits of age and size. To set them again, run: holdfast topic update " + name
                    + (age == null ? "" : " --retain-for " + TimeSpans.text(age))
                    + (bytes == 0 ? "" : " --retain-bytes " + bytes));
            return config.toBuilder().retainFor(null).retainBytes(config.retainBytes() - bytes).stream(
                            stream == null
                                    ? null
                                    : stream.toBuilder().ageMax(null).build())
                    .build();
        }
        boolean hasReplacedRecords = bytes > 0 && config.compaction() == null && wasCompacted(topic);
        if (hasReplacedRecords) {
            notes.accept("topic " + name
                    + " gets no limit of size, because the backup has records that its earlier compaction"
                    + " has removed. To set it again, run: holdfast topic update " + name + " --retain-bytes " + bytes);
        }
        if (decision == Decision.NONE) {
            boolean countsBytes = bytes > 0 && !hasReplacedRecords && config.compaction() == null;
            if (age != null && hasRecordBefore(topic, WallClock.millis() - age.toMillis())) {
                obstacles.add("topic " + name + " keeps records for " + TimeSpans.text(age));
            } else if (countsBytes && hasPartitionAbove(topic, bytes)) {
                obstacles.add("topic " + name + " keeps " + bytes + " bytes in each partition");
            }
        }
        return hasReplacedRecords ? config.toBuilder().retainBytes(0).build() : config;
    }

    /** @throws ConfigException if the limits of a planned topic would delete restored records, and the user has not decided */
    void checkDecided() {
        if (!obstacles.isEmpty()) {
            throw new ConfigException(
                    "add --keep-records to restore without limits of age and size, or --apply-retention"
                            + " to let them delete restored records at once: " + String.join(", ", obstacles));
        }
    }

    /** Whether a backup has copied some of these records while the topic was compacted. */
    private boolean wasCompacted(TopicPart topic) {
        return saved.get(topic.topicId()).stream()
                .filter(part -> endsAfterTheStart(part, topic))
                .anyMatch(part -> SavedTopic.settings(part).compaction() != null);
    }

    private static boolean endsAfterTheStart(TopicPart part, TopicPart restored) {
        return Streams.zip(
                        part.partitions().stream(),
                        restored.partitions().stream(),
                        (one, own) -> one.end() > own.start())
                .anyMatch(overlaps -> overlaps);
    }

    private boolean hasRecordBefore(TopicPart topic, long timeMs) throws IOException {
        for (int p = 0; p < topic.partitions().size(); p++) {
            try (PartitionBatches batches = batches(topic, p)) {
                Frame first = batches.next();
                if (first != null && first.appendMs() < timeMs) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasPartitionAbove(TopicPart topic, long bytesMax) throws IOException {
        for (int p = 0; p < topic.partitions().size(); p++) {
            try (PartitionBatches batches = batches(topic, p)) {
                long bytes = 0;
                for (Frame frame = batches.next(); frame != null; frame = batches.next()) {
                    bytes += frame.batch().remaining();
                    if (bytes > bytesMax) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private PartitionBatches batches(TopicPart topic, int partition) throws IOException {
        Range range = topic.partitions().get(partition);
        return new PartitionBatches(folder, choice.sourcesOf(topic), partition, range.start(), range.end());
    }
}
