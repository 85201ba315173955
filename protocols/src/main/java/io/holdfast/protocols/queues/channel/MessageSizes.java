package io.holdfast.protocols.queues.channel;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.record.LogRecord;

/** Estimates the heap that an AMQP or STOMP message occupies. */
public final class MessageSizes {
    /** About the heap that the objects of a message, and of each header, take. */
    private static final int MESSAGE_BYTES = 512;

    private static final int HEADER_BYTES = 128;

    private MessageSizes() {}

    static long bytes(BrokerMessage message) {
        return MESSAGE_BYTES
                + message.body().size()
                + message.headers().values().stream()
                        .mapToLong(value -> HEADER_BYTES + value.getSerializedSize())
                        .sum();
    }

    public static long bytes(LogRecord record) {
        return MESSAGE_BYTES
                + record.sizeInBytes()
                + (long) HEADER_BYTES * record.headers().size();
    }

    /** With the copies for its queues, which share one further body. */
    public static long bytes(LogRecord record, int copies) {
        return 2 * bytes(record) + (long) MESSAGE_BYTES * copies;
    }
}
