package io.holdfast.protocols.pulsar;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.node.request.Headers;
import io.holdfast.record.CompressedBodies;
import io.holdfast.record.Compression;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.v1.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.common.api.proto.CommandSend;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;

/**
 * The payload of a SEND: one message, or a batch. In a batch, each message is an int with the size of its metadata, that metadata, and its
 * value. Bad input causes a {@link PulsarError} or a {@link Refusal}.
 *
 * @param body may be compressed
 */
record SentBatch(CommandSend command, MessageMetadata metadata, ByteBuf body) {
    /** Messages and their properties, together. */
    static final int PARTS_MAX = 100_000;

    /** Each record has a copy of its producer's name. */
    static final int NAMES_CHARACTERS_MAX = 20_000_000;

    /** The objects of one message, roughly. */
    private static final int MESSAGE_BYTES = 256;

    /** @param numbers identify the records for deduplication */
    record Unpacked(List<Record> records, List<Long> numbers) {}

    static SentBatch of(PulsarFrame frame) {
        CommandSend command = frame.command().getSend();
        ByteBuf payload = frame.checkedPayload();
        MessageMetadata metadata = new MessageMetadata();
        PulsarFrame.readFields(payload, metadata::parseFrom);
        if (command.hasTxnidMostBits() || metadata.hasTxnidMostBits()) {
            throw PulsarError.unsupported("Pulsar's transactions");
        }
        if (metadata.hasNumChunksFromMsg() && metadata.getNumChunksFromMsg() > 1) {
            throw PulsarError.unsupported("chunks of messages");
        }
        if (metadata.getEncryptionKeysCount() > 0) {
            throw PulsarError.unsupported("end-to-end encryption");
        }
        if (metadata.hasMarkerType()) {
            throw PulsarError.unsupported("the markers of geo-replication");
        }
        if (Integer.toUnsignedLong(metadata.getUncompressedSize()) > PulsarFrame.FRAME_BYTES_MAX) {
            throw PulsarError.notAllowed("send at most " + PulsarFrame.FRAME_BYTES_MAX + " bytes before compression");
        }
        ConnectionProducers.checkName(metadata.getProducerName());
        checkParts(metadata.getNumMessagesInBatch());
        if ((long) metadata.getProducerName().length() * metadata.getNumMessagesInBatch() > NAMES_CHARACTERS_MAX) {
            throw PulsarError.notAllowed("send fewer messages in one batch, or give the producer a shorter name");
        }
        return new SentBatch(command, metadata, payload);
    }

    private static void checkParts(int parts) {
        if (parts < 1 || parts > PARTS_MAX) {
            throw PulsarError.notAllowed("send 1 to " + PARTS_MAX + " messages and properties in one batch");
        }
    }

    boolean isCompressed() {
        return metadata.getCompression() != CompressionType.NONE;
    }

    /** The memory that {@link #unpack} needs. */
    long unpackedBytes() {
        return body.capacity()
                + (isCompressed() ? metadata.getUncompressedSize() : 0)
                + (long) (MESSAGE_BYTES + metadata.getProducerName().length()) * metadata.getNumMessagesInBatch();
    }

    Unpacked unpack(long nowMs) {
        ByteBuf plain = plain();
        Unpacked unpacked = new Unpacked(new ArrayList<>(), new ArrayList<>());
        int parts = 0;
        for (int i = 0; i < metadata.getNumMessagesInBatch(); i++) {
            SingleMessageMetadata message = next(plain);
            parts += 1 + message.getPropertiesCount();
            checkParts(parts);
            ByteString value =
                    UnsafeByteOperations.unsafeWrap(plain.array(), plain.readerIndex(), message.getPayloadSize());
            plain.skipBytes(value.size());
            Record.Builder record = PulsarMessages.toRecord(metadata, message, value);
            if (metadata.hasDeliverAtTime() && metadata.getDeliverAtTime() > nowMs) {
                record.setDeliverAt(Headers.timestamp(metadata.getDeliverAtTime()));
            }
            unpacked.records.add(record.build());
            // Batches by key interleave the ids of their messages. Only the ids of their commands rise.
            unpacked.numbers.add(Math.max(command.getSequenceId(), message.getSequenceId()));
        }
        if (plain.isReadable()) {
            throw PulsarError.notAllowed("send a valid batch: bytes follow its last message");
        }
        return unpacked;
    }

    private ByteBuf plain() {
        int size = metadata.getUncompressedSize();
        try {
            return switch (metadata.getCompression()) {
                case NONE -> body.duplicate();
                case LZ4 -> whole(CompressedBodies.lz4Block(ByteBufUtil.getBytes(body), size));
                case ZLIB -> whole(CompressedBodies.inflateFlushed(ByteBufUtil.getBytes(body), size));
                case ZSTD -> whole(CompressedBodies.decompress(Compression.ZSTD, ByteBufUtil.getBytes(body), size));
                case SNAPPY -> whole(CompressedBodies.decompress(Compression.SNAPPY, ByteBufUtil.getBytes(body), size));
            };
        } catch (InvalidBatchException e) {
            throw PulsarError.notAllowed("send a valid compressed payload: " + e.getMessage());
        }
    }

    private ByteBuf whole(byte[] plain) throws InvalidBatchException {
        if (plain.length != metadata.getUncompressedSize()) {
            throw new InvalidBatchException("it is shorter than its metadata says");
        }
        return Unpooled.wrappedBuffer(plain);
    }

    private SingleMessageMetadata next(ByteBuf plain) {
        if (!metadata.hasNumMessagesInBatch()) {
            return PulsarMessages.single(metadata).setPayloadSize(plain.readableBytes());
        }
        SingleMessageMetadata message = new SingleMessageMetadata();
        PulsarFrame.readFields(plain, message::parseFrom);
        if (Integer.toUnsignedLong(message.getPayloadSize()) > plain.readableBytes()) {
            throw PulsarError.notAllowed("send a valid batch: it ends within a message");
        }
        return message.hasSequenceId() ? message : message.setSequenceId(metadata.getSequenceId());
    }
}
