package io.holdfast.client.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records that are sent one by one instead of in batches. */
public final class RecordMessages {
    private RecordMessages() {}

    /** The record as it was sent. */
    public static ProducerRecord fromProto(String topic, int partition, Record record) {
        return new ProducerRecord(
                topic, partition, key(record), value(record), headers(record), millis(record.getEventTime()));
    }

    /** A record of the topic that has this name now. */
    public static ReceivedRecord fromProto(String topic, StoredRecord stored) {
        return fromProto(topic, 0, stored);
    }

    public static ReceivedRecord fromProto(String topic, long topicId, StoredRecord stored) {
        Record record = stored.getRecord();
        return new ReceivedRecord(
                topic,
                topicId,
                stored.getPartition(),
                stored.getOffset(),
                millis(record.getEventTime()),
                millis(stored.getAppendTime()),
                key(record),
                value(record),
                headers(record));
    }

    private static byte @Nullable [] key(Record record) {
        return record.hasKey() ? record.getKey().toByteArray() : null;
    }

    private static byte @Nullable [] value(Record record) {
        return record.hasValue() ? record.getValue().toByteArray() : null;
    }

    private static List<RecordHeader> headers(Record record) {
        return record.getHeadersList().stream()
                .map(header -> new RecordHeader(
                        header.getName(),
                        header.getNoValue() ? null : header.getValue().toByteArray()))
                .toList();
    }

    private static long millis(Timestamp time) {
        return time.getSeconds() * 1000 + time.getNanos() / 1_000_000;
    }

    public static Record toProto(ProducerRecord record) {
        Record.Builder proto =
                Record.newBuilder().setEventTime(CommonMessages.toProto(Instant.ofEpochMilli(record.timestampMs())));
        byte[] key = record.key();
        if (key != null) {
            proto.setKey(ByteString.copyFrom(key));
        }
        byte[] value = record.value();
        if (value != null) {
            proto.setValue(ByteString.copyFrom(value));
        }
        for (RecordHeader header : record.headers()) {
            byte[] bytes = header.value();
            ByteString content = bytes == null ? ByteString.EMPTY : ByteString.copyFrom(bytes);
            if (header.name().equals(HeaderNames.DELIVER_AT_MS)) { // has a field of its own, which schedules the record
                proto.setDeliverAt(CommonMessages.toProto(
                        Instant.ofEpochMilli(Long.parseLong(content.toString(StandardCharsets.US_ASCII)))));
            } else if (bytes == null) {
                proto.addHeaders(Header.newBuilder().setName(header.name()).setNoValue(true));
            } else {
                proto.addHeaders(Header.newBuilder().setName(header.name()).setValue(content));
            }
        }
        return proto.build();
    }
}
