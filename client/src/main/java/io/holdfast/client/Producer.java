package io.holdfast.client;

import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.TransactionRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Sends records. One producer per process is usually best, because it batches the records of all its callers. Thread-safe.
 *
 * <p>Records of a partition stay in order. With the default settings, retries never store a record twice, because the partition remembers
 * the sequence of each batch. A failure is a {@link HoldfastException} whose outcome says whether the record may have been stored.
 *
 * <p>No failure stays unnoticed. The program has <em>seen</em> a failure if the send has a callback, if a further step is attached to its
 * future, or if the program has read the failure from the future. {@link #flush} and {@link #close} throw all other failures. Such a failure
 * also prevents the acknowledgement of the inputs that the program was processing: see {@link HoldfastClient}.
 *
 * <p>A producer from {@link HoldfastClient#newTransactionalProducer} sends only in transactions: see {@link #beginTransaction}.
 */
public final class Producer implements AutoCloseable {
    private static final Duration TOPIC_PATIENCE_MAX = Duration.ofSeconds(10);
    /** How long to wait for callbacks after all records are stored or have failed. */
    private static final Duration CALLBACK_PATIENCE = Duration.ofSeconds(5);
    /** How long close tries to end the last transaction. */
    private static final Duration ABORT_PATIENCE = Duration.ofSeconds(5);

    private final ProducerSettings settings;
    private final RoutingCache routes;
    private final TopicCheck check;
    private final Callbacks callbacks;
    private final SendLedger ledger;
    private final Closing closing = new Closing();
    private final ScheduledExecutorService timer;
    private final TransactionAccepts accepts;
    private final Warning unstored = new Warning("a record may not have been stored");
    /** Null if the producer is not transactional. */
    private final @Nullable ProducerTransactions transactions;

    /** Guards the fields below. Callbacks never run with this lock held. */
    private final Object lock = new Object();

    private final ProducerIdentity identity;
    private final SendMemory memory;
    private final RecordAccumulator accumulator;
    private final BatchSender sender;
    private final BatchWatch watch;
    private boolean closed;

    Producer(
            ProducerSettings settings,
            @Nullable TransactionSettings transactional,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Callbacks callbacks,
            SendLedger ledger,
            UnaryCalls calls,
            TopicCheck check) {
        this.settings = settings;
        this.callbacks = callbacks;
        this.ledger = ledger;
        this.routes = routes;
        this.check = check;
        this.timer = timer;
        accepts = new TransactionAccepts(calls);
        identity = new ProducerIdentity(settings, calls, lock);
        memory = new SendMemory(settings.memoryBytesMax(), lock);
        KeyPlacement placement = new KeyPlacement(routes);
        accumulator = new RecordAccumulator(settings, identity, memory, placement, routes::limits, ledger);
        sender = new BatchSender(
                settings, identity, accumulator, placement, connections, routes, timer, callbacks, lock);
        watch = new BatchWatch(settings, accumulator, sender, routes, timer, lock);
        transactions = transactional == null
                ? null
                : new ProducerTransactions(this, new TransactionalId(transactional, calls));
    }

    /**
     * Sends a record. Blocks while the producer's memory is full. The first call also waits until the topic and the producer's id are
     * known.
     *
     * @return completes when a majority of replicas has the record on disk. A failure that nothing waits for is also logged
     * @throws HoldfastException if the record cannot be queued now. It was certainly not stored. If the record is larger than the nodes
     *     accept, the future fails instead
     */
    public CompletableFuture<RecordPosition> send(ProducerRecord record) {
        return send(record, settings.deliveryTimeout());
    }

    /**
     * The same as {@link #send(ProducerRecord)}, but it blocks for at most this time. The record then has the whole delivery timeout.
     *
     * @throws HoldfastException OVERLOADED if the producer's memory stays full
     */
    public CompletableFuture<RecordPosition> send(ProducerRecord record, Duration timeout) {
        if (transactions != null) {
            TransactionalSend future = new TransactionalSend();
            send(record, future, Timeouts.limited(timeout));
            return future;
        }
        PlainSend plain = new PlainSend(new SendFuture<>(ledger, this, unstored));
        send(record, plain, Timeouts.limited(timeout));
        return plain.result();
    }

    CompletableFuture<RecordPosition> send(ProducerRecord record, TransactionSends transaction) {
        TransactionalSend future = new TransactionalSend();
        sendIn(transaction, record, future, settings.deliveryTimeout());
        return future;
    }

    private record PlainSend(SendFuture<RecordPosition> result) implements SendFuture.Completer {
        @Override
        public void onCompletion(@Nullable RecordPosition position, @Nullable HoldfastException failure) {
            if (failure == null) {
                result.complete(position);
            } else {
                result.fail(failure);
            }
        }
    }

    /** The commit of the transaction reports its failure. */
    private static final class TransactionalSend extends CompletableFuture<RecordPosition> implements SendCallback {
        @Override
        public void onCompletion(@Nullable RecordPosition position, @Nullable HoldfastException failure) {
            if (failure == null) {
                complete(position);
            } else {
                completeExceptionally(failure);
            }
        }
    }

    /**
     * The same as {@link #send(ProducerRecord)} for many small records: a callback costs less than a future.
     *
     * @throws HoldfastException if the record cannot be queued now. It was certainly not stored, and the callback is not called. If the
     *     record is larger than the nodes accept, the callback gets the failure before this method returns
     */
    public void send(ProducerRecord record, SendCallback callback) {
        send(record, callback, settings.deliveryTimeout());
    }

    private void send(ProducerRecord record, SendCallback callback, Duration wait) {
        if (transactions == null) {
            ledger.sending();
            queue(record, callback, null, wait);
            return;
        }
        TransactionSends transaction = identity.transaction();
        if (transaction == null) {
            throw TransactionSends.notOpen();
        }
        sendIn(transaction, record, callback, wait);
    }

    /**
     * Stores a record that readers get only after {@link ScheduleAdmin#commit}. Wait for the result, commit your database, and then commit
     * the record. If no decision comes, the cluster asks a {@link PreparedChecker} of the group. Otherwise like {@link #send(ProducerRecord)}.
     *
     * @param group the producers that share your database
     * @param record without a delivery time. It gets a random message id if it has none. Use each id for only one database transaction
     * @return if it fails, do not commit your database
     */
    public CompletableFuture<PreparedRecord> prepare(String group, ProducerRecord record) {
        PreparedSend prepared =
                new PreparedSend(group, record.preparedBy(group), new SendFuture<>(ledger, this, unstored));
        send(prepared.record(), prepared);
        return prepared.result();
    }

    private void sendIn(TransactionSends transaction, ProducerRecord record, SendCallback callback, Duration wait) {
        try {
            queue(record, callback, transaction, wait);
        } catch (HoldfastException e) {
            transaction.fail(e);
            throw e;
        }
    }

    private void queue(
            ProducerRecord record, SendCallback callback, @Nullable TransactionSends transaction, Duration wait) {
        LogRecord log = record.toLog();
        int bytes = RecordBatchBuilder.sizeInBytesMax(log);
        int partitions = partitions(record.topic(), wait);
        Integer asked = record.partition();
        if (asked != null && (asked < 0 || asked >= partitions)) {
            throw HoldfastException.notApplied(
                    ErrorReason.PARTITION_NOT_FOUND,
                    "choose a partition from 0 to " + (partitions - 1) + ": topic '" + record.topic() + "' has no "
                            + asked);
        }
        SizeLimits limits = routes.limits();
        if (log.sizeInBytes() > limits.recordBytes()) {
            limits = limits.raisedBy(routes.ranges(record.topic()).batchBytesMax());
        }
        try {
            limits.check(log);
        } catch (HoldfastException tooLarge) {
            if (transaction != null) {
                transaction.fail(tooLarge);
            }
            callback.onCompletion(null, tooLarge);
            return;
        }
        if (!identity.isKnown()) {
            open(wait);
        }
        synchronized (lock) {
            memory.awaitRoomFor(bytes, wait);
            checkNotClosed();
            identity.checkUsable();
            if (accumulator.knows(record.topic())) {
                if (transaction != null) {
                    transaction.add();
                }
                sender.pump(accumulator.add(record, log, bytes, callback));
                return;
            }
        }
        // The topic was deleted, or created again, since the producer or this call looked at the routes.
        watch.onRoutes();
        queue(record, callback, transaction, wait);
    }

    private void open(Duration wait) {
        try {
            within(wait, identity::open);
        } catch (HoldfastException e) {
            if (e.isRetryable()) {
                identity.openInBackground(); // each caller may wait too briefly for an answer
            }
            throw new HoldfastException(
                    e.reason(), WriteOutcome.NOT_APPLIED, String.valueOf(e.getMessage()), e.retryAfter(), e.details());
        }
    }

    private void checkNotClosed() {
        if (closed) {
            throw HoldfastException.notApplied(ErrorReason.INVALID_REQUEST, "the producer is closed");
        }
    }

    /**
     * Begins a transaction. All records that are sent until it ends are part of it. Its timeout starts with its first request. This method
     * makes a call only if the transaction before has failed.
     *
     * @throws HoldfastException PRODUCER_FENCED if another producer has the transactional id now; close this one. Other reasons mean that
     *     the transaction before could not be ended; try again later
     * @throws IllegalStateException if the producer is not transactional, or has an open transaction
     */
    public Transaction beginTransaction() {
        return transactions().begin();
    }

    ProducerTransactions transactions() {
        if (transactions == null) {
            throw new IllegalStateException(
                    "create the producer with newTransactionalProducer: it has no transactional id");
        }
        return transactions;
    }

    /** Starts the sequences of a transaction. No record of an earlier one is left. */
    TransactionSends enter(TransactionRef ref) {
        synchronized (lock) {
            checkNotClosed();
            TransactionSends transaction = new TransactionSends(ref, accumulator, sender, lock);
            identity.enter(transaction);
            accumulator.buffers().forEach(buffer -> buffer.startOrder(ref.getEpoch()));
            return transaction;
        }
    }

    TransactionAccepts accepts() {
        return accepts;
    }

    /** Waits until the records of a transaction are stored. Also waits for their callbacks, unless the caller may be one of them. */
    void flush(TransactionSends transaction, long deadline) {
        transaction.flush(
                Timeouts.min(Timeouts.left(deadline), settings.deliveryTimeout().plus(CALLBACK_PATIENCE)));
        if (!callbacks.isUserCode()) {
            Timeouts.awaitSends(accumulator.unsettled(), Timeouts.min(Timeouts.left(deadline), CALLBACK_PATIENCE));
        }
    }

    /** See {@link UnaryCalls#within}. */
    void within(Duration timeout, Runnable calls) {
        UnaryCalls.within(timeout, timer, calls);
    }

    /**
     * The most bytes that the key, value and headers of a record in this topic can have. Waits until the topic is known. The topic's
     * {@code max_message_bytes} can refuse a smaller record, because it counts compressed bytes.
     *
     * @throws HoldfastException if the topic is not found
     */
    public int recordBytesMax(String topic) {
        partitions(topic, settings.deliveryTimeout());
        SizeLimits limits = routes.limits().raisedBy(routes.ranges(topic).batchBytesMax());
        return Math.min(limits.recordBytes(), limits.batchBytes());
    }

    private int partitions(String topic, Duration wait) {
        int known = routes.partitionsIfKnown(topic);
        return known > 0 ? known : routes.partitions(topic, Timeouts.min(wait, TOPIC_PATIENCE_MAX), check::notFound);
    }

    /**
     * Sends all queued records at once. Waits until each of them is acknowledged or has failed, and its callback has returned. If a
     * callback calls this method, it waits only for the records.
     *
     * @throws HoldfastException if records have failed, and the program has not seen that. Each failure is thrown once. The outcome is
     *     UNKNOWN, because other records can be stored; the cause and the suppressed exceptions are the failures of the records
     * @throws IllegalStateException if a callback does not return
     */
    public void flush() {
        if (!tryFlush(settings.deliveryTimeout().plus(CALLBACK_PATIENCE))) {
            throw new IllegalStateException("let callbacks return: one has run for " + CALLBACK_PATIENCE + " or more");
        }
        throwUnseenFailures();
    }

    /**
     * The same as {@link #flush()}, but it waits for at most this time.
     *
     * @throws HoldfastException DEADLINE_EXPIRED if records are left. The producer continues to send them
     */
    public void flush(Duration timeout) {
        if (!tryFlush(Timeouts.limited(timeout))) {
            throw new HoldfastException(
                    ErrorReason.DEADLINE_EXPIRED,
                    WriteOutcome.UNKNOWN,
                    "allow more time or look at the cluster: records are not acknowledged yet");
        }
        throwUnseenFailures();
    }

    private void throwUnseenFailures() {
        ledger.failures().report(this::equals);
    }

    private boolean tryFlush(Duration timeout) {
        List<CompletableFuture<Void>> unsettled;
        synchronized (lock) {
            sender.flush();
            unsettled = callbacks.isCallback() ? accumulator.unanswered() : accumulator.unsettled();
        }
        try {
            return Timeouts.awaitSends(unsettled, timeout);
        } finally {
            synchronized (lock) {
                sender.flushed();
            }
        }
    }

    /** The same as {@link #close(Duration)} with the delivery timeout. */
    @Override
    public void close() {
        close(settings.deliveryTimeout());
    }

    /**
     * Refuses new records, sends all queued ones and waits for their acknowledgements. Records that are not acknowledged in time fail, with
     * an outcome that says whether they may have been stored. An open transaction is aborted.
     *
     * @throws HoldfastException as {@link #flush()} does. The producer is closed all the same
     */
    public void close(Duration timeout) {
        closeQuietly(timeout);
        throwUnseenFailures();
    }

    /** Leaves the report of failures to the caller. */
    void closeQuietly(Duration timeout) {
        long deadline = Timeouts.deadline(timeout);
        closing.close(() -> end(Timeouts.limited(timeout)));
        if (!callbacks.isCallback()) { // not as part of the closing, for which a callback may wait
            Duration patience = Timeouts.left(deadline).plus(CALLBACK_PATIENCE);
            Closing.despiteInterrupt(() -> Timeouts.awaitSends(accumulator.unsettled(), patience));
        }
    }

    private void end(Duration timeout) {
        List<CompletableFuture<Void>> unanswered;
        synchronized (lock) {
            closed = true;
            memory.close();
            sender.flush();
            unanswered = accumulator.unanswered();
        }
        try {
            Timeouts.awaitSends(unanswered, timeout);
        } finally {
            synchronized (lock) {
                for (PendingBatch batch : accumulator.takeAll()) {
                    HoldfastException end =
                            new HoldfastException(ErrorReason.UNAVAILABLE, batch.outcome(), "the producer was closed");
                    sender.tell(sender.failure(batch, end));
                }
                sender.close();
            }
            watch.close();
        }
        if (transactions != null) {
            within(Timeouts.min(timeout, ABORT_PATIENCE), transactions::close);
        }
    }

    void whenClosed(Runnable action) {
        closing.whenDone(action);
    }

    boolean isClosed() {
        return closing.isDone();
    }

    /**
     * Covers all records that were acknowledged so far. A read with this token returns them, on any replica. It does not cover the commit
     * of a transaction.
     */
    public SessionToken sessionToken() {
        synchronized (lock) {
            return SessionToken.of(sender.sessionToken().toByteArray());
        }
    }

    /** Id of this producer. 0 before the first send, and if the producer is not idempotent. */
    public long producerId() {
        synchronized (lock) {
            return identity.id();
        }
    }
}
