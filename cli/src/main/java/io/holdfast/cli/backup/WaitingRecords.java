package io.holdfast.cli.backup;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The records of a topic that were scheduled when the backup was made. A restore that continues after an interruption finds some
 * of them scheduled again, and some in the log already.
 */
public final class WaitingRecords {
    private static final int PAGE_RECORDS = 1000;
    private static final int SENT_AT_ONCE = 100;
    private static final int BYTES_AT_ONCE = 512 << 10;

    private final HoldfastClient client;
    private final String topic;
    private final List<ScheduledRecord> waiting;

    /** Identifies a record, whether it is scheduled or in the log. */
    private record Content(
            @Nullable ByteBuffer key, @Nullable ByteBuffer value, Set<Attribute> headers, long timestampMs) {}

    private record Attribute(String name, @Nullable ByteBuffer value) {}

    /** @param topic its name in the cluster */
    public WaitingRecords(HoldfastClient client, String topic, List<ScheduledRecord> waiting) {
        this.client = client;
        this.topic = topic;
        this.waiting = waiting;
    }

    /** All scheduled records of a topic; none if it was deleted. */
    public static List<ScheduledRecord> of(HoldfastClient client, Topic topic) throws IOException {
        List<ScheduledRecord> records = new ArrayList<>();
        Deletions.skipping(() -> records.addAll(list(client, topic.name())));
        records.removeIf(one -> !one.id().endsWith("-" + topic.id())); // of a new topic with the name
        return records;
    }

    private static List<ScheduledRecord> list(HoldfastClient client, String topic) {
        List<ScheduledRecord> records = new ArrayList<>();
        String next = "";
        do {
            ScheduledPage page = client.schedules().list(topic, next, PAGE_RECORDS);
            records.addAll(page.records());
            next = page.nextPage();
        } while (!next.isEmpty());
        return records;
    }

    /**
     * Schedules those that are missing.
     *
     * @param ends where the partitions end in the backup
     */
    public void restore(List<Long> ends) {
        for (int p = 0; p < ends.size(); p++) {
            int partition = p;
            List<ScheduledRecord> ofPartition =
                    waiting.stream().filter(one -> one.partition() == partition).toList();
            if (!ofPartition.isEmpty()) {
                restore(partition, ofPartition, ends.get(p));
            }
        }
    }

    private void restore(int partition, List<ScheduledRecord> wanted, long end) {
        // In this order: a record that is delivered between the two steps is seen twice rather than never.
        Map<Content, Integer> present = new HashMap<>();
        list(client, topic).stream()
                .filter(one -> one.partition() == partition)
                .forEach(one -> present.merge(content(one.record()), 1, Integer::sum));
        Set<Content> contents =
                wanted.stream().map(one -> content(one.record())).collect(Collectors.toSet());
        inTheLog(partition, end, contents::contains).forEach(record -> present.merge(record, 1, Integer::sum));
        List<ProducerRecord> missing = wanted.stream()
                .map(ScheduledRecord::record)
                .filter(record -> !take(content(record), present))
                .toList();
        for (int from = 0, to; from < missing.size(); from = to) {
            to = endOfRequest(missing, from);
            client.backups().publish(TopicPartition.of(topic, partition), missing.subList(from, to));
        }
    }

    /** A request has at least one record. */
    private static int endOfRequest(List<ProducerRecord> records, int from) {
        int to = from + 1;
        long bytes = bytes(records.get(from));
        while (to < Math.min(records.size(), from + SENT_AT_ONCE)) {
            bytes += bytes(records.get(to));
            if (bytes > BYTES_AT_ONCE) {
                break;
            }
            to++;
        }
        return to;
    }

    private static long bytes(ProducerRecord one) {
        return new LogRecord(one.timestampMs(), one.key(), one.value(), one.headers()).sizeInBytes();
    }

    private static boolean take(Content record, Map<Content, Integer> from) {
        Integer count = from.get(record);
        if (count == null) {
            return false;
        }
        from.put(record, count == 1 ? null : count - 1);
        return true;
    }

    private List<Content> inTheLog(int partition, long offset, Predicate<Content> isWanted) {
        List<Content> records = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.builder(topic)
                .partition(partition)
                .from(Position.offset(offset))
                .build())) {
            for (ReceivedRecord one : reader) {
                Content content = content(one.key(), one.value(), one.headers(), one.timestampMs());
                if (isWanted.test(content)) {
                    records.add(content);
                }
            }
        }
        return records;
    }

    private static Content content(ProducerRecord one) {
        return content(one.key(), one.value(), one.headers(), one.timestampMs());
    }

    /** Ignores the order of the headers, because a record that is scheduled again has the header with its delivery time last. */
    private static Content content(
            byte @Nullable [] key, byte @Nullable [] value, List<RecordHeader> headers, long timestampMs) {
        Set<Attribute> attributes = new HashSet<>();
        headers.forEach(header -> attributes.add(new Attribute(header.name(), wrap(header.value()))));
        return new Content(wrap(key), wrap(value), attributes, timestampMs);
    }

    private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
