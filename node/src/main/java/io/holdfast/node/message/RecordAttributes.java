package io.holdfast.node.message;

import com.google.protobuf.ByteString;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.ProjectNames;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** A record as Google Pub/Sub and pushed requests show it: with an id, and with attributes and a key that are text. Any thread. */
public final class RecordAttributes {
    /** The last 14 digits of an id are the offset. */
    private static final long IDS_PER_PARTITION = 100_000_000_000_000L;

    private static final String SOURCE = "CloudPubSubDeadLetterSource";

    private RecordAttributes() {}

    public static String id(StoredRecord stored) {
        return id(stored.getPartition(), stored.getOffset());
    }

    /** Unique within a topic. A positive number, because programs parse the ids of Pub/Sub. */
    public static String id(int partition, long offset) {
        return Long.toString((partition + 1) * IDS_PER_PARTITION + offset);
    }

    /** Empty for a record without a key. */
    public static String orderingKey(Record record) {
        return text(record.getKey());
    }

    /** The header that stores an attribute. No attribute has an effect on Holdfast. */
    public static Header header(String name, String value) {
        return Header.newBuilder()
                .setName(name.startsWith(HeaderNames.RESERVED_PREFIX) ? HeaderNames.ESCAPE_PREFIX + name : name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    /** The name that was given to {@link #header}. */
    public static String name(Header header) {
        String name = header.getName();
        return name.startsWith(HeaderNames.ESCAPE_PREFIX) ? name.substring(HeaderNames.ESCAPE_PREFIX.length()) : name;
    }

    /** Of several headers with one name, the last counts. A dead letter names its source as one of Pub/Sub does. */
    public static Map<String, String> attributes(Record record) {
        if (record.getHeadersCount() == 0) {
            return Map.of();
        }
        Map<String, String> attributes = new LinkedHashMap<>();
        for (Header header : record.getHeadersList()) {
            String name = header.getName();
            String value = text(header.getValue());
            if (name.startsWith(HeaderNames.ESCAPE_PREFIX)) {
                attributes.put(name(header), value);
            } else if (name.equals(HeaderNames.DEAD_LETTER_PREFIX + "group")) {
                attributes.put(SOURCE + "SubscriptionProject", ProjectNames.projectOf(value));
                attributes.put(SOURCE + "Subscription", ProjectNames.idOf(value));
            } else if (name.equals(HeaderNames.DEAD_LETTER_PREFIX + "append-time")) {
                attributes.put(SOURCE + "TopicPublishTime", value);
            } else if (name.equals(HeaderNames.DEAD_LETTER_PREFIX + "failures")) {
                attributes.put(SOURCE + "DeliveryCount", value);
            } else if (!name.startsWith(HeaderNames.DEAD_LETTER_PREFIX)
                    || name.equals(HeaderNames.DEAD_LETTER_PREFIX + "content")) { // says why the letter is empty
                attributes.put(name, value);
            }
        }
        return attributes;
    }

    /** Other protocols can write any bytes. Those that are not UTF-8 appear in base64, which loses nothing. */
    public static String text(ByteString bytes) {
        return bytes.isValidUtf8() ? bytes.toStringUtf8() : Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
