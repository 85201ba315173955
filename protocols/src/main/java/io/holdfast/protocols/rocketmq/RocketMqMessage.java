package io.holdfast.protocols.rocketmq;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.node.request.Headers;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A message, and the record that stores it. KEYS is the record's key, UNIQ_KEY its id, and each other property a header.
 *
 * @param flag a number for the application
 * @param properties may be changed
 * @param body not compressed
 */
record RocketMqMessage(int flag, long bornMs, int reconsumeTimes, Map<String, String> properties, ByteString body) {
    static final String TAGS = "TAGS";
    static final String ID = "UNIQ_KEY";
    static final String CLUSTER = "CLUSTER";

    private static final String KEYS = "KEYS";

    private static final String FLAG = HeaderNames.RESERVED_PREFIX + "rocketmq-flag";
    private static final String RECONSUME_TIMES = HeaderNames.RESERVED_PREFIX + "rocketmq-reconsume-times";

    /** Reads a record of any protocol. One without an id gets an id that is the same on all nodes. */
    static RocketMqMessage of(long topicId, StoredRecord stored) {
        RocketMqMessage message = of(stored.getRecord());
        message.properties.computeIfAbsent(
                ID,
                absent -> new MessagePosition(false, stored.getPartition(), stored.getOffset())
                        .id(Longs.toByteArray(topicId)));
        return message;
    }

    static RocketMqMessage of(Record record) {
        Map<String, String> properties = new LinkedHashMap<>();
        int flag = 0;
        int reconsumeTimes = 0;
        String dueMs = null;
        for (Header header : record.getHeadersList()) {
            String name = header.getName();
            String value = RecordAttributes.text(header.getValue());
            switch (name) {
                case FLAG -> flag = Objects.requireNonNullElse(Ints.tryParse(value), 0);
                case RECONSUME_TIMES -> reconsumeTimes = Objects.requireNonNullElse(Ints.tryParse(value), 0);
                case HeaderNames.MESSAGE_ID -> properties.put(ID, value);
                case HeaderNames.DELIVER_AT_MS -> dueMs = value;
                case HeaderNames.PREPARED_BY, HeaderNames.PREPARED_AT_MS, HeaderNames.ID_VARIANT -> {}
                default -> properties.put(RecordAttributes.name(header), value);
            }
        }
        if (dueMs != null) {
            DueTimes.markTimerEnded(properties, dueMs);
        }
        if (!record.getMessageId().isEmpty()) {
            properties.put(ID, record.getMessageId());
        }
        if (record.hasKey()) {
            properties.put(KEYS, RecordAttributes.text(record.getKey()));
        }
        properties.put(CLUSTER, RocketMqNames.CLUSTER); // a client needs it to reply
        return new RocketMqMessage(
                flag, Headers.millis(record.getEventTime()), reconsumeTimes, properties, record.getValue());
    }

    /** Whether a consumer sends on what it has received. */
    boolean wasConsumed() {
        return properties.containsKey(CLUSTER);
    }

    /** Without a due time: see {@link DueTimes}. */
    Record.Builder toRecord() {
        Record.Builder record = Record.newBuilder().setValue(body).setEventTime(Headers.timestamp(bornMs));
        properties.forEach((name, value) -> {
            switch (name) {
                case KEYS -> record.setKey(ByteString.copyFromUtf8(value));
                case ID -> record.setMessageId(value);
                case CLUSTER, "WAIT" -> {}
                default -> record.addHeaders(RecordAttributes.header(name, value));
            }
        });
        addUnlessZero(record, FLAG, flag);
        addUnlessZero(record, RECONSUME_TIMES, reconsumeTimes);
        return record;
    }

    private static void addUnlessZero(Record.Builder record, String name, int value) {
        if (value != 0) {
            record.addHeaders(
                    Header.newBuilder().setName(name).setValue(ByteString.copyFromUtf8(Integer.toString(value))));
        }
    }
}
