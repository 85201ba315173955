package io.holdfast.node.message;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseRecipient;
import io.holdfast.node.response.ResponseSink;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** One client's connection, and the memory that stored messages occupy for all its consumers. Any thread. */
public final class ConsumerConnection {
    /** About what the feed, the channel and the gateway remember of a message until it is settled. */
    public static final int UNSETTLED_BYTES = 300;

    /** While more waits for the client, its consumers get no further messages. */
    private static final long UNSENT_BYTES_MAX = 4 << 20;

    private static final int UNSETTLED_MAX_WHEN_SHORT = 100;
    private static final int UNSETTLED_MAX_WHEN_FULL = 10;

    private final ResponseRecipient recipient;
    private final ResponseSink sink;
    private final Supplier<CompletableFuture<?>> written;
    private final MemoryShare unsettledMemory;
    private final Credit credit = new Credit(this::unsettledMax);
    private final AtomicInteger unsettled = new AtomicInteger();
    private final AtomicLong unsentBytes = new AtomicLong();

    /** @param written see {@link #whenWritten} */
    public ConsumerConnection(
            ResponseRecipient recipient,
            ResponseSink sink,
            Supplier<CompletableFuture<?>> written,
            MemoryShare unsettledMemory) {
        this.recipient = recipient;
        this.sink = sink;
        this.written = written;
        this.unsettledMemory = unsettledMemory;
    }

    public ResponseRecipient recipient() {
        return recipient;
    }

    public ResponseSink sink() {
        return sink;
    }

    /** Completes when the socket has taken all that the gateway has encoded so far, or has closed. */
    public CompletableFuture<?> whenWritten() {
        return written.get();
    }

    /** Each message of a queue group takes one. It wakes nobody when other connections free memory, so ask again regularly. */
    public Credit credit() {
        return credit;
    }

    /** The second half of the share is for connections that hold few messages. */
    private int unsettledMax() {
        if (unsentBytes.get() > UNSENT_BYTES_MAX) {
            return 0;
        }
        long used = unsettledMemory.used();
        long free = Math.min(unsettledMemory.bytesMax() / 2 - used, unsettledMemory.available());
        int least = used < unsettledMemory.bytesMax() ? UNSETTLED_MAX_WHEN_SHORT : UNSETTLED_MAX_WHEN_FULL;
        return (int) Math.min(Credit.UNLIMITED, Math.max(least, unsettled.get() + Math.max(0, free) / UNSETTLED_BYTES));
    }

    /**
     * Counts messages that a consumer gets. The caller reports each to {@link #settled}.
     *
     * @param memory from which the connection takes over the bytes
     * @return run it once, when the gateway has encoded or dropped all of them
     */
    public Runnable delivering(int messages, long bytes, Reservation memory) {
        unsettled.addAndGet(messages);
        unsettledMemory.take((long) messages * UNSETTLED_BYTES);
        if (unsettledMemory.available() < UNSETTLED_BYTES) {
            unsettledMemory.askForMore();
        }
        unsentBytes.addAndGet(bytes);
        Reservation own = memory.split(bytes, recipient);
        own.sending(sink);
        return () -> whenWritten().thenRun(() -> {
            own.close();
            unsentBytes.addAndGet(-bytes);
            credit.giveBack(0);
        });
    }

    public void settled() {
        unsettledMemory.release(UNSETTLED_BYTES);
        unsettled.decrementAndGet();
    }
}
