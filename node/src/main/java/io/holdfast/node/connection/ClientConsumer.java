package io.holdfast.node.connection;

import com.google.common.base.Strings;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A consumer in the registry. Any thread. */
public final class ClientConsumer {
    /** A consumer that polls stays listed for so long after its last request. */
    static final long POLL_PAUSE_MS_MAX = 30_000;

    private final ClientConnection connection;
    private final long number;
    private final ConsumerStatus identity;
    private final @Nullable HeldRecords held;
    private final long startMs = WallClock.millis();

    private volatile long progressMs = startMs;
    private volatile long polledMs = startMs;
    private volatile boolean isCancelled;
    private volatile @Nullable Runnable eviction;
    private volatile Consumer<ConsumerStatus.Builder> state = status -> {};

    ClientConsumer(ClientConnection connection, long number, ConsumerStatus identity, @Nullable HeldRecords held) {
        this.connection = connection;
        this.number = number;
        this.identity = identity;
        this.held = held;
    }

    /** Ids sort by connection, and then by age. */
    public String id() {
        return connection.id() + "/" + Strings.padStart(Long.toString(number, Character.MAX_RADIX), 8, '0');
    }

    /** The fields that never change, without the client. */
    public ConsumerStatus identity() {
        return identity;
    }

    /** Null if it holds no messages, or they do not belong to its connection. */
    public @Nullable HeldRecords held() {
        return held;
    }

    /** @param task gives up what would outlive the connection, when an operator closes that. It must not block */
    public void onEviction(Runnable task) {
        eviction = task;
    }

    /** @param fields sets what only the owner knows, whenever an operator asks. It must not block */
    public ClientConsumer reporting(Consumer<ConsumerStatus.Builder> fields) {
        state = fields;
        return this;
    }

    /** It gets no more messages. It stays listed while it holds some. */
    public void cancel() {
        isCancelled = true;
        if (hasEnded()) {
            connection.consumers().remove(this);
        }
    }

    /** Whether it is cancelled and holds nothing. The registry removes it only at the next sample. */
    public boolean hasEnded() {
        return isCancelled && heldCount() <= 0;
    }

    public void polled() {
        polledMs = WallClock.millis();
    }

    void evict() {
        Runnable task = eviction;
        if (task != null) {
            task.run();
        }
    }

    void sample(long nowMs, double seconds) {
        if (held != null) {
            if (held.settled().hasGrown()) {
                progressMs = nowMs;
            }
            held.settled().sample(seconds);
        }
        if (hasEnded() || (identity.getPolls() && nowMs - polledMs > POLL_PAUSE_MS_MAX && heldCount() <= 0)) {
            connection.consumers().remove(this);
        }
    }

    int heldCount() {
        if (held != null) {
            return held.count();
        }
        return identity.getKind() == ConsumerKind.CONSUMER_KIND_QUEUE ? HeldRecords.UNKNOWN : 0;
    }

    /** For how long it has held a message and settled none; -1 if it holds none. */
    public long stalledMs(long nowMs) {
        if (held == null) {
            return -1;
        }
        long settledMs = held.settled().hasGrown() ? nowMs : progressMs;
        List<HeldRecords.Entry> oldest = held.oldest(place -> true, 1);
        return oldest.isEmpty()
                ? -1
                : Math.max(0, nowMs - Math.max(settledMs, oldest.get(0).sinceMs()));
    }

    /** Without its held records. */
    public ConsumerStatus.Builder status(long nowMs) {
        ConsumerStatus.Builder status = identity.toBuilder()
                .setId(id())
                .setClient(connection.identity())
                .setStartTime(Timestamps.fromMillis(startMs))
                .setCancelled(isCancelled);
        state.accept(status);
        int count = heldCount();
        if (held != null && count != HeldRecords.UNKNOWN) {
            status.setHeld(count).setSettled(held.settled().status());
        }
        long stalledMs = stalledMs(nowMs);
        return stalledMs < 0 ? status : status.setStalledFor(Durations.fromMillis(stalledMs));
    }
}
