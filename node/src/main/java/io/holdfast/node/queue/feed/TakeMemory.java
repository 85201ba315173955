package io.holdfast.node.queue.feed;

import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.internal.v1.TakenRecord;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseRecipient;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory for a feed's consecutive takes, its requests for records. The leader leases no more than was reserved. If the next
 * record is larger, the leader answers with its size, and the next take waits for that much. Only the tasks of the feed use it.
 */
final class TakeMemory {
    /** A take that waits for records may get this much without a reservation, so that idle queues hold none. */
    static final long BYTES_MIN = 16 << 10;

    /** A take reserves this multiple of what the last one has got. */
    private static final int GROWTH = 4;

    private final Runnable whenGranted;
    private @Nullable CompletableFuture<Reservation> awaited;
    private boolean awaitsAsSlow;
    private long neededBytes;

    /** 0 if the last take has found nothing. */
    private long expectedBytes;

    /** @param whenGranted runs on any thread */
    TakeMemory(Runnable whenGranted) {
        this.whenGranted = whenGranted;
    }

    /** For a take of records that are ready. Null if the caller must ask again after {@code whenGranted}, or call {@link #cancel}. */
    @Nullable
    Reservation forReady(ResponseRecipient recipient, long bytesMax) {
        if (awaitsAsSlow && !recipient.isSlow() && isWaiting()) {
            cancel();
        }
        CompletableFuture<Reservation> memory = awaited;
        if (memory == null) {
            long least = Math.max(BYTES_MIN, neededBytes);
            memory = recipient.reserve(
                    least, Math.max(least, expectedBytes == 0 ? bytesMax : Math.min(bytesMax, expectedBytes)));
            awaitsAsSlow = recipient.isSlow();
            if (!memory.isDone()) {
                memory.thenRun(whenGranted);
            }
        }
        Reservation granted = memory.getNow(null);
        awaited = granted == null ? memory : null;
        return granted;
    }

    /** For a take that waits at the leader. A busy queue gets memory that nobody else needs. */
    Reservation forWait(ResponseRecipient recipient, long bytesMax) {
        Reservation spare =
                expectedBytes > BYTES_MIN ? recipient.tryReserve(1, Math.min(bytesMax, expectedBytes)) : null;
        return spare == null ? recipient.emptyReservation() : spare;
    }

    /** Learns how much the next take needs. */
    void taken(TakeResponse response) {
        neededBytes = response.getNeededBytes();
        long bytes = neededBytes;
        for (TakenRecord taken : response.getRecordsList()) {
            bytes += LeasedMessage.heapBytes(taken.getRecord());
        }
        expectedBytes = bytes == 0 ? 0 : Math.max(GROWTH * bytes, expectedBytes / 2);
    }

    boolean isWaiting() {
        return awaited != null && !awaited.isDone();
    }

    void cancel() {
        if (awaited != null && !awaited.cancel(false)) {
            awaited.join().close();
        }
        awaited = null;
    }
}
