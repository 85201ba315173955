package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a handler for each record of a queue group, on several threads. It accepts the record when the handler returns, and retries it when
 * the handler throws anything. While the handler runs, it extends the lease up to the group's {@link QueueGroupConfig#leaseTotalMax}; after
 * that, another member gets the record. If all handlers run for longer than the poll timeout of the settings, records that were fetched in
 * advance go to other members. If the process dies, its leases expire and other members get its records.
 *
 * <p>The accept waits until the records that the handler has sent are stored, while the thread takes the next record. If one of them has
 * failed unseen, the record is retried: see {@link HoldfastClient}.
 *
 * <p>In a group with a keyed order, the handlers of a key run one after the other. The next one does not wait until the cluster has stored
 * the accept, so after a crash several records of a key can come again, in order. Thread-safe.
 */
public final class QueueWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueWorker.class);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long RENEW_CHECK_MS = 50;
    static final Duration CLOSE_PATIENCE = Duration.ofSeconds(30);
    static final String HANDLER_FAILED = "the handler of a worker has failed";

    private final QueueConsumer consumer;
    private final PrefetchWindow window;
    private final Processing processing;
    private final Closing closer;
    private final Warning stalled = new Warning("a worker gets no records, and keeps trying");
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger running;
    /** The records whose handlers are running. */
    private final Set<Job> jobs = ConcurrentHashMap.newKeySet();

    private final CountDownLatch ended = new CountDownLatch(1);
    private final ScheduledFuture<?> renewals;
    private volatile boolean closing;
    private volatile @Nullable HoldfastException failure;

    private record Job(Thread thread, QueueDelivery delivery) {}

    /** Processes a record. */
    public interface Handler {
        /**
         * Processes a record. The record is accepted when this method returns.
         *
         * @throws RejectedException if the record can never be processed. It is dead at once
         * @throws Exception if it may be processed later. It is retried, or is dead if it has reached the group's limit of failures
         */
        void handle(ReceivedRecord record) throws Exception;
    }

    /** Processes a record in a transaction: see {@link HoldfastClient#newTransactionalWorker}. */
    public interface TransactionalHandler {
        /**
         * The same as {@link Handler#handle}. It can run more than once for a record, but readers see the results of only one run. If a
         * result cannot be stored, the record fails.
         */
        void handle(ReceivedRecord record, Results results) throws Exception;
    }

    /** Takes the results of a record. They are stored if, and only if, the record is accepted. */
    public interface Results {
        /** See {@link Transaction#send}. */
        CompletableFuture<RecordPosition> send(ProducerRecord result);
    }

    /** Runs a handler, and settles its record. */
    interface Processing {
        /** @throws HoldfastException if the worker must stop */
        void process(QueueDelivery delivery);

        /** Whether the worker may lease several records of a key at a time. */
        default boolean takesRuns() {
            return true;
        }

        /** Called when the worker is closed. */
        default void close() {}
    }

    /** Thrown by a handler for a record that can never be processed. */
    public static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RejectedException(String reason) {
            super(reason);
        }
    }

    QueueWorker(
            QueueConsumer consumer,
            int threadCount,
            PrefetchWindow window,
            Processing processing,
            ScheduledExecutorService timer,
            Callbacks callbacks) {
        this.consumer = consumer;
        this.window = window;
        this.processing = processing;
        closer = new Closing(() -> callbacks.isCallback() || threads.contains(Thread.currentThread()));
        running = new AtomicInteger(threadCount);
        renewals = timer.scheduleWithFixedDelay(this::renew, RENEW_CHECK_MS, RENEW_CHECK_MS, TimeUnit.MILLISECONDS);
        for (int i = 0; i < threadCount; i++) {
            threads.add(callbacks.thread("holdfast-worker-" + i, this::work));
        }
        threads.forEach(Thread::start);
    }

    private void renew() {
        long now = System.nanoTime();
        for (Job job : jobs) {
            if (job.thread.isAlive()) {
                consumer.extendIfDue(job.delivery, now);
            }
        }
    }

    private void work() {
        try {
            while (!closing) {
                Thread.interrupted(); // a handler may have set the flag; no other code interrupts this thread
                QueueDelivery delivery = next();
                if (delivery != null) {
                    Job job = new Job(Thread.currentThread(), delivery);
                    jobs.add(job);
                    window.handlerStarted(System.nanoTime());
                    try {
                        processing.process(delivery);
                    } finally {
                        window.handlerEnded(System.nanoTime());
                        jobs.remove(job);
                    }
                }
            }
        } catch (HoldfastException e) {
            if (!closing) {
                LOG.error("a worker of a queue group stops: {}", e.getMessage());
                fail(e);
            }
        } catch (RuntimeException | Error e) {
            LOG.error("a worker of a queue group stops", e);
            fail(HoldfastException.notApplied(
                    ErrorReason.INTERNAL, "look at the log of this process: the worker has failed: " + e));
        } finally {
            if (running.decrementAndGet() == 0) {
                ended.countDown();
                if (failure != null) {
                    consumer.close(); // releases the records that it has fetched in advance
                }
            }
        }
    }

    private @Nullable QueueDelivery next() {
        try {
            return consumer.poll(POLL);
        } catch (HoldfastException e) {
            if (e.isRetryable()) {
                stalled.log(e); // no node has answered yet, or records are damaged
                return null;
            }
            throw e;
        }
    }

    /** Stops the worker. Its other threads end when their handlers return. */
    private void fail(HoldfastException why) {
        failure = why;
        closing = true;
        consumer.finish();
    }

    /** Accepts each record when the handler returns. */
    static Processing accepting(Handler handler) {
        Warning failed = new Warning(HANDLER_FAILED);
        return delivery -> {
            try {
                handler.handle(delivery.record());
            } catch (Throwable e) { // an Error may also be caused by the record
                fail(delivery, e, failed);
                return;
            }
            delivery.accept();
        };
    }

    /** Settles a record whose handler has thrown. */
    static void fail(QueueDelivery delivery, Throwable thrown, Warning failed) {
        if (thrown instanceof RejectedException) {
            delivery.reject(reason(thrown));
        } else {
            failed.log(thrown);
            delivery.retry(null, reason(thrown));
        }
    }

    private static String reason(Throwable e) {
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }

    /**
     * Waits until the worker is closed or has stopped by itself, and its handlers have returned. It goes on waiting through an outage.
     *
     * @throws HoldfastException why the worker has stopped by itself, for example because the group was deleted
     */
    public void join() throws InterruptedException {
        ended.await();
        HoldfastException stopped = failure;
        if (stopped != null) {
            throw stopped;
        }
    }

    /**
     * Why the worker has stopped by itself, for example because the group was deleted. Also reports that no node has answered for some
     * seconds, or that the next records are damaged, in which cases the worker keeps trying. Otherwise null.
     */
    public @Nullable HoldfastException failure() {
        HoldfastException stopped = failure;
        return stopped == null ? consumer.hindrance() : stopped;
    }

    /**
     * Takes no more records, releases those whose handlers have not started, and waits at most 30 s for running handlers and their
     * results. A record that takes longer is delivered again when its lease expires. If one of its own handlers or a callback calls this
     * method, it returns at once, because a handler may be waiting for the caller.
     */
    @Override
    public void close() {
        close(CLOSE_PATIENCE);
    }

    /** The same as {@link #close()}, but running handlers have this time. The nodes then have up to 5 s to confirm the settlements. */
    public void close(Duration timeout) {
        closing = true;
        closer.close(() -> end(Timeouts.deadline(timeout)));
    }

    private void end(long deadline) {
        consumer.finish();
        try {
            for (Thread thread : threads) {
                long leftMs = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (leftMs > 0) {
                    thread.join(leftMs);
                }
            }
            consumer.awaitHeldAccepts(deadline);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        jobs.forEach(job -> consumer.leave(job.delivery));
        processing.close();
        consumer.close();
        renewals.cancel(false);
    }

    boolean isClosed() {
        return closer.isDone();
    }
}
