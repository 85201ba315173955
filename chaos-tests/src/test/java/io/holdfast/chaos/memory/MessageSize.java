package io.holdfast.chaos.memory;

import java.util.List;
import java.util.stream.Stream;

/** What slow clients upload and receive. */
enum MessageSize {
    SMALL(1),

    /** The largest message of the protocol. */
    LARGEST(1 << 20);

    static final int SMALL_BYTES = 1_000;

    /** Enough to fill the buffers of a connection several times. For 1,000 clients, they are larger than the heap. */
    private static final int SMALL_MESSAGES = 600;

    /** For 1,000 clients, more than the direct memory. */
    private static final int LARGE_BYTES_TOGETHER = 3 << 20;

    /** The gauges must rise by so much. */
    final long pressureBytesMin;

    MessageSize(long pressureBytesMin) {
        this.pressureBytesMin = pressureBytesMin;
    }

    int bytes(ServedProtocol protocol) {
        return this == SMALL ? SMALL_BYTES : protocol.bodyBytesMax;
    }

    /** The messages that a client publishes at once. */
    List<String> bodies(ServedProtocol protocol) {
        return Stream.generate(() -> Bodies.next(bytes(protocol)))
                .limit(this == SMALL ? SMALL_MESSAGES : Math.max(1, LARGE_BYTES_TOGETHER / protocol.bodyBytesMax))
                .toList();
    }
}
