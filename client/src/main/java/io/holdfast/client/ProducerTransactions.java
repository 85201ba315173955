package io.holdfast.client;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a producer, one after the other. Its lock also guards them, and is held during their calls to the cluster. It is
 * taken before the producer's lock. Thread-safe.
 */
final class ProducerTransactions {
    private final Producer producer;
    private final TransactionalId id;
    private final AtomicLong aborts = new AtomicLong();
    private @Nullable Transaction last;

    ProducerTransactions(Producer producer, TransactionalId id) {
        this.producer = producer;
        this.id = id;
    }

    /** Takes the transactional id over. */
    synchronized void open() {
        id.next();
    }

    synchronized Transaction begin() {
        if (last != null && last.isOpen()) {
            throw new IllegalStateException("commit or abort the open transaction first: a producer has one at a time");
        }
        try {
            if (last != null) {
                last.resolve();
            }
            last = new Transaction(producer, this, id, producer.enter(id.next()));
            return last;
        } catch (HoldfastException e) {
            aborted(); // the application may have polled the inputs already
            throw e;
        }
    }

    void aborted() {
        aborts.incrementAndGet();
    }

    /** How many transactions were aborted, or could not begin. */
    long aborts() {
        return aborts.get();
    }

    /** Ends the last transaction if the coordinator can be reached. */
    synchronized void close() {
        if (last == null) {
            return;
        }
        try {
            if (last.isOpen()) {
                last.abort();
            } else if (id.isAbortDue()) {
                id.abort();
            } else {
                last.resolve();
            }
        } catch (HoldfastException e) {
            // The transaction's timeout ends it.
        }
    }
}
