package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records, offsets of consumer groups and accepted records of queue groups that take effect together, or not at all. Thread-safe.
 *
 * <pre>{@code
 * try (Transaction transaction = producer.beginTransaction()) {
 *     transaction.send(ProducerRecord.of("receipts", key, value));
 *     transaction.commitOffsets(consumer);
 *     transaction.commit();
 * }
 * }</pre>
 *
 * <p>If a send, {@link #commitOffsets} or an accept fails, the transaction can only be aborted. The producer can then begin the next one,
 * unless the reason is PRODUCER_FENCED.
 */
public final class Transaction implements AutoCloseable {
    private static final Duration ABORT_TIME_MAX = Duration.ofSeconds(1);

    private final Producer producer;
    /** Also the lock of the fields below. */
    private final ProducerTransactions all;

    private final TransactionalId id;
    private final TransactionSends sends;
    private final List<Runnable> afterCommit = new ArrayList<>();
    private final List<Runnable> afterAbort = new ArrayList<>();
    private final long begunNanos = System.nanoTime();
    private State state = State.OPEN;
    /** What {@link #commit} throws; null while the transaction is open, and after it has committed. */
    private @Nullable HoldfastException failure;

    private enum State {
        OPEN,
        /** The commit was sent, and may have been carried out. */
        IN_DOUBT,
        COMMITTED,
        ABORTED,
        /** The coordinator no longer knows how the transaction ended. */
        FORGOTTEN
    }

    Transaction(Producer producer, ProducerTransactions all, TransactionalId id, TransactionSends sends) {
        this.producer = producer;
        this.all = all;
        this.id = id;
        this.sends = sends;
    }

    /**
     * The same as {@link Producer#send(ProducerRecord)}, but the record never becomes part of a later transaction. Readers see it only
     * after the commit. There is no need to wait for the future, because {@link #commit} does.
     */
    public CompletableFuture<RecordPosition> send(ProducerRecord record) {
        return producer.send(record, sends);
    }

    /**
     * Commits, with this transaction, all records that polls of the consumer have returned. Call it on the consumer's thread, after the
     * last poll of the transaction. After an aborted transaction of this producer, the next poll returns the uncommitted records again.
     *
     * <p>A transaction that covers several polls must begin before the first of them. Otherwise this method fails, because the application
     * may have dropped the records of the earlier polls.
     *
     * @param consumer must have {@code commitEvery} zero, so that it never commits by itself
     * @throws HoldfastException OWNERSHIP_LOST if the consumer has lost a partition with uncommitted records
     */
    public void commitOffsets(GroupConsumer consumer) {
        stage(() -> afterCommit.add(consumer.inputs().stage(this, all, sends)));
    }

    /**
     * Accepts a record with this transaction. Its lease does not expire until the transaction ends. An abort releases the record, and no
     * failure is counted. Do not settle the record in another way after this method has returned.
     *
     * @throws HoldfastException LEASE_LOST if another consumer may have the record
     */
    public void accept(QueueDelivery delivery) {
        accept(List.of(delivery));
    }

    /** The same as {@link #accept(QueueDelivery)} for several records, with one call for each consumer. */
    public void accept(Collection<QueueDelivery> deliveries) {
        Map<QueueConsumer, List<QueueDelivery>> byConsumer = new LinkedHashMap<>();
        for (QueueDelivery delivery : deliveries) {
            byConsumer
                    .computeIfAbsent(delivery.consumer(), any -> new ArrayList<>())
                    .add(delivery);
        }
        synchronized (all) {
            if (state == State.OPEN) {
                afterAbort.add(() -> byConsumer.values().forEach(some -> some.forEach(QueueDelivery::releaseIfKept)));
            }
            stage(() -> byConsumer.forEach(this::accept));
        }
    }

    private void accept(QueueConsumer consumer, List<QueueDelivery> deliveries) {
        if (deliveries.stream().anyMatch(QueueDelivery::isSettled)) {
            throw HoldfastException.notApplied(
                    ErrorReason.LEASE_LOST, "settle a record only once: it is settled, or a transaction has had it");
        }
        consumer.awaitResultsOf(deliveries);
        QueueSettings queue = consumer.settings();
        producer.accepts()
                .stage(
                        sends,
                        queue.topic(),
                        queue.group(),
                        deliveries.stream().map(QueueDelivery::leaseToken).toList());
        deliveries.forEach(QueueDelivery::staged);
    }

    /** The same as {@link #accept(QueueDelivery)} for records that {@link QueueLeases#poll} has returned, in any process. */
    public void accept(QueueLeases from, Collection<LeaseToken> leases) {
        stage(() -> {
            from.awaitResultsOf(leases);
            producer.accepts().stage(sends, from.topic(), from.group(), List.copyOf(leases));
        });
    }

    private void stage(Runnable request) {
        synchronized (all) {
            sends.check();
            try {
                request.run();
            } catch (HoldfastException e) {
                sends.fail(e);
                throw e;
            } catch (RuntimeException e) {
                sends.fail(HoldfastException.notApplied(ErrorReason.INVALID_REQUEST, String.valueOf(e.getMessage())));
                throw e;
            }
        }
    }

    /** Waits until all records are stored, and throws the first failure of the transaction. */
    void flush() {
        producer.flush(sends, Timeouts.deadline(Timeouts.FOR_EVER));
    }

    /**
     * Waits until all records are stored, and commits. It retries for the client's request timeout. It is safe to call it again, also
     * after {@link #close}: it then reports the same transaction. A transaction without content makes no call.
     *
     * @throws HoldfastException whose outcome is that of the whole transaction. NOT_APPLIED: it is aborted. UNKNOWN: it may have been
     *     committed, so do not repeat its work. Call this method again, or let the producer ask when it begins the next transaction
     */
    public void commit() {
        commit(Timeouts.FOR_EVER);
    }

    /** The same as {@link #commit()}, but it waits for at most this time. If the records are not stored shortly before its end, it aborts. */
    public void commit(Duration timeout) {
        long deadline = Timeouts.deadline(timeout);
        synchronized (all) {
            if (state == State.OPEN) {
                prepare(deadline, Timeouts.min(Timeouts.left(deadline).dividedBy(10), ABORT_TIME_MAX));
            }
            producer.within(Timeouts.left(deadline), this::resolve);
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** @param forAbort without it, readers of committed records would wait for the timeout of the transaction */
    private void prepare(long deadline, Duration forAbort) {
        sends.end();
        try {
            producer.flush(sends, deadline - forAbort.toNanos());
        } catch (HoldfastException cause) {
            aborted(because(cause));
            try {
                producer.within(Timeouts.left(deadline), this::tellAbort);
            } catch (HoldfastException e) {
                if (e.reason() == ErrorReason.PRODUCER_FENCED) {
                    failure = e;
                }
            }
            return;
        }
        if (sends.isUsed()) {
            state = State.IN_DOUBT;
        } else {
            committed();
        }
    }

    private static HoldfastException because(HoldfastException cause) {
        return new HoldfastException(
                cause.reason(),
                WriteOutcome.NOT_APPLIED,
                cause.getMessage() + "; the transaction was aborted",
                cause.retryAfter(),
                cause.details());
    }

    /**
     * Sends the commit if its outcome is not known. Called with the lock held.
     *
     * @throws HoldfastException if the outcome is still not known
     */
    void resolve() {
        if (state != State.IN_DOUBT) {
            return;
        }
        HoldfastException refusal;
        try {
            refusal = id.commit();
        } catch (HoldfastException e) {
            throw new HoldfastException(
                    e.reason(),
                    WriteOutcome.UNKNOWN,
                    "call commit again to learn whether the transaction was committed: " + e.getMessage(),
                    e.retryAfter(),
                    e.details());
        }
        if (refusal == null || refusal.outcome() == WriteOutcome.APPLIED) {
            committed();
        } else if (refusal.outcome() == WriteOutcome.NOT_APPLIED) {
            aborted(refusal);
        } else {
            state = State.FORGOTTEN;
            failure = refusal;
        }
    }

    private void committed() {
        state = State.COMMITTED;
        afterCommit.forEach(Runnable::run);
    }

    private void aborted(HoldfastException why) {
        state = State.ABORTED;
        failure = why;
        sends.discard(why);
        all.aborted();
        afterAbort.forEach(Runnable::run);
    }

    /**
     * Aborts the transaction. Records that are not acknowledged yet fail. It has no effect on a transaction that is aborted.
     *
     * @throws HoldfastException whose outcome is that of the transaction. NOT_APPLIED: it never commits, but the producer is fenced, or
     *     could not reach the cluster. APPLIED or UNKNOWN: {@link #commit} was called before, and this method has changed nothing
     */
    public void abort() {
        synchronized (all) {
            switch (state) {
                case OPEN -> {
                    aborted(HoldfastException.notApplied(
                            ErrorReason.TRANSACTION_NOT_OPEN, "begin another transaction: this one was aborted"));
                    tellAbort();
                }
                case ABORTED -> {}
                case COMMITTED ->
                    throw new HoldfastException(
                            ErrorReason.TRANSACTION_NOT_OPEN, WriteOutcome.APPLIED, "the transaction was committed");
                case IN_DOUBT, FORGOTTEN ->
                    throw new HoldfastException(
                            ErrorReason.TRANSACTION_NOT_OPEN,
                            WriteOutcome.UNKNOWN,
                            "call commit again instead: the transaction may have been committed");
            }
        }
    }

    private void tellAbort() {
        try {
            if (sends.isUsed()) {
                id.abort();
            }
        } catch (HoldfastException e) {
            throw because(e);
        }
    }

    /**
     * Aborts the transaction unless {@link #commit} was called. Throws nothing: if the cluster cannot be reached, the producer repeats the
     * abort when it begins the next transaction.
     */
    @Override
    public void close() {
        synchronized (all) {
            try {
                if (state == State.OPEN) {
                    abort();
                }
            } catch (HoldfastException e) {
                // The next transaction reports a failure that lasts.
            }
        }
    }

    /**
     * Whether a loop that polls, processes and commits can go on after this failure of a poll or a transaction. If not, the producer is
     * fenced, or the failure would happen again.
     */
    public static boolean canContinueAfter(HoldfastException failure) {
        return switch (failure.reason()) {
            case TRANSACTION_EXPIRED, TRANSACTION_NOT_FOUND, TRANSACTION_NOT_OPEN ->
                failure.outcome() == WriteOutcome.NOT_APPLIED;
            case OWNERSHIP_LOST, MEMBER_FENCED, LEASE_LOST -> true;
            default -> failure.isRetryable();
        };
    }

    boolean beganAfter(long nanos) {
        return begunNanos - nanos > 0;
    }

    /** Called with the lock held. */
    boolean isOpen() {
        return state == State.OPEN;
    }

    /**
     * Returns when the transaction is committed or aborted. A consumer whose offsets it has cannot know before where to continue.
     *
     * @throws HoldfastException if the outcome is not known
     */
    void awaitOutcome() {
        synchronized (all) {
            if (state == State.OPEN) {
                throw new IllegalStateException(
                        "commit or abort the transaction first: it has the offsets of this consumer");
            }
            resolve();
            if (state == State.FORGOTTEN && failure != null) {
                throw new HoldfastException(
                        failure.reason(),
                        WriteOutcome.UNKNOWN,
                        "create another consumer: it is not known whether the offsets of this one were committed: "
                                + failure.getMessage());
            }
        }
    }
}
