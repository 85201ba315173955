package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.HashCode;
import com.google.common.primitives.Longs;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Fingerprint;
import io.holdfast.cli.copy.PreparedCommits;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.consensus.schedule.PreparedRecord;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.node.log.ScheduleId;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the scheduled and prepared records that a topic had at a time, besides those of the backup before. The backup after has them in
 * its schedule, or in its log after that time. For one thread.
 */
final class ScheduleAtTime {
    private final TopicPart topic;
    private final long atMs;
    private final long laterMs;
    /** A record in the log that was prepared or due before this time was only forwarded there, with its headers. */
    private final long sinceMs;

    private final Multiset<Identity> ofEarlier = HashMultiset.create();
    private final List<ScheduledRecord> records = new ArrayList<>();
    private long lastNumber;

    /** The same in the schedule and in the log. */
    private record Identity(int partition, long preparedMs, long dueMs, HashCode content) {
        static Identity of(int partition, LogRecord record) {
            return new Identity(
                    partition,
                    new PreparedRecord(record).preparedMs(),
                    record.headers().stream()
                            .filter(header -> header.name().equals(HeaderNames.DELIVER_AT_MS))
                            .findFirst()
                            .map(RecordHeader::value)
                            .map(time -> Longs.tryParse(new String(time, UTF_8)))
                            .orElse(0L),
                    Fingerprint.contentOf(
                            new LogRecord(record.timestampMs(), record.key(), record.value(), List.of())));
        }
    }

    /** @param topic of the later backup */
    ScheduleAtTime(BackupFolder folder, Snapshot earlier, Snapshot later, TopicPart topic, Instant at)
            throws IOException {
        this.topic = topic;
        atMs = at.toEpochMilli();
        laterMs = later.completed().toEpochMilli();
        boolean isNew = earlier.topics().stream().noneMatch(one -> one.topicId() == topic.topicId());
        sinceMs = isNew ? 0 : earlier.instant().toEpochMilli() - PreparedCommits.CLOCKS_APART_MS;
        if (!isNew) {
            forEach(folder, earlier, one -> ofEarlier.add(Identity.of(one.partition(), ScheduleCopy.stored(one))));
        }
        forEach(folder, later, one -> {
            if (wasSent(ScheduleCopy.stored(one), one.isPrepared())) {
                records.add(one);
            }
        });
    }

    private void forEach(BackupFolder folder, Snapshot backup, Consumer<ScheduledRecord> visitor) throws IOException {
        ScheduledFile file = folder.scheduled(backup.id(), topic.name());
        file.check(backup);
        try (Stream<ScheduledRecord> all = file.read(backup)) {
            all.forEach(one -> {
                lastNumber = Math.max(
                        lastNumber, ScheduleId.parse(one.id()).position().number());
                visitor.accept(one);
            });
        }
    }

    /** Only its timestamp tells when a record was scheduled. One that follows the later backup tells nothing, so the record is kept. */
    private boolean wasSent(LogRecord record, boolean isPrepared) {
        return isPrepared
                ? new PreparedRecord(record).preparedMs() <= atMs
                : record.timestampMs() <= atMs || record.timestampMs() > laterMs;
    }

    /** Takes a batch that was appended after the time. A record leaves the schedule in a batch of its own. */
    void add(int partition, Frame frame) {
        if (frame.recordCount() == 1) {
            new RecordBatch(frame.batch()).forEachStored(0, (delta, record) -> {
                Identity identity = Identity.of(partition, record);
                if (hasWaited(frame, record, identity) && !ofEarlier.remove(identity)) {
                    schedule(partition, record, frame.appendMs());
                }
            });
        }
    }

    private boolean hasWaited(Frame frame, LogRecord record, Identity identity) {
        if (record.headers().stream().anyMatch(header -> header.name().startsWith(HeaderNames.DEAD_LETTER_PREFIX))) {
            return false;
        }
        if (identity.dueMs > sinceMs) {
            return wasSent(record, false);
        }
        return identity.preparedMs > sinceMs
                && new RecordBatch(frame.batch()).producerId() == RecordBatch.NO_PRODUCER
                && wasSent(record, true);
    }

    /** A commit has removed the producer group, so nobody could be asked about such a record again. It becomes due instead. */
    private void schedule(int partition, LogRecord record, long dueMs) {
        records.add(new ScheduledRecord(
                new ScheduleId(topic.topicId(), partition, new SchedulePosition(dueMs, ++lastNumber)).toString(),
                partition,
                Instant.ofEpochMilli(dueMs),
                new ProducerRecord(
                        topic.name(),
                        partition,
                        record.key(),
                        record.value(),
                        record.headers(),
                        record.timestampMs())));
    }

    /** Those that are in the schedules of both backups are among them, with their ids. */
    List<ScheduledRecord> records() {
        return records;
    }
}
