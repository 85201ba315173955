package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The memory of messages that one MQTT session has read at once, until its socket has taken them. Any thread. */
final class PageMemory {
    /** So much needs no reservation, and belongs to the cost of a connection. Small messages therefore never wait. */
    private static final int UNRESERVED_BYTES = 2 << 10;

    /** A smaller message counts for each session that has it, which is cheaper. */
    private static final int SHARED_BYTES_MIN = 4 << 10;

    /** A large message at the end of a page could wait long for the client's acknowledgements. It begins the next page instead. */
    private static final int LIMITS_PER_PAGE = 6;

    private final ReadAheadMemory node;
    private final ConsumerConnection connection;
    private final Set<PageMemory> open;

    // Guarded by this object.
    private final List<SharedMessage> shared = new ArrayList<>(0);

    /** For the messages that are not shared. */
    private @Nullable CompletableFuture<Reservation> own;

    private long ownBytes;
    private boolean isSending;
    private boolean isClosed;

    /** @param open has the page until it is closed */
    PageMemory(ReadAheadMemory node, ConsumerConnection connection, Set<PageMemory> open) {
        this.node = node;
        this.connection = connection;
        this.open = open;
        open.add(this);
    }

    /**
     * Returns the first messages, as far as there is memory. The caller keeps these instead of its own. If there are none, it drops its
     * own, and calls again with newly read ones after {@link #whenGranted}.
     */
    synchronized List<LiveMessage> hold(List<LiveMessage> messages) {
        if (isClosed) {
            throw closed();
        }
        List<SharedMessage> awaited = List.copyOf(shared);
        shared.clear();
        long[] sizes = messages.stream().mapToLong(LoggedMessage::heapBytes).toArray();
        long ownBytesMax = Math.max(UNRESERVED_BYTES, reserveOwn(sizes));
        long bytesLeft = (long) LIMITS_PER_PAGE * node.limit().bytes();
        List<LiveMessage> held = new ArrayList<>(sizes.length);
        for (int i = 0; i < sizes.length && held.size() == i && (i == 0 || sizes[i] <= bytesLeft); i++) {
            bytesLeft -= sizes[i];
            if (sizes[i] >= SHARED_BYTES_MIN) {
                share(messages.get(i), sizes[i], 0, held);
            } else if (ownBytes + sizes[i] <= ownBytesMax) {
                ownBytes += sizes[i];
                held.add(messages.get(i));
            }
        }
        awaited.forEach(node::leave);
        node.bytes.addAndGet(ownBytes);
        if (ownBytes > UNRESERVED_BYTES) {
            Objects.requireNonNull(own).join().resize(ownBytes);
        } else if (!held.isEmpty() || !shared.isEmpty()) {
            freeOwn();
        }
        return held;
    }

    static Refusal closed() {
        return Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "connect again: it has closed");
    }

    /** Returns what is granted now. */
    private long reserveOwn(long[] sizes) {
        long wanted =
                Arrays.stream(sizes).filter(size -> size < SHARED_BYTES_MIN).sum();
        if (own == null && wanted > UNRESERVED_BYTES) {
            own = connection.recipient().reserve(SHARED_BYTES_MIN, Math.max(SHARED_BYTES_MIN, wanted));
        }
        return own != null && own.isDone() ? own.join().bytes() : 0;
    }

    /** Only the first message of a page waits for memory. */
    private void share(LiveMessage message, long bytes, int variant, List<LiveMessage> held) {
        SharedMessage joined = node.join(
                new SharedMessage.Key(
                        message.subject(), message.place(), message.record().timestampMs(), bytes, variant),
                connection.recipient());
        boolean isGranted = joined.memory.isDone();
        LiveMessage common = isGranted ? joined.replace(message) : null;
        if (common != null) {
            shared.add(joined);
            held.add(common);
        } else if (isGranted) {
            node.leave(joined);
            share(message, bytes, variant + 1, held);
        } else if (held.isEmpty()) {
            shared.add(joined);
        } else {
            node.leave(joined);
        }
    }

    synchronized CompletableFuture<?> whenGranted() {
        if (!shared.isEmpty()) {
            return shared.get(0).memory;
        }
        return own == null ? CompletableFuture.completedFuture(null) : own;
    }

    /** From now on the messages wait only for the client. */
    synchronized void sending() {
        isSending = true;
        if (own != null) {
            own.join().sending(connection.sink());
        }
        shared.forEach(message -> message.addReader(this, connection.sink()));
    }

    synchronized void closeUnlessSending() {
        if (!isSending) {
            close();
        }
    }

    synchronized void closeWhenWritten() {
        if (own == null && shared.isEmpty()) {
            close();
        } else {
            open.remove(this);
            connection.whenWritten().thenRun(this::close);
        }
    }

    synchronized void close() {
        isClosed = true;
        open.remove(this);
        node.bytes.addAndGet(-ownBytes);
        ownBytes = 0;
        List<SharedMessage> left = List.copyOf(shared);
        shared.clear();
        freeOwn();
        for (SharedMessage message : left) {
            message.removeReader(this);
            node.leave(message);
        }
    }

    private void freeOwn() {
        CompletableFuture<Reservation> freed = own;
        own = null;
        if (freed != null && !freed.cancel(false)) {
            freed.join().close();
        }
    }
}
