package io.holdfast.node.broker;

import io.holdfast.node.message.Message;
import io.holdfast.record.LogRecord;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory of messages whose senders cannot be paused. Any thread. */
final class Allowance {
    /** About the heap that the objects of a message, and of each header, take. */
    private static final int MESSAGE_BYTES = 512;

    private static final int HEADER_BYTES = 128;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    Allowance(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static long bytes(Message message) {
        return MESSAGE_BYTES
                + message.body().size()
                + message.headers().values().stream()
                        .mapToLong(value -> HEADER_BYTES + value.getSerializedSize())
                        .sum();
    }

    static long bytes(LogRecord record) {
        return MESSAGE_BYTES
                + record.sizeInBytes()
                + (long) HEADER_BYTES * record.headers().size();
    }

    /** Succeeds while anything is left, so that no message is too large. */
    boolean take(long wanted) {
        if (bytes.getAndAdd(wanted) < bytesMax) {
            return true;
        }
        giveBack(wanted);
        return false;
    }

    void giveBack(long taken) {
        bytes.addAndGet(-taken);
    }
}
