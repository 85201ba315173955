package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.response.Reservation;
import io.holdfast.v1.ErrorReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A client's request for one message, until a leader has answered it. Only the tasks of the feed use it. */
final class PendingGet {
    final QueueName queue;
    final ConsumerConnection connection;
    final TakeMemory memory;
    final CompletableFuture<Optional<Feed.GetResult>> result = new CompletableFuture<>();
    private final long deadlineNanos;
    private final Runnable wake;
    private boolean lacksMemory;

    /** @param wake runs on any thread when {@link #reserve} may succeed */
    PendingGet(QueueName queue, ConsumerConnection connection, long deadlineNanos, Runnable wake) {
        this.queue = queue;
        this.connection = connection;
        this.deadlineNanos = deadlineNanos;
        this.wake = wake;
        memory = new TakeMemory(wake);
    }

    /** Takes memory, and one of the connection's credit. Null if it has to wait. */
    @Nullable
    Reservation reserve() {
        lacksMemory = true;
        if (connection.credit().available(wake) == 0) {
            memory.cancel();
            return null;
        }
        Reservation granted = memory.forReady(connection.recipient(), TakeMemory.BYTES_MIN);
        if (granted != null && connection.credit().take(1, wake) == 0) {
            granted.close();
            return null;
        }
        lacksMemory = granted == null;
        return granted;
    }

    /** Returns whether it has waited for too long. */
    boolean refuseIfLate(long nowNanos) {
        if (nowNanos - deadlineNanos <= 0) {
            return false;
        }
        refuse(
                lacksMemory
                        ? Refusal.of(
                                ErrorReason.ERROR_REASON_OVERLOADED,
                                "settle messages, or try again: the node has no memory for a message of queue '"
                                        + queue.name() + "'")
                        : Feed.noLeader(queue.name()));
        return true;
    }

    void refuse(Refusal why) {
        memory.cancel();
        result.completeExceptionally(why);
    }
}
