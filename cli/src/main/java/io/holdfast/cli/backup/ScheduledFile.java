package io.holdfast.cli.backup;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.backup.Snapshot.ScheduledPart;
import io.holdfast.cli.copy.Pages;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The scheduled records of a topic in a backup, as messages of the API: see docs/formats/backup.md. */
record ScheduledFile(ItemFile file, String topic) {
    /** @return null, and no file, if there are no records */
    @Nullable
    ScheduledPart write(Stream<ScheduledRecord> records, BackupStore.Hold hold) throws IOException {
        AtomicLong prepared = new AtomicLong();
        ItemsPart part = file.write(
                Iterators.transform(records.iterator(), one -> {
                    prepared.addAndGet(one.isPrepared() ? 1 : 0);
                    return encode(one);
                }),
                hold);
        return part == null ? null : new ScheduledPart(Math.toIntExact(part.count()), prepared.get(), part.crc32c());
    }

    private static byte[] encode(ScheduledRecord one) {
        return io.holdfast.v1.ScheduledRecord.newBuilder()
                .setScheduleId(one.id())
                .setPartition(one.partition())
                .setDeliverAt(Timestamps.fromMillis(one.deliverAt().toEpochMilli()))
                .setRecord(encode(one.record()))
                .build()
                .toByteArray();
    }

    private static Record encode(ProducerRecord record) {
        Instant time = Instant.ofEpochMilli(record.timestampMs()); // in any year, unlike those of Timestamps
        Record.Builder message = Record.newBuilder()
                .setEventTime(
                        Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()));
        byte[] key = record.key();
        if (key != null) {
            message.setKey(ByteString.copyFrom(key));
        }
        byte[] value = record.value();
        if (value != null) {
            message.setValue(ByteString.copyFrom(value));
        }
        for (RecordHeader header : record.headers()) {
            byte[] content = header.value();
            Header.Builder one = Header.newBuilder().setName(header.name());
            message.addHeaders(content == null ? one.setNoValue(true) : one.setValue(ByteString.copyFrom(content)));
        }
        return message.build();
    }

    /** See {@link ItemFile#check}. */
    void check(Snapshot backup) throws IOException {
        ItemsPart part = partIn(backup);
        if (part != null) {
            file.check(part);
        }
    }

    /** In the order of a cluster's list. See {@link ItemFile#read}. */
    Stream<ScheduledRecord> read(Snapshot backup) {
        return Pages.parsed(file.read(partIn(backup)), io.holdfast.v1.ScheduledRecord.parser())
                .map(one -> new ScheduledRecord(
                        one.getScheduleId(),
                        one.getPartition(),
                        Instant.ofEpochMilli(Timestamps.toMillis(one.getDeliverAt())),
                        decode(topic, one.getPartition(), one.getRecord())));
    }

    private @Nullable ItemsPart partIn(Snapshot backup) {
        ScheduledPart part = backup.scheduled().get(topic);
        return part == null ? null : new ItemsPart(part.records(), part.crc32c());
    }

    private static ProducerRecord decode(String topic, int partition, Record record) {
        Timestamp time = record.getEventTime();
        return new ProducerRecord(
                topic,
                partition,
                record.hasKey() ? record.getKey().toByteArray() : null,
                record.hasValue() ? record.getValue().toByteArray() : null,
                record.getHeadersList().stream()
                        .map(header -> new RecordHeader(
                                header.getName(),
                                header.getNoValue() ? null : header.getValue().toByteArray()))
                        .toList(),
                Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toEpochMilli());
    }
}
