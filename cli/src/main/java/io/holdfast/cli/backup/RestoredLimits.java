package io.holdfast.cli.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Streams;
import io.holdfast.cli.Output;
import io.holdfast.cli.TimeSpans;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The limits of age and size count from the original times, so they can delete restored records as soon as the restore ends.
 *
 * @param saved by its id, each topic in the backups that have copied the chosen records
 * @param keepsRecords whether the topics are restored without these limits
 */
record RestoredLimits(
        BackupFolder folder,
        ListMultimap<Long, TopicPart> saved,
        RestoreChoice choice,
        boolean keepsRecords,
        Consumer<String> notes) {
    private static final String REMEDY = ". To keep them, restore the topic with --keep-records";

    static RestoredLimits of(BackupFolder folder, RestoreChoice choice, boolean keepsRecords, Consumer<String> notes)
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
        return new RestoredLimits(folder, saved, choice, keepsRecords, notes);
    }

    /** Returns the settings that the topic gets. */
    TopicConfig plan(TopicPart topic, TopicConfig config) throws IOException {
        String name = choice.newName(topic.name());
        StreamConfig stream = config.stream();
        Duration age = stream == null ? config.retainFor() : stream.ageMax();
        long bytes = config.rejectWhenFull() ? 0 : config.retainBytes();
        if (keepsRecords && (age != null || bytes > 0)) {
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
        if (age != null && hasRecordBefore(topic, WallClock.millis() - age.toMillis())) {
            notes.accept("topic " + name + " keeps records for " + TimeSpans.text(age)
                    + ", so it deletes the older ones after the restore" + REMEDY);
        } else if (bytes > 0 && !hasReplacedRecords && choice.isBetweenBackups(topic)) {
            notes.accept("topic " + name + " keeps " + bytes
                    + " bytes in each partition, so it can delete the oldest records after the restore" + REMEDY);
        }
        return hasReplacedRecords ? config.toBuilder().retainBytes(0).build() : config;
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
            Range range = topic.partitions().get(p);
            try (PartitionBatches batches =
                    new PartitionBatches(folder, choice.sourcesOf(topic), p, range.start(), range.end())) {
                Frame first = batches.next();
                if (first != null && first.appendMs() < timeMs) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Says how many records of a restored topic are beyond its limits. Call it while the topic is read-only. */
    static void report(HoldfastClient client, MirroredTopic topic) {
        TopicConfig config = topic.status().topic().config();
        if (config.retainFor() == null && config.retainBytes() == 0) {
            return;
        }
        List<Long> retained = client.mirrors().retainedFrom(topic.name());
        long records = IntStream.range(0, retained.size())
                .mapToLong(p -> topic.partitions().get(p).offsetsFrom(0)
                        - topic.partitions().get(p).offsetsFrom(retained.get(p)))
                .sum();
        if (records > 0) {
            Output.error("the limits of topic " + topic.name() + " now delete up to " + records + " restored records"
                    + REMEDY);
        }
    }
}
