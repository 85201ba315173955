package io.holdfast.protocols.queues.temporary;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.queue.MessageGroupOwners;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.node.subject.live.FanoutMemory;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.TypedValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message in a temporary AMQP or STOMP queue. The lock of the queue guards it. Times are those of {@link QueueClock}. */
final class QueuedMessage {
    static final long NEVER = Long.MAX_VALUE;

    /** About the heap of a message without content, in the sorted sets of its queue. */
    static final int MESSAGE_BYTES = 400;
    /** The same for a property, a header, or a value in a header. */
    private static final int VALUE_BYTES = 100;

    private static final int PRIORITY_MAX = 255;
    private static final int NUMBER_BITS = 52;

    private static final MessageProperty[] PROPERTIES = MessageProperty.values();

    /** Large entries with the same object here count their content once in the memory of the node. */
    final BrokerMessage message;
    /** What it counts for in the memory of its queue. */
    final long bytes;

    final int priority;

    /** Of its message group: see {@link MessageGroupOwners}. */
    final int key;
    /** Whether its subscriber must not lose it. Only in a queue that evicts other messages. */
    final boolean isKept;

    /** Its place among the messages of the same priority, or of the same time. */
    long number;
    /** When its delay ends, and from then on when it expires. */
    long deadline;

    /** It expires on arrival, unless a consumer takes it. */
    boolean cannotWait;

    int deliveries;

    QueuedMessage(BrokerMessage message, int priority, boolean isKept) {
        this.isKept = isKept;
        this.message = message;
        this.priority = priority;
        bytes = bytesOf(message);
        key = MessageGroupOwners.keyOf(header(message, HeaderNames.MESSAGE_GROUP));
    }

    /** As a record would have it. */
    static byte @Nullable [] header(BrokerMessage message, String name) {
        TypedValue value = message.headers().get(name);
        return value == null ? null : TypedValues.describe(value).getBytes(UTF_8);
    }

    /** Rises in the order of delivery. */
    long position() {
        return ((long) (PRIORITY_MAX - priority) << NUMBER_BITS) + number;
    }

    boolean isLarge() {
        return isLarge(bytes);
    }

    static boolean isLarge(long bytes) {
        return bytes - MESSAGE_BYTES >= FanoutMemory.SHARED_BYTES_MIN;
    }

    long contentBytes() {
        return bytes - MESSAGE_BYTES;
    }

    /** What it counts for in the queue's own limit of bytes. */
    int bodyBytes() {
        return message.body().size();
    }

    static long bytesOf(BrokerMessage message) {
        long bytes = MESSAGE_BYTES + message.body().size() + bytesOf(message.headers());
        for (MessageProperty property : PROPERTIES) {
            ByteString value = message.properties().bytes(property);
            bytes += value == null ? 0 : VALUE_BYTES + value.size();
        }
        return bytes + message.exchange().length() + message.routingKey().length();
    }

    private static long bytesOf(Map<String, TypedValue> fields) {
        long bytes = 0;
        for (Map.Entry<String, TypedValue> field : fields.entrySet()) {
            bytes += VALUE_BYTES + field.getKey().length() + bytesOf(field.getValue());
        }
        return bytes;
    }

    private static long bytesOf(TypedValue value) {
        return VALUE_BYTES
                + switch (value.getKindCase()) {
                    case TABLE -> bytesOf(value.getTable().getFieldsMap());
                    case LIST ->
                        value.getList().getValuesList().stream()
                                .mapToLong(QueuedMessage::bytesOf)
                                .sum();
                    default -> value.getSerializedSize();
                };
    }
}
