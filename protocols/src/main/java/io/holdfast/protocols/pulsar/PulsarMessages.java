package io.holdfast.protocols.pulsar;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.node.request.Headers;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.KeyValue;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;

/**
 * Translates between messages and records. A property is a header, and the ordering key is the message group. The record's time is the
 * event time, or else the publish time. What only Pulsar has is in headers of its own, as text.
 */
final class PulsarMessages {
    private static final String PREFIX = HeaderNames.RESERVED_PREFIX + "pulsar-";

    /** NAME:SEQUENCE_ID */
    private static final String PRODUCER = PREFIX + "producer";

    /** Only beside an event time. */
    private static final String PUBLISH_MS = PREFIX + "publish-ms";

    private static final String SCHEMA_VERSION = PREFIX + "schema-version";

    /** Marks a key that clients get in base64. */
    private static final String BINARY_KEY = PREFIX + "binary-key";

    private PulsarMessages() {}

    /**
     * @param send what all messages of a batch share
     * @param message has its sequence id
     */
    static Record.Builder toRecord(MessageMetadata send, SingleMessageMetadata message, ByteString value) {
        Record.Builder record = Record.newBuilder();
        if (!message.isNullValue()) {
            record.setValue(value);
        }
        for (int i = 0; i < message.getPropertiesCount(); i++) {
            KeyValue property = message.getPropertyAt(i);
            String name = property.getKey();
            record.addHeaders(
                    name.equals(HeaderNames.MESSAGE_GROUP)
                            ? header(HeaderNames.ESCAPE_PREFIX + name, property.getValue())
                            : RecordAttributes.header(name, property.getValue()));
        }
        if (message.hasPartitionKey() && message.isPartitionKeyB64Encoded()) {
            record.setKey(binaryKey(message.getPartitionKey())).addHeaders(header(BINARY_KEY, "true"));
        } else if (message.hasPartitionKey()) {
            record.setKey(ByteString.copyFromUtf8(message.getPartitionKey()));
        }
        if (message.hasOrderingKey()) {
            record.addHeaders(Header.newBuilder()
                    .setName(HeaderNames.MESSAGE_GROUP)
                    .setValue(ByteString.copyFrom(message.getOrderingKey())));
        }
        record.addHeaders(header(PRODUCER, send.getProducerName() + ":" + message.getSequenceId()));
        if (send.hasSchemaVersion() && send.getSchemaVersionSize() == Long.BYTES) {
            record.addHeaders(header(SCHEMA_VERSION, Long.toString(Longs.fromByteArray(send.getSchemaVersion()))));
        }
        if (message.getEventTime() == 0) {
            return record.setEventTime(Headers.timestamp(send.getPublishTime()));
        }
        return record.setEventTime(Headers.timestamp(message.getEventTime()))
                .addHeaders(header(PUBLISH_MS, Long.toString(send.getPublishTime())));
    }

    private static ByteString binaryKey(String base64) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw PulsarError.notAllowed("send a binary key in base64");
        }
    }

    private static Header header(String name, String value) {
        return Header.newBuilder()
                .setName(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    /** The frame that delivers a record of any protocol. */
    static ByteString frame(BaseCommand command, Record record) {
        return PulsarFrame.encode(command, metadata(record), record.getValue());
    }

    /** The frame that delivers records as one batch. They get the producer, publish time and schema of the last one. */
    static ByteString batchFrame(BaseCommand command, List<Record> records) {
        ByteString body = ByteString.EMPTY;
        for (Record record : records) {
            byte[] single = single(metadata(record))
                    .setPayloadSize(record.getValue().size())
                    .toByteArray();
            body = body.concat(ByteString.copyFrom(Ints.toByteArray(single.length)))
                    .concat(ByteString.copyFrom(single))
                    .concat(record.getValue());
        }
        MessageMetadata last = metadata(records.get(records.size() - 1));
        MessageMetadata batch = new MessageMetadata()
                .setProducerName(last.getProducerName())
                .setSequenceId(last.getSequenceId())
                .setPublishTime(last.getPublishTime())
                .setNumMessagesInBatch(records.size())
                .setUncompressedSize(body.size());
        if (last.hasSchemaVersion()) {
            batch.setSchemaVersion(last.getSchemaVersion());
        }
        return PulsarFrame.encode(command, batch, body);
    }

    private static MessageMetadata metadata(Record record) {
        long timeMs = Headers.millis(record.getEventTime());
        MessageMetadata message = new MessageMetadata()
                .setProducerName("holdfast")
                .setSequenceId(0)
                .setPublishTime(timeMs)
                .setUncompressedSize(record.getValue().size());
        boolean isKeyBinary = !record.getKey().isValidUtf8();
        for (Header header : record.getHeadersList()) {
            String name = header.getName();
            String value = RecordAttributes.text(header.getValue());
            switch (name) {
                case PRODUCER -> {
                    int colon = value.lastIndexOf(':');
                    message.setProducerName(value.substring(0, Math.max(0, colon)))
                            .setSequenceId(number(value.substring(colon + 1)));
                }
                case PUBLISH_MS -> message.setPublishTime(number(value)).setEventTime(timeMs);
                case SCHEMA_VERSION -> message.setSchemaVersion(Longs.toByteArray(number(value)));
                case BINARY_KEY -> isKeyBinary = true;
                case HeaderNames.MESSAGE_GROUP ->
                    message.setOrderingKey(header.getValue().toByteArray());
                case HeaderNames.DELIVER_AT_MS -> message.setDeliverAtTime(number(value));
                default ->
                    message.addProperty().setKey(RecordAttributes.name(header)).setValue(value);
            }
        }
        if (record.hasKey() && isKeyBinary) {
            message.setPartitionKey(
                            Base64.getEncoder().encodeToString(record.getKey().toByteArray()))
                    .setPartitionKeyB64Encoded(true);
        } else if (record.hasKey()) {
            message.setPartitionKey(record.getKey().toStringUtf8());
        }
        return record.hasValue() ? message : message.setNullValue(true);
    }

    /** Other protocols can write anything into a header. */
    private static long number(String text) {
        return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
    }

    /** The metadata that a message would have in a batch. */
    static SingleMessageMetadata single(MessageMetadata message) {
        SingleMessageMetadata single = new SingleMessageMetadata()
                .setSequenceId(message.getSequenceId())
                .setEventTime(message.getEventTime())
                .addAllProperties(message.getPropertiesList());
        if (message.hasPartitionKey()) {
            single.setPartitionKey(message.getPartitionKey())
                    .setPartitionKeyB64Encoded(message.isPartitionKeyB64Encoded());
        }
        if (message.hasOrderingKey()) {
            single.setOrderingKey(message.getOrderingKey());
        }
        return message.isNullValue() ? single.setNullValue(true) : single;
    }
}
