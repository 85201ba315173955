package io.holdfast.protocols.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicConfig;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Clients give a {@code Message} its id at the first send, and keep it when a program sends the object again. So an equal id does not prove
 * that a send is a repeat: see {@link HeaderNames#ID_VARIANT}.
 */
final class ReusedIds {
    /** The client adds it to the object when a half message has its receipt. */
    private static final String RECEIPT = "__transactionId__";

    private ReusedIds() {}

    /** Only in the first transaction of an object does the partition recognize a repeated half message. */
    static void distinguish(RocketMqMessage message, Record.Builder record, TopicConfig topic) {
        boolean isHalf = !record.getPreparedBy().isEmpty();
        if (isHalf && (message.wasConsumed() || message.properties().containsKey(RECEIPT))) {
            addVariant(record, UUID.randomUUID().toString());
        } else if (!isHalf && topic.hasDedupWindow()) {
            addVariant(record, contentHash(message));
        }
    }

    /** Without the time, which the client sets at each attempt. */
    private static String contentHash(RocketMqMessage message) {
        Hasher hash = Hashing.murmur3_128().newHasher().putInt(message.flag());
        hash.putString(new TreeMap<>(message.properties()).toString(), UTF_8);
        return hash.putBytes(message.body().asReadOnlyByteBuffer()).hash().toString();
    }

    private static void addVariant(Record.Builder record, String variant) {
        record.addHeaders(
                Header.newBuilder().setName(HeaderNames.ID_VARIANT).setValue(ByteString.copyFromUtf8(variant)));
    }
}
