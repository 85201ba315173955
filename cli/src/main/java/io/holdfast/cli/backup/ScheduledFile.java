package io.holdfast.cli.backup;

import com.google.protobuf.util.Timestamps;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.grpc.RecordMessages;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The scheduled records of a topic in a backup, as messages of the API: see docs/formats/backup.md. */
final class ScheduledFile {
    private ScheduledFile() {}

    static byte[] encode(List<ScheduledRecord> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ScheduledRecord one : records) {
            io.holdfast.v1.ScheduledRecord.newBuilder()
                    .setScheduleId(one.id())
                    .setPartition(one.partition())
                    .setDeliverAt(Timestamps.fromMillis(one.deliverAt().toEpochMilli()))
                    .setRecord(RecordMessages.asStored(one.record()))
                    .build()
                    .writeDelimitedTo(bytes);
        }
        return bytes.toByteArray();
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
                    RecordMessages.fromProto(topic, one.getPartition(), one.getRecord())));
        }
        return records;
    }
}
