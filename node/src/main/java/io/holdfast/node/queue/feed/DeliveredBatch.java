package io.holdfast.node.queue.feed;

import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.response.Reservation;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The messages that one connection gets from one take. Their memory is freed together. Any thread. */
final class DeliveredBatch {
    private final ConsumerConnection connection;
    private final AtomicInteger withContent;
    private final Runnable free;

    private DeliveredBatch(ConsumerConnection connection, int messages, Runnable free) {
        this.connection = connection;
        this.withContent = new AtomicInteger(messages);
        this.free = free;
    }

    /** Moves the memory of the messages from their take to the connection. */
    static void charge(ConsumerConnection connection, List<LeasedMessage> messages, Reservation ofTake) {
        long bytes = 0;
        for (LeasedMessage message : messages) {
            bytes += message.heapBytes;
        }
        DeliveredBatch batch =
                new DeliveredBatch(connection, messages.size(), connection.delivering(messages.size(), bytes, ofTake));
        messages.forEach(message -> message.countIn(batch));
    }

    /** Call it once for each message, like {@link #settled}. */
    void contentDropped() {
        if (withContent.decrementAndGet() == 0) {
            free.run();
        }
    }

    void settled() {
        connection.settled();
    }
}
