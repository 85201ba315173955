package io.holdfast.client;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs the handler of a {@link QueueWorker} in a transaction that also accepts the record. Thread-safe. */
final class TransactionalProcessing implements QueueWorker.Processing {
    private final List<Producer> producers;
    private final Queue<Producer> idle;
    private final QueueWorker.TransactionalHandler handler;
    private final Warning failed = new Warning(QueueWorker.HANDLER_FAILED);

    /** @param producers one for each thread of the worker */
    TransactionalProcessing(List<Producer> producers, QueueWorker.TransactionalHandler handler) {
        this.producers = producers;
        this.idle = new ConcurrentLinkedQueue<>(producers);
        this.handler = handler;
    }

    @Override
    public void process(QueueDelivery delivery) {
        Producer producer = idle.remove();
        try {
            process(delivery, producer);
        } finally {
            idle.add(producer);
        }
    }

    private void process(QueueDelivery delivery, Producer producer) {
        Transaction transaction;
        try {
            transaction = producer.beginTransaction();
        } catch (HoldfastException e) {
            delivery.release();
            if (e.isRetryable()) {
                return;
            }
            throw e;
        }
        try (transaction) {
            if (handle(delivery, transaction)) {
                transaction.commit();
            }
        } catch (HoldfastException e) {
            delivery.releaseIfKept(); // otherwise the end of the transaction settles it
            if (e.reason() == ErrorReason.PRODUCER_FENCED) {
                throw e;
            }
        }
    }

    /** Returns whether the transaction has the record. */
    private boolean handle(QueueDelivery delivery, Transaction transaction) {
        try {
            handler.handle(delivery.record(), transaction::send);
            // An abort after the accept counts no failure, so a result that is always refused would come back for ever.
            transaction.flush();
            transaction.accept(delivery);
            return true;
        } catch (Throwable thrown) { // an Error may also be caused by the record
            if (thrown instanceof HoldfastException e && e.reason() == ErrorReason.PRODUCER_FENCED) {
                transaction
                        .abort(); // throws if the fenced producer is this worker's, which is no failure of the record
            }
            if (!delivery.isSettled()) {
                QueueWorker.fail(delivery, thrown, failed);
            }
            return false;
        }
    }

    /** An accept in a transaction would end the run. */
    @Override
    public boolean takesRuns() {
        return false;
    }

    @Override
    public void close() {
        producers.forEach(Producer::close);
    }
}
