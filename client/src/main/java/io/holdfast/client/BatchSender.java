package io.holdfast.client;

import com.google.protobuf.ByteString;
import io.holdfast.client.RoutingCache.PartitionKey;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.PublishBatchesResponse;
import io.holdfast.v1.PublishStreamResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sends a producer's batches to the leaders of their partitions, evaluates the answers, and retries batches that may not have been stored.
 * Called with the producer's lock held, except for events of connections. Runs callbacks of users without the lock.
 */
final class BatchSender {
    /** Limit of unanswered bytes per partition, if there are more batches than eager ones. It is enough to keep a leader busy. */
    private static final long BYTES_IN_FLIGHT = 4 << 20;

    private final ProducerSettings settings;
    private final ProducerIdentity identity;
    private final RecordAccumulator accumulator;
    private final BatchRefusals refusals;
    private final Connections connections;
    private final RoutingCache routes;
    private final ScheduledExecutorService timer;
    private final Executor callbacks;
    private final Object lock;
    private final Map<String, PublishConnection> streams = new HashMap<>();
    private final StreamPauses pauses = new StreamPauses();
    private final Map<PartitionKey, ByteString> tokens = new HashMap<>();
    /** Number of threads that flush. */
    private int flushes;

    private boolean closed;

    BatchSender(
            ProducerSettings settings,
            ProducerIdentity identity,
            RecordAccumulator accumulator,
            KeyPlacement placement,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Executor callbacks,
            Object lock) {
        this.settings = settings;
        this.identity = identity;
        this.accumulator = accumulator;
        this.refusals = new BatchRefusals(settings, identity, accumulator, placement, routes, this::pump);
        this.connections = connections;
        this.routes = routes;
        this.timer = timer;
        this.callbacks = callbacks;
        this.lock = lock;
    }

    // ---- sending; under the lock

    /** Until {@link #flushed}, batches do not wait for more records. */
    void flush() {
        flushes++;
        accumulator.buffers().forEach(this::collect);
        streams.values().forEach(PublishConnection::send);
    }

    void flushed() {
        flushes--;
    }

    /** Sends the batches of a buffer that can be sent now. */
    void pump(PartitionBuffer buffer) {
        if (mayHaveSomethingToSend(buffer)) {
            collect(buffer);
            streams.values().forEach(PublishConnection::sendWhenDue);
        }
    }

    /** Adds these batches to the next message for their node. */
    private void collect(PartitionBuffer buffer) {
        while (!closed && mayHaveSomethingToSend(buffer)) {
            long now = System.nanoTime();
            if (buffer.waitNanos(now) > 0) {
                wakeIn(buffer, buffer.waitNanos(now));
                return;
            }
            PendingBatch batch = buffer.next();
            if (batch == null) {
                PendingBatch open = buffer.open();
                if (open == null || buffer.isStalled()) {
                    return;
                }
                long lingerLeft = open.createdNanos() + settings.linger().toNanos() - now;
                if (lingerLeft > 0 && flushes == 0 && !accumulator.isAwaited()) {
                    wakeIn(buffer, lingerLeft);
                    return;
                }
                accumulator.seal(buffer);
                continue;
            }
            String address = routes.target(buffer.key().topic(), buffer.key().partition(), buffer.attempts());
            if (address == null) {
                buffer.backOff(0);
                return;
            }
            buffer.leader(routes.leader(buffer.key().topic(), buffer.key().partition()));
            if (pauses.isPaused(address, now)) { // as if the stream had broken again
                routes.doubt(buffer.key().topic(), buffer.key().partition(), address);
                buffer.backOff(0);
                continue;
            }
            stream(address).add(batch, identity);
        }
    }

    /** Looks neither at the time nor for a batch, because it is called for each record. */
    private boolean mayHaveSomethingToSend(PartitionBuffer buffer) {
        return buffer.isStalled()
                ? hasRoomForMore(buffer)
                : buffer.open() != null && buffer.hasRoomForMore(eagerBatches(buffer), Long.MAX_VALUE);
    }

    private boolean hasRoomForMore(PartitionBuffer buffer) {
        return buffer.hasRoomForMore(settings.batchesInFlightMax(), BYTES_IN_FLIGHT)
                || buffer.hasRoomForMore(eagerBatches(buffer), Long.MAX_VALUE);
    }

    /** With this many unanswered batches, a batch with room left waits for more records. So batches grow with the load. */
    private int eagerBatches(PartitionBuffer buffer) {
        return Math.min(flushes > 0 ? EagerBatches.MOST : buffer.eagerBatches(), settings.batchesInFlightMax());
    }

    private void wakeIn(PartitionBuffer buffer, long nanos) {
        if (buffer.mayScheduleWake()) {
            later(nanos, () -> {
                buffer.woken();
                pump(buffer);
            });
        }
    }

    /** Runs a task with the lock, after this time. */
    void later(long nanos, Runnable task) {
        timer.schedule(
                () -> {
                    synchronized (lock) {
                        task.run();
                    }
                },
                nanos,
                TimeUnit.NANOSECONDS);
    }

    private PublishConnection stream(String address) {
        PublishConnection stream = streams.get(address);
        if (stream == null) {
            stream = new PublishConnection(this, connections, address);
            streams.put(address, stream);
        }
        return stream;
    }

