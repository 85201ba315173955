package io.holdfast.cli;

import io.holdfast.cli.declare.ConfigText;
import io.holdfast.client.Compaction;
import io.holdfast.client.Partitioner;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.Units;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Settings of a topic: subjects, retention, deduplication, rate, compaction, and rules for new records. Settings that are not given stay as they are. */
public final class TopicOptions {
    enum Settled {
        keep,
        interest,
        work_queue
    }

    enum Keys {
        ranges,
        kafka
    }

    static final class Times implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return Arguments.read(() -> Units.longDuration(text));
        }
    }

    public static final class Sizes implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return Arguments.read(() -> Units.bytes(text));
        }
    }

    @Option(
            names = "--subjects",
            split = ",",
            paramLabel = "FILTER",
            description = "Store the messages of these subjects, such as 'orders.>,refunds.*'. Replaces the earlier"
                    + " list. No other topic may list one of the subjects.")
    @Nullable
    List<String> subjects;

    @Option(names = "--no-subjects", description = "List no subjects, which is the default.")
    boolean noSubjects;

    @Option(
            names = "--retain-for",
            converter = Times.class,
            paramLabel = "TIME",
            description = "Delete records that are older than this, such as 7d. 0s means no limit. Default: no limit.")
    @Nullable
    Duration retainFor;

    @Option(
            names = "--retain-bytes",
            converter = Sizes.class,
            paramLabel = "SIZE",
            description = "Delete the oldest records of a partition that is larger than this, such as 10GiB. 0 means"
                    + " no limit. Default: no limit.")
    @Nullable
    Long retainBytes;

    @Option(
            names = "--retain-local-for",
            converter = OptionalLimits.Millis.class,
            paramLabel = "TIME",
            description =
                    "Move records that are older than this from the disks to the tier, such as 1d: see holdfast tier."
                            + " 0s moves all records. Default: none.")
    @Nullable
    Long retainLocalMs;

    @Option(
            names = "--retain-local-bytes",
            converter = OptionalLimits.Bytes.class,
            paramLabel = "SIZE",
            description =
                    "Move the oldest records to the tier when a partition has more than this on a disk, such as 1GiB."
                            + " 0 moves all records. Default: none.")
    @Nullable
    Long retainLocalBytes;

    @Option(
            names = "--settled",
            description = {
                "What happens to a record after all groups have settled it. keep: it stays. interest: it is deleted.",
                "work_queue: it is deleted, and the topic can have only one queue group. Default: keep."
            })
    @Nullable
    Settled settled;

    @Option(
            names = "--keep-settled-for",
            converter = Times.class,
            paramLabel = "TIME",
            description = "With --settled: keep a settled record until it is this old, such as 4h. Default: 0s.")
    @Nullable
    Duration keepSettledFor;

    @Option(
            names = "--protect-unsettled",
            negatable = true,
            description = "Never delete a record before all groups have settled it. A full partition then refuses"
                    + " new records.")
    @Nullable
    Boolean protectUnsettled;

    @Option(
            names = "--reject-when-full",
            negatable = true,
            description = "Refuse new records when a partition reaches --retain-bytes, instead of deleting the oldest"
                    + " ones.")
    @Nullable
    Boolean rejectWhenFull;

    @Option(
            names = "--dedup-window",
            converter = Times.class,
            paramLabel = "TIME",
            description = "Ignore a record if one with the same message id was stored within this time, such as 1h."
                    + " 0s means never. Default: never.")
    @Nullable
    Duration dedupWindow;

    @Option(
            names = "--deduplicate",
            negatable = true,
            description = "Store each numbered record of a named producer once, such as those of Pulsar's clients.")
    @Nullable
    Boolean deduplicate;

    @Option(
            names = "--partitioned",
            negatable = true,
            description = "Pulsar's clients see a partitioned topic even if it has only one partition.")
    @Nullable
    Boolean partitioned;

    @Option(
            names = "--publish-rate",
            converter = Sizes.class,
            paramLabel = "SIZE",
            description = "Bytes of new records that each partition accepts per second, such as 5MiB. 0 means no"
                    + " limit. Default: no limit.")
    @Nullable
    Long publishRate;

    @Option(
            names = "--compact",
            negatable = true,
            description = "Keep only the latest record of each key. Records without a key all stay.")
    @Nullable
    Boolean compact;

    @Option(
            names = "--compact-after",
            converter = Times.class,
            paramLabel = "TIME",
            description = "Compaction ignores records that are younger than this: older records of their keys stay."
                    + " Default: 1m.")
    @Nullable
    Duration compactAfter;

    @Option(
            names = "--compact-within",
            converter = Times.class,
            paramLabel = "TIME",
            description =
                    "Delete a record at the latest this long after a newer one has replaced it. Default: 10m, or 1d"
                            + " in partitions of more than 64 MiB.")
    @Nullable
    Duration compactWithin;

    @Option(
            names = "--keep-tombstones",
            converter = Times.class,
            paramLabel = "TIME",
            description = "How long a record without a value (a tombstone) stays after the records that it replaced are"
                    + " deleted. Default: 7d.")
    @Nullable
    Duration keepTombstones;

    @Option(
            names = "--partitioner",
            description = "How a key chooses its partition; it cannot be changed later. kafka: as Kafka's producers do."
                    + " ranges: new partitions keep the order of each key, but Kafka's producers must not write keys."
                    + " Default: kafka.")
    @Nullable
    Keys partitioner;

    @Option(
            names = "--max-message-bytes",
            converter = Sizes.class,
            paramLabel = "SIZE",
            description = "Largest batch of new records, as it is sent, such as 2MiB. 0 means the limits of the nodes,"
                    + " which is the default.")
    @Nullable
    Long maxMessageBytes;

    @Option(
            names = "--stamp-append-time",
            negatable = true,
            description = "Replace the timestamp of each new record by the time at which its leader accepts it.")
    @Nullable
    Boolean stampAppendTime;

    @Option(
            names = "--timestamp-before-max",
            converter = Times.class,
            paramLabel = "TIME",
            description =
                    "Refuse a record whose timestamp is more than this in the past. 0s means no limit. Default: no limit.")
    @Nullable
    Duration timestampBeforeMax;

    @Option(
            names = "--timestamp-after-max",
            converter = Times.class,
            paramLabel = "TIME",
            description =
                    "Refuse a record whose timestamp is more than this in the future. 0s means no limit. Default: no limit.")
    @Nullable
    Duration timestampAfterMax;

    @Option(
            names = "--stream",
            description =
                    "Create the topic as a stream: it has one partition, exact limits, and the commands of holdfast stream.")
    boolean stream;

    @Option(
            names = "--retain-records",
            paramLabel = "COUNT",
            description = "Of a stream: keep the newest records only. 0 means no limit, which is the default.")
    @Nullable
    Long retainRecords;

    @Option(
            names = "--retain-per-subject",
            paramLabel = "COUNT",
            description = "The same for the records of each subject.")
    @Nullable
    Long retainPerSubject;

    TopicConfig.Builder applyTo(TopicConfig.Builder config) {
        TopicConfig before = config.build();
        applyToNewRecords(config);
        if (retainFor != null) {
            if (retainFor.isZero()) {
                config.retainFor(null);
            } else {
                config.retainFor(retainFor);
            }
        }
        if (retainBytes != null) {
            config.retainBytes(retainBytes);
        }
        if (retainLocalMs != null) {
            config.retainLocalFor(OptionalLimits.duration(retainLocalMs));
        }
        if (retainLocalBytes != null) {
            config.retainLocalBytes(OptionalLimits.number(retainLocalBytes));
        }
        if (settled != null) {
            config.settled(SettledRetention.valueOf(settled.name().toUpperCase(Locale.ROOT)));
        }
        if (keepSettledFor != null) {
            config.keepSettledFor(keepSettledFor.isZero() ? null : keepSettledFor);
        }
        Optional.ofNullable(deduplicate).ifPresent(config::deduplicate);
        Optional.ofNullable(partitioned).ifPresent(config::partitioned);
        if (protectUnsettled != null) {
            config.protectUnsettled(protectUnsettled);
        }
        if (rejectWhenFull != null) {
            config.rejectWhenFull(rejectWhenFull);
        }
        if (dedupWindow != null) {
            if (dedupWindow.isZero()) {
                config.dedupWindow(null);
            } else {
                config.dedupWindow(dedupWindow);
            }
        }
        if (publishRate != null) {
            config.publishBytesPerSecond(publishRate);
        }
        config.compaction(applyTo(before.compaction()));
        boolean isStream = stream || before.stream() != null || retainRecords != null || retainPerSubject != null;
        return isStream ? asStream(config) : config;
    }

    /** A stream has its own settings for retention. */
    private TopicConfig.Builder asStream(TopicConfig.Builder config) {
        TopicConfig topic = config.build();
        StreamConfig.Builder limits = topic.stream() == null ? StreamConfig.builder() : topic.stream().toBuilder();
        Optional.ofNullable(retainRecords).ifPresent(limits::recordsMax);
        Optional.ofNullable(retainPerSubject).ifPresent(limits::subjectRecordsMax);
        Optional.ofNullable(retainBytes).ifPresent(limits::bytesMax);
        Optional.ofNullable(rejectWhenFull).ifPresent(limits::rejectWhenFull);
        Optional.ofNullable(retainFor).ifPresent(given -> limits.ageMax(topic.retainFor()));
        Optional.ofNullable(settled).ifPresent(given -> limits.settled(topic.settled()));
        return config.stream(limits.build())
                .retainFor(null)
                .retainBytes(0)
                .rejectWhenFull(false)
                .settled(SettledRetention.KEEP);
    }

    private void applyToNewRecords(TopicConfig.Builder config) {
        if (subjects != null && noSubjects) {
            throw new ConfigException("give --subjects or --no-subjects, not both");
        }
        if (subjects != null || noSubjects) {
            config.subjects(subjects == null ? List.of() : subjects);
        }
        if (partitioner != null) {
            config.partitioner(Partitioner.valueOf(partitioner.name().toUpperCase(Locale.ROOT)));
        }
        if (maxMessageBytes != null) {
            if (maxMessageBytes > Integer.MAX_VALUE) {
                throw new ConfigException("use a --max-message-bytes below 2GiB");
            }
            config.maxMessageBytes(maxMessageBytes == 0 ? null : maxMessageBytes.intValue());
        }
        if (stampAppendTime != null) {
            config.stampAppendTime(stampAppendTime);
        }
        if (timestampBeforeMax != null) {
            config.timestampBeforeMax(timestampBeforeMax.isZero() ? null : timestampBeforeMax);
        }
        if (timestampAfterMax != null) {
            config.timestampAfterMax(timestampAfterMax.isZero() ? null : timestampAfterMax);
        }
    }

    private @Nullable Compaction applyTo(@Nullable Compaction before) {
        boolean detailed = compactAfter != null || compactWithin != null || keepTombstones != null;
        if (Boolean.FALSE.equals(compact)) {
            return null;
        }
        if (compact != null || detailed) {
            Compaction.Builder compaction = before == null ? Compaction.builder() : before.toBuilder();
            if (compactAfter != null) {
                compaction.after(compactAfter);
            }
            if (compactWithin != null) {
                compaction.within(compactWithin);
            }
            if (keepTombstones != null) {
                compaction.keepTombstones(keepTombstones);
            }
            return compaction.build();
        }
        return before;
    }

    /** The limits of a topic in words; empty if it has none. */
    static String text(TopicConfig config) {
        StringBuilder text = new StringBuilder();
        if (config.retainFor() != null) {
            text.append(", kept for ").append(TimeSpans.text(config.retainFor()));
        }
        if (config.retainBytes() > 0) {
            text.append(", at most ").append(config.retainBytes()).append(" bytes a partition");
        }
        if (config.retainLocalFor() != null) {
            text.append(", on disk for ").append(TimeSpans.text(config.retainLocalFor()));
        }
        if (config.retainLocalBytes() != null) {
            text.append(", ").append(config.retainLocalBytes()).append(" bytes a partition on disk");
        }
        if (config.rejectWhenFull()) {
            text.append(", refuses records when full");
        }
        switch (config.settled()) {
            case INTEREST -> text.append(", until all queue groups and consumer groups have settled them");
            case WORK_QUEUE -> text.append(", a work queue");
            default -> {}
        }
        if (config.keepSettledFor() != null) {
            text.append(", settled records kept for ").append(TimeSpans.text(config.keepSettledFor()));
        }
        if (config.protectUnsettled()) {
            text.append(", unsettled records protected");
        }
        if (config.dedupWindow() != null) {
            text.append(", message ids kept for ").append(TimeSpans.text(config.dedupWindow()));
        }
        if (config.publishBytesPerSecond() > 0) {
            text.append(", at most ").append(config.publishBytesPerSecond()).append(" bytes a second and partition");
        }
        if (config.compaction() != null) {
            text.append(", compacted");
        }
        if (config.ephemeral()) {
            text.append(", deleted with its last queue group");
        }
        if (config.stream() != null) {
            text.append(", a stream");
            ConfigText.text(config.stream().toBuilder().jetstreamJson(null).build())
                    .forEach((name, value) -> text.append(", " + name + " " + value));
        }
        return text + textOfNewRecords(config);
    }

    private static String textOfNewRecords(TopicConfig config) {
        StringBuilder text = new StringBuilder();
        if (config.partitioner() == Partitioner.RANGES && config.partitions() > 1) {
            text.append(", keys in ranges");
        }
        if (config.maxMessageBytes() != null) {
            text.append(", batches of at most ")
                    .append(config.maxMessageBytes())
                    .append(" bytes");
        }
        if (config.partitioned()) {
            text.append(", partitioned for Pulsar's clients");
        }
        if (config.deduplicate()) {
            text.append(", numbered records deduplicated");
        }
        if (config.stampAppendTime()) {
            text.append(", append times as timestamps");
        }
        if (config.timestampBeforeMax() != null) {
            text.append(", timestamps at most ")
                    .append(TimeSpans.text(config.timestampBeforeMax()))
                    .append(" in the past");
        }
        if (config.timestampAfterMax() != null) {
            text.append(", timestamps at most ")
                    .append(TimeSpans.text(config.timestampAfterMax()))
                    .append(" in the future");
        }
        if (!config.kafkaSettings().isEmpty()) {
            text.append(", ").append(config.kafkaSettings().size()).append(" settings that only Kafka's clients read");
        }
        if (!config.subjects().isEmpty()) {
            text.append(", subjects ").append(String.join(" ", config.subjects()));
        }
        return text.toString();
    }
}
