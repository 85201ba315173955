package io.holdfast.protocols.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/** The binary forms of messages and their properties. Stateless. */
final class MessageCodec {
    /** Leaves room for the properties that deliveries and retries add. */
    static final int SENT_PROPERTIES_BYTES_MAX = 32_000;

    static final int PROPERTIES_BYTES_MAX = Short.MAX_VALUE;

    private static final String OMITTED = "HOLDFAST_OMITTED_PROPERTIES";
    private static final int OMITTED_BYTES = 40;
    private static final int MAGIC = 0xDAA320A7;

    /** The size of the topic has two bytes. Only clients from version 5 on read this form. */
    private static final int LONG_TOPIC_MAGIC = 0xDAA320AB;

    private static final int STORE_HOST_IS_IPV6 = 1 << 5;
    private static final int HEAD_BYTES_WITHOUT_HOST = 80;
    private static final char AFTER_NAME = 1;
    private static final char AFTER_VALUE = 2;

    private MessageCodec() {}

    /**
     * A message as clients receive it. The result shares a large body.
     *
     * @param topic the client's name for it
     */
    static ByteString encode(
            RocketMqMessage message, String topic, MessagePosition position, long storedMs, byte[] storeHost) {
        byte[] name = topic.getBytes(UTF_8);
        byte[] properties = encode(message.properties());
        boolean isLong = name.length > Byte.MAX_VALUE;
        ByteBuffer tail = ByteBuffer.allocate((isLong ? 4 : 3) + name.length + properties.length);
        if (isLong) {
            tail.putShort((short) name.length);
        } else {
            tail.put((byte) name.length);
        }
        tail.put(name).putShort((short) properties.length).put(properties);
        CRC32 crc = new CRC32();
        crc.update(message.body().asReadOnlyByteBuffer());
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES_WITHOUT_HOST + storeHost.length);
        head.putInt(head.capacity() + message.body().size() + tail.capacity())
                .putInt(isLong ? LONG_TOPIC_MAGIC : MAGIC)
                .putInt((int) crc.getValue() & Integer.MAX_VALUE)
                .putInt(position.partition())
                .putInt(message.flag())
                .putLong(position.offset())
                .putLong(position.bits())
                .putInt(storeHost.length > Long.BYTES ? STORE_HOST_IS_IPV6 : 0)
                .putLong(message.bornMs())
                .putLong(0) // the producer's address is not stored
                .putLong(storedMs)
                .put(storeHost)
                .putInt(message.reconsumeTimes())
                .putLong(0) // the position of its half message
                .putInt(message.body().size());
        return UnsafeByteOperations.unsafeWrap(head.array())
                .concat(message.body())
                .concat(UnsafeByteOperations.unsafeWrap(tail.array()));
    }

    /** As in RocketMQ, a property without a name or a value does not exist. */
    static Map<String, String> properties(String text) {
        if (text.getBytes(UTF_8).length > SENT_PROPERTIES_BYTES_MAX) {
            throw RocketMqError.illegalMessage("send at most " + SENT_PROPERTIES_BYTES_MAX + " bytes of properties");
        }
        Map<String, String> properties = new LinkedHashMap<>();
        for (String pair : text.split("" + AFTER_VALUE, -1)) {
            int end = pair.indexOf(AFTER_NAME);
            if (end > 0 && end < pair.length() - 1) {
                properties.put(pair.substring(0, end), pair.substring(end + 1));
            }
        }
        return properties;
    }

    /** Leaves out the headers of other protocols that contain a separator, and the largest ones until the others fit. A property then counts them. */
    static byte[] encode(Map<String, String> properties) {
        List<byte[]> pairs = new ArrayList<>();
        properties.forEach((name, value) -> {
            if (name.indexOf(AFTER_NAME) < 0 && name.indexOf(AFTER_VALUE) < 0 && value.indexOf(AFTER_VALUE) < 0) {
                pairs.add(pair(name, value));
            }
        });
        pairs.sort(Comparator.comparingInt(pair -> pair.length));
        ByteArrayOutputStream all = new ByteArrayOutputStream(128);
        int omitted = properties.size();
        for (byte[] pair : pairs) {
            if (all.size() + pair.length <= PROPERTIES_BYTES_MAX - OMITTED_BYTES) {
                all.writeBytes(pair);
                omitted--;
            }
        }
        if (omitted > 0) {
            all.writeBytes(pair(OMITTED, Integer.toString(omitted)));
        }
        return all.toByteArray();
    }

    private static byte[] pair(String name, String value) {
        return (name + AFTER_NAME + value + AFTER_VALUE).getBytes(UTF_8);
    }
}
