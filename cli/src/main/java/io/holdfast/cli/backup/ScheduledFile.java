package io.holdfast.cli.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.holdfast.cli.copy.Pages;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The scheduled records of a topic in a backup, as messages of the API: see docs/formats/backup.md. */
final class ScheduledFile {
    private ScheduledFile() {}

    /** All scheduled records of a topic; none if it was deleted. */
    static List<ScheduledRecord> list(HoldfastClient client, Topic topic) throws IOException {
        List<ScheduledRecord> records = new ArrayList<>();
        Deletions.skipping(() -> records.addAll(Pages.scheduled(client, topic).toList()));
        return records;
    }

    static byte[] encode(List<ScheduledRecord> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ScheduledRecord one : records) {
            io.holdfast.v1.ScheduledRecord.newBuilder()
                    .setScheduleId(one.id())
                    .setPartition(one.partition())
                    .setDeliverAt(Timestamps.fromMillis(one.deliverAt().toEpochMilli()))
                    .setRecord(encode(one.record()))
                    .build()
                    .writeDelimitedTo(bytes);
        }
        return bytes.toByteArray();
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

    /** @param count number of records */
    static List<ScheduledRecord> decode(String topic, byte[] bytes, int count) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        List<ScheduledRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            io.holdfast.v1.ScheduledRecord one = io.holdfast.v1.ScheduledRecord.parseDelimitedFrom(in);
            records.add(new ScheduledRecord(
                    one.getScheduleId(),
                    one.getPartition(),
                    Instant.ofEpochMilli(Timestamps.toMillis(one.getDeliverAt())),
                    decode(topic, one.getPartition(), one.getRecord())));
        }
        return records;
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