    /** Covers all records that were stored. A read with this token returns them, on any replica. */
    ByteString sessionToken() {
        ByteString token = ByteString.EMPTY;
        for (ByteString one : tokens.values()) {
            token = token.concat(one);
        }
        return token;
    }

    /** Sends nothing more, and ignores further answers. */
    void close() {
        closed = true;
        streams.values().forEach(PublishConnection::cancel);
        streams.clear();
    }

    // ---- answers

    /**
     * Runs the event of a connection without the lock. If the calling thread holds the lock, as when it cancels a connection, the event
     * runs later on the timer.
     */
    void withoutTheLock(Runnable news) {
        if (!Thread.holdsLock(lock)) {
            news.run();
            return;
        }
        try {
            timer.execute(news);
        } catch (RejectedExecutionException e) {
            // the client is closed, so nobody waits for the event
        }
    }

    void answered(PublishConnection stream, PublishBatchesResponse response) {
        List<Runnable> reports = new ArrayList<>(response.getResultsCount());
        synchronized (lock) {
            pauses.answered(stream.address());
            for (PublishStreamResponse result : response.getResultsList()) {
                PendingBatch batch = stream.take(result.getCorrelationId());
                if (batch != null) {
                    evaluate(batch, stream, result, reports);
                    collect(batch.buffer());
                }
            }
            streams.values().forEach(PublishConnection::sendWhenDue);
        }
        reports.forEach(this::tell);
    }

    /** @param reports receives what to tell the senders of the records, unless the batch will be sent again */
    private void evaluate(
            PendingBatch batch, PublishConnection stream, PublishStreamResponse result, List<Runnable> reports) {
        PartitionBuffer buffer = batch.buffer();
        batch.notInFlight();
        if (result.hasStored()) {
            buffer.succeeded(System.nanoTime() - batch.sentNanos());
            tokens.put(buffer.key(), result.getStored().getHeader().getSessionToken());
            accumulator.remove(batch);
            batch.stored();
            TransactionSends transaction = identity.transaction();
            if (transaction != null) {
                transaction.stored(batch.recordCount());
            }
            reports.add(batch.results().stored(result.getStored()));
            return;
        }
        HoldfastException error = GrpcErrors.of(result.getError());
        if (error.outcome() != WriteOutcome.NOT_APPLIED) {
            batch.maybeStored();
        }
        HoldfastException failure = refusals.evaluate(buffer, batch, stream, error);
        if (failure != null) {
            accumulator.remove(batch);
            reports.add(failure(batch, batch.end(failure)));
        }
    }

    /** Fails the transaction of a batch, if it has one. Returns what to tell the senders of its records. */
    Runnable failure(PendingBatch batch, HoldfastException why) {
        TransactionSends transaction = identity.transaction();
        if (transaction != null) {
            transaction.fail(why);
        }
        return batch.results().failed(why);
    }

    void tell(Runnable callers) {
        callbacks.execute(callers);
    }

    /**
     * Handles the deletion of a buffer's topic. Batches that were certainly not stored go to the topic that has the name now, if there is
     * one. The others fail. Answers for batches in flight are awaited.
     */
    void leaveDeletedTopic(PartitionBuffer buffer) {
        HoldfastException deleted = HoldfastException.notApplied(
                ErrorReason.TOPIC_DELETED,
                "the topic was deleted: '" + buffer.key().topic() + "'");
        int partitions = routes.partitionsIfKnown(buffer.key().topic());
        List<PendingBatch> movable = new ArrayList<>();
        for (PendingBatch batch : accumulator.takeIdle(buffer)) {
            boolean hasPlace =
                    partitions > (batch.isAllByKey() ? 0 : buffer.key().partition());
            if (hasPlace && batch.outcome() == WriteOutcome.NOT_APPLIED) {
                movable.add(batch);
            } else {
                accumulator.giveUp(batch);
                tell(failure(batch, batch.end(deleted)));
            }
        }
        accumulator.placeAnew(buffer, movable).forEach(this::pump);
    }

    void broken(PublishConnection stream, HoldfastException cause) {
        List<PendingBatch> failed = new ArrayList<>();
        HoldfastException unknown = new HoldfastException(
                cause.reason(), WriteOutcome.UNKNOWN, "the connection broke: " + cause.getMessage());
        synchronized (lock) {
            if (streams.remove(stream.address(), stream)) {
                pauses.broke(stream.address(), System.nanoTime());
            }
            for (PendingBatch batch : stream.takeAll()) {
                batch.notInFlight();
                if (cause.outcome() != WriteOutcome.NOT_APPLIED) {
                    batch.maybeStored();
                }
                PartitionBuffer buffer = batch.buffer();
                routes.doubt(buffer.key().topic(), buffer.key().partition(), stream.address());
                buffer.recover();
                if (settings.idempotent() || batch.outcome() == WriteOutcome.NOT_APPLIED) {
                    buffer.backOff(0);
                } else {
                    accumulator.remove(batch);
                    failed.add(batch);
                }
            }
        }
        failed.forEach(batch -> tell(batch.results().failed(unknown)));
    }
}
