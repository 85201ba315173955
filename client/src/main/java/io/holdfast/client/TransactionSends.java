package io.holdfast.client;

import io.holdfast.v1.TransactionRef;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction has sent, and the first of its failures. It counts records instead of waiting for their callbacks, so a callback or
 * a handler can commit. Guarded by the producer's lock, which its methods take.
 */
final class TransactionSends {
    private final TransactionRef ref;
    private final RecordAccumulator accumulator;
    private final BatchSender sender;
    private final Object lock;
    private long unacknowledged;
    private boolean used;
    private boolean ending;
    private @Nullable HoldfastException failure;

    TransactionSends(TransactionRef ref, RecordAccumulator accumulator, BatchSender sender, Object lock) {
        this.ref = ref;
        this.accumulator = accumulator;
        this.sender = sender;
        this.lock = lock;
    }

    TransactionRef ref() {
        return ref;
    }

    /** @throws HoldfastException if the transaction has ended, or can only be aborted */
    void check() {
        synchronized (lock) {
            if (ending) {
                throw notOpen();
            }
            if (failure != null) {
                throw HoldfastException.notApplied(
                        failure.reason(), "abort the transaction: a part of it has failed: " + failure.getMessage());
            }
        }
    }

    /** Called before offsets or settlements go to the cluster. Returns the value for their request. */
    TransactionRef use() {
        synchronized (lock) {
            used = true;
            return ref;
        }
    }

    /** Called before a record is queued. */
    void add() {
        synchronized (lock) {
            check();
            used = true;
            unacknowledged++;
        }
    }

    static HoldfastException notOpen() {
        return HoldfastException.notApplied(
                ErrorReason.TRANSACTION_NOT_OPEN,
                "begin a transaction first: a transactional producer works only in an open transaction");
    }

    /** Whether the cluster may know of the transaction. */
    boolean isUsed() {
        synchronized (lock) {
            return used;
        }
    }

    void stored(int records) {
        synchronized (lock) {
            unacknowledged -= records;
            lock.notifyAll();
        }
    }

    /** The transaction cannot commit any more. */
    void fail(HoldfastException why) {
        synchronized (lock) {
            if (failure == null) {
                failure = why;
            }
            lock.notifyAll();
        }
    }

    /** Admits no more requests. */
    void end() {
        synchronized (lock) {
            ending = true;
        }
    }

    /**
     * Sends all queued records at once, and waits until they are stored.
     *
     * @throws HoldfastException the first failure of the transaction
     */
    void flush(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        synchronized (lock) {
            sender.flush();
            try {
                while (failure == null && unacknowledged > 0) {
                    await(deadline - System.nanoTime());
                }
            } finally {
                sender.flushed();
            }
            if (failure != null) {
                throw failure;
            }
        }
    }

    private void await(long nanos) {
        if (nanos <= 0) {
            fail(HoldfastException.notApplied(
                    ErrorReason.DEADLINE_EXPIRED, "look at the cluster: records were not acknowledged in time"));
            return;
        }
        try {
            TimeUnit.NANOSECONDS.timedWait(lock, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted"));
        }
    }

    /** Fails the records that are not acknowledged. The partitions refuse or remove those in flight, because their epoch ends. */
    void discard(HoldfastException why) {
        synchronized (lock) {
            ending = true;
            for (PendingBatch batch : accumulator.takeAll()) {
                batch.takeBack();
                accumulator.giveUp(batch);
                sender.tell(sender.failure(batch, why));
            }
        }
    }
}
