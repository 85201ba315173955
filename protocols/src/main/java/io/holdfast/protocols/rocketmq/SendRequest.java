package io.holdfast.protocols.rocketmq;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.record.CompressedBodies;
import io.holdfast.record.Compression;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.WallClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A request that sends a message, a batch or a reply. In its later forms, the names of the fields are single letters. */
record SendRequest(RocketMqFrame frame) {
    static final int SEND = 10;
    static final int SEND_SHORT = 310;
    static final int BATCH = 320;
    static final int REPLY = 324;
    static final int REPLY_SHORT = 325;

    static final int BODY_BYTES_MAX = 4 << 20;
    static final int BATCH_MESSAGES_MAX = 10_000;
    static final int BATCH_PROPERTIES_MAX = 100_000;

    /** The size, the magic number and the checksum of a message in a batch. Clients leave the last two at 0. */
    private static final int UNUSED_BYTES = 12;

    private String field(String name, String letter) {
        return frame.code() == SEND || frame.code() == REPLY ? name : letter;
    }

    String topic() {
        return frame.text(field("topic", "b"));
    }

    String producerGroup() {
        return frame.text(field("producerGroup", "a"));
    }

    /** Negative: any queue. */
    int queue() {
        return frame.integer(field("queueId", "e"));
    }

    int queuesOfNewTopic() {
        int wanted = frame.integer(field("defaultTopicQueueNums", "d"), RocketMqTopics.QUEUES);
        return Ints.constrainToRange(wanted, 1, RocketMqTopics.TEMPLATE_QUEUES);
    }

    int maxReconsumeTimes(int otherwise) {
        return frame.integer(field("maxReconsumeTimes", "l"), otherwise);
    }

    boolean isBatch() {
        return frame.code() == BATCH || Boolean.parseBoolean(frame.text(field("batch", "m"), ""));
    }

    int systemFlags() {
        return frame.integer(field("sysFlag", "f"), 0);
    }

    boolean isCompressed() {
        return (systemFlags() & 1) != 0;
    }

    /** With the body as it has arrived. */
    RocketMqMessage envelope() {
        if (frame.body().size() > BODY_BYTES_MAX) {
            throw RocketMqError.illegalMessage("send a body of at most " + BODY_BYTES_MAX + " bytes");
        }
        return new RocketMqMessage(
                frame.integer(field("flag", "h"), 0),
                frame.number(field("bornTimestamp", "g"), WallClock.millis()),
                frame.integer(field("reconsumeTimes", "j"), 0),
                MessageCodec.properties(frame.text(field("properties", "i"), "")),
                frame.body());
    }

    /** At least one. Not on an event loop if the request {@link #isCompressed}. */
    List<RocketMqMessage> messages() {
        RocketMqMessage sent = envelope();
        ByteString body = isCompressed()
                ? UnsafeByteOperations.unsafeWrap(decompress(sent.body().toByteArray()))
                : sent.body();
        return isBatch()
                ? split(sent, body)
                : List.of(new RocketMqMessage(
                        sent.flag(), sent.bornMs(), sent.reconsumeTimes(), sent.properties(), body));
    }

    private byte[] decompress(byte[] body) {
        try {
            return switch ((systemFlags() >> Byte.SIZE) & 7) {
                case 0, 3 -> CompressedBodies.inflate(body, BODY_BYTES_MAX);
                case 1 -> CompressedBodies.decompress(Compression.LZ4, body, BODY_BYTES_MAX);
                case 2 -> CompressedBodies.decompress(Compression.ZSTD, body, BODY_BYTES_MAX);
                default -> throw RocketMqError.illegalMessage("compress the body with ZLIB, LZ4 or ZSTD");
            };
        } catch (InvalidBatchException e) {
            throw RocketMqError.illegalMessage("correct the compressed body: " + e.getMessage());
        }
    }

    /** After its unused bytes, each message has: flag (4), size (4) and body, size (2) and properties. */
    private static List<RocketMqMessage> split(RocketMqMessage batch, ByteString all) {
        List<RocketMqMessage> messages = new ArrayList<>();
        ByteBuf in = Unpooled.wrappedBuffer(all.asReadOnlyByteBuffer());
        int propertyCount = 0;
        try {
            do {
                int flag = in.skipBytes(UNUSED_BYTES).readInt();
                ByteString body = next(all, in, in.readInt());
                Map<String, String> properties =
                        MessageCodec.properties(next(all, in, in.readShort()).toStringUtf8());
                messages.add(new RocketMqMessage(flag, batch.bornMs(), batch.reconsumeTimes(), properties, body));
                propertyCount += properties.size();
                if (messages.size() > BATCH_MESSAGES_MAX || propertyCount > BATCH_PROPERTIES_MAX) {
                    throw RocketMqError.illegalMessage("send batches of at most " + BATCH_MESSAGES_MAX
                            + " messages and " + BATCH_PROPERTIES_MAX + " properties");
                }
            } while (in.isReadable());
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw RocketMqError.illegalMessage("correct the sizes of message " + messages.size() + " of the batch");
        }
        return messages;
    }

    private static ByteString next(ByteString all, ByteBuf in, int bytes) {
        return all.substring(in.readerIndex(), in.skipBytes(bytes).readerIndex());
    }
}
