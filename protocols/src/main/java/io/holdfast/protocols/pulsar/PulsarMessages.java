package io.holdfast.protocols.pulsar;

import com.google.common.math.IntMath;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.node.request.Headers;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.KeyValue;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;
import org.jspecify.annotations.Nullable;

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

    /** Marks a key that clients get in base64. */
    private static final String BINARY_KEY = PREFIX + "binary-key";

    /** On the first record of a producer's batch: the number of its messages. */
    private static final String BATCH = PREFIX + "batch";

    private PulsarMessages() {}

    /** Marks the first of several records that their producer knows under one entry id. */
    static Record beginningBatch(Record record, int messages) {
        return record.toBuilder()
                .addHeaders(header(BATCH, Integer.toString(messages)))
                .build();
    }

    /** The number of messages in the batch that begins with this record; 0 if none does. */
    static int batchSize(Record record) {
        for (Header header : record.getHeadersList()) {
            if (header.getName().equals(BATCH)) {
                return (int) Longs.constrainToRange(number(header.getValue().toStringUtf8()), 0, SentBatch.PARTS_MAX);
            }
        }
        return 0;
    }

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
            record.addHeaders(header(
                    HeaderNames.PULSAR_SCHEMA_VERSION, Long.toString(Longs.fromByteArray(send.getSchemaVersion()))));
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

    /**
     * The frames that deliver a record of any protocol: one, or chunks that the client joins. Empty if its key and headers alone are too large.
     */
    static List<ByteString> frames(BaseCommand command, Record record) {
        MessageMetadata message = metadata(record);
        ByteString value = record.getValue();
        if (PulsarFrame.fits(command, message, value)) {
            return List.of(PulsarFrame.encode(command, message, value));
        }
        // The client takes the metadata of the last chunk, so that one has a single byte of the value.
        int last = value.size() - 1;
        int chunks = IntMath.divide(Math.max(0, last), PulsarFrame.MESSAGE_BYTES_MAX, RoundingMode.UP) + 1;
        String uuid = UUID.randomUUID().toString();
        List<ByteString> frames = new ArrayList<>();
        for (int i = 0; i < chunks; i++) {
            boolean isLast = i == chunks - 1;
            MessageMetadata chunk = (isLast
                            ? message
                            : metadata(Record.newBuilder()
                                    .setEventTime(record.getEventTime())
                                    .setValue(value)
                                    .build()))
                    .setUuid(uuid)
                    .setChunkId(i)
                    .setNumChunksFromMsg(chunks)
                    .setTotalChunkMsgSize(value.size());
            int from = i * PulsarFrame.MESSAGE_BYTES_MAX;
            ByteString part = isLast
                    ? value.substring(Math.max(0, last))
                    : value.substring(from, Math.min(last, from + PulsarFrame.MESSAGE_BYTES_MAX));
            if (!PulsarFrame.fits(command, chunk, part)) {
                return List.of();
            }
            frames.add(PulsarFrame.encode(command, chunk, part));
        }
        return frames;
    }

    /** The frame that delivers records as one batch; null if they are too large. They get the producer, publish time and schema of the last one. */
    static @Nullable ByteString batchFrame(BaseCommand command, List<Record> records) {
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
        return PulsarFrame.fits(command, batch, body) ? PulsarFrame.encode(command, batch, body) : null;
    }

    private static MessageMetadata metadata(Record record) {
        long timeMs = Headers.millis(record.getEventTime());
        MessageMetadata message = new MessageMetadata()
                .setProducerName("holdfast")
                .setSequenceId(0)
                .setPublishTime(timeMs)
                .setUncompressedSize(record.getValue().size());
        if (record.getHeadersList().stream()
                .noneMatch(header -> header.getName().equals(PRODUCER))) {
            PulsarSchemas.versionOfFramed(record.getValue()).ifPresent(message::setSchemaVersion);
        }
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
                case HeaderNames.PULSAR_SCHEMA_VERSION -> message.setSchemaVersion(Longs.toByteArray(number(value)));
                case BINARY_KEY -> isKeyBinary = true;
                case BATCH -> {}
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
