package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.response.ResponseRecipient;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Limits the memory for the messages that the MQTT sessions of a node have read and not sent. Any thread. */
final class ReadAheadMemory {
    private static final LogPage.Limit PAGE = new LogPage.Limit(500, 128 << 10);
    private static final LogPage.Limit SMALL_PAGE = new LogPage.Limit(16, 8 << 10);

    /** For the gauge. */
    final AtomicLong bytes = new AtomicLong();

    private final MemoryShare responses;
    private final LongSupplier nanoTime;

    /** Guarded by this object. */
    private final Map<SharedMessage.Key, SharedMessage> shared = new HashMap<>();

    ReadAheadMemory(MemoryShare responses, LongSupplier nanoTime) {
        this.responses = responses;
        this.nanoTime = nanoTime;
    }

    /** Beyond a quarter of the share, sessions would not get the memory for large pages. */
    LogPage.Limit limit() {
        return responses.used() > responses.bytesMax() / 4 ? SMALL_PAGE : PAGE;
    }

    /** The caller must {@link #leave} it. Its memory counts for the user who asks first, but for no connection. */
    synchronized SharedMessage join(SharedMessage.Key key, ResponseRecipient recipient) {
        SharedMessage message = shared.get(key);
        if (message == null) {
            message = new SharedMessage(key, recipient.sibling().reserve(key.bytes(), key.bytes()), nanoTime);
            message.memory.thenRun(() -> bytes.addAndGet(key.bytes()));
            shared.put(key, message);
        }
        message.users++;
        return message;
    }

    void leave(SharedMessage message) {
        synchronized (this) {
            if (--message.users > 0) {
                return;
            }
            shared.remove(message.key);
        }
        if (!message.memory.cancel(false)) {
            message.memory.join().close();
            bytes.addAndGet(-message.key.bytes());
        }
    }
}
