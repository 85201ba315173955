package io.holdfast.client;

import io.holdfast.client.grpc.QueueMessages;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PollResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A member of a queue group that leases records and settles them. It holds at most {@code prefetch} unsettled records, and about 16 MiB of
 * records that {@link #poll} has not returned yet. It extends the leases of these records. If no thread polls for the poll timeout of the
 * settings, it releases them to other members. The caller extends the leases of records that {@link #poll} has returned, or uses a {@link
 * QueueWorker}. Thread-safe: several threads can poll and settle.
 */
public final class QueueConsumer implements AutoCloseable {
    private static final long CHECK_MS = 50;
    /** How often a waiting poll checks whether a node can answer. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Limit of the records that wait for {@link #poll}. One response may exceed it. */
    static final long BUFFER_BYTES_MAX = 16 << 20;

    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    private final QueueSettings settings;
    private final QueueStream stream;
    private final RoutingCache routes;
    private final long begunNanos = System.nanoTime();
    private final LinkedBlockingQueue<QueueDelivery> buffer = new LinkedBlockingQueue<>();
    private final BufferRoom bytes = new BufferRoom(BUFFER_BYTES_MAX);
    /** Records that are leased here and not settled, including buffered ones. */
    private final Set<QueueDelivery> held = ConcurrentHashMap.newKeySet();
    /** Records whose leases are being extended. */
    private final Set<QueueDelivery> extending = ConcurrentHashMap.newKeySet();

    /** Records settled since the server last got credit. */
    private final AtomicInteger room = new AtomicInteger();

    private final int roomWorthSaying;
    private final ScheduledFuture<?> checks;
    private volatile @Nullable HoldfastException failure;
    private final Closing closer;
    private final AtomicBoolean finishing = new AtomicBoolean();
    private volatile boolean closing;
    private final AtomicInteger polling = new AtomicInteger();
    private volatile long polledNanos = System.nanoTime();
    /** Whether no thread polls, so that no records are leased. */
    private volatile boolean paused;

    QueueConsumer(
            QueueSettings settings,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Callbacks callbacks) {
        this.settings = settings;
        this.routes = routes;
        closer = new Closing(callbacks);
        roomWorthSaying = Math.max(1, settings.prefetch() / 8);
        stream = new QueueStream(settings, connections, routes, timer, callbacks, new QueueStream.Listener() {
            @Override
            public void deliveries(PollResponse response) {
                take(response);
            }

            @Override
            public int creditAtStart() {
                int free = Math.max(0, settings.prefetch() - held.size());
                boolean takesNone = closing || paused;
                room.set(takesNone ? free : 0);
                return takesNone ? 0 : free;
            }

            @Override
            public long bytesAtStart() {
                return bytes.tellAgain();
            }

            @Override
            public void failed(HoldfastException why) {
                failure = why;
            }
        });
        stream.start();
        checks = timer.scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private void take(PollResponse response) {
        for (Delivery delivery : response.getDeliveriesList()) {
            QueueDelivery leased =
                    new QueueDelivery(this, RecordMessages.fromProto(settings.topic(), delivery.getRecord()), delivery);
            held.add(leased);
            bytes.add(leased.sizeInBytes());
            if (closing || paused) {
                taken(leased);
                leased.release();
            } else {
                buffer.add(leased);
            }
        }
    }

    /** Called when a record leaves the buffer. */
    private void taken(QueueDelivery delivery) {
        stream.credit(0, bytes.remove(delivery.sizeInBytes()));
    }

    /**
     * Returns the next record; null if none arrives in time.
     *
     * @throws HoldfastException if records of the group can no longer be consumed, or if no node has answered for some seconds. In the
     *     second case, a later poll may return records
     */
    public @Nullable QueueDelivery poll(Duration timeout) {
        polling.incrementAndGet();
        try {
            if (paused) {
                resume();
            }
            QueueDelivery next = await(System.nanoTime() + timeout.toNanos());
            if (next != null) {
                taken(next);
                next.returned();
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        } finally {
            polledNanos = System.nanoTime();
            polling.decrementAndGet();
        }
    }

    private @Nullable QueueDelivery await(long deadline) throws InterruptedException {
        while (true) {
            HoldfastException why = failure == null ? hindrance() : failure;
            long left = why == null ? deadline - System.nanoTime() : 0;
            QueueDelivery next = buffer.poll(Math.min(left, LOOK_NANOS), TimeUnit.NANOSECONDS);
            if (next == null && why != null) {
                throw why;
            }
            if (next != null && next.hasEnded(System.nanoTime())) {
                drop(next);
            } else if (next != null || left <= 0) {
                return next;
            }
        }
    }

    /** The lease of a record has ended before a poll returned it. Another member may have it. */
    private void drop(QueueDelivery unread) {
        taken(unread);
        settled(unread);
    }

    private boolean isAbandoned() {
        return polling.get() == 0
                && System.nanoTime() - polledNanos > settings.pollTimeout().toNanos();
    }

    /** Releases buffered records to other members. */
    private void pause() {
        boolean begins = !paused;
        paused = true;
        if (isAbandoned()) {
            if (begins && !closing) {
                stream.withdrawCredit(); // otherwise the node would lease the released records to this consumer again
            }
            releaseBuffered();
        } else {
            resume(); // a poll has started, and may not have noticed the pause
        }
    }

    private void resume() {
        paused = false;
        if (!closing) {
            stream.credit(room.getAndSet(0), 0);
        }
    }

    private void releaseBuffered() {
        QueueDelivery unread = buffer.poll();
        while (unread != null) {
            taken(unread);
            unread.release();
            unread = buffer.poll();
        }
    }

    CompletableFuture<Void> settle(Settlement settlement) {
        return stream.settle(QueueMessages.toProto(settlement));
    }

    /** Called when a record is settled or lost. Sends credit for several records at a time, but before the server has none left. */
    void settled(QueueDelivery delivery) {
        if (!held.remove(delivery) || closing) {
            return;
        }
        int free = room.incrementAndGet();
        if (!paused && (free >= roomWorthSaying || held.isEmpty())) {
            stream.credit(room.getAndSet(0), 0);
        }
    }

    private void check() {
        stream.checkAlive();
        if (isAbandoned()) {
            pause(); // also if it is paused, because a record may have arrived at the same moment
        } else if (!paused && !closing && held.isEmpty()) {
            stream.credit(room.getAndSet(0), 0); // a stream that started during the pause has no credit
        }
        long now = System.nanoTime();
        for (QueueDelivery delivery : buffer) {
            if (delivery.isHalfOver(now) && !delivery.canBeExtended() && buffer.remove(delivery)) {
                taken(delivery);
                delivery.release();
            } else {
                extendIfDue(delivery, now);
            }
        }
        for (QueueDelivery delivery : held) {
            if (delivery.isOver(now)) {
                settled(delivery); // the caller did not settle it, and its lease has expired
            }
        }
    }

    /** Extends a lease if half of it is over and it can be extended. */
    void extendIfDue(QueueDelivery delivery, long nowNanos) {
        if (!delivery.isSettled()
                && delivery.isHalfOver(nowNanos)
                && delivery.canBeExtended()
                && extending.add(delivery)) {
            delivery.extend().whenComplete((ok, why) -> {
                extending.remove(delivery);
                if (why != null && delivery.canBeExtended() && buffer.remove(delivery)) {
                    drop(delivery);
                }
            });
        }
    }

    /** Why no records arrive, while the stream continues to try: no node answers, or the next records are damaged. */
    @Nullable
    HoldfastException hindrance() {
        HoldfastException damage = stream.lastingDamage();
        return damage != null ? damage : routes.noneAnswers(begunNanos);
    }

    QueueSettings settings() {
        return settings;
    }

    boolean isClosed() {
        return closer.isDone();
    }

    /** Number of records that are leased here and not settled. */
    public int heldCount() {
        return held.size();
    }

    /** Leases no more records, and releases those that {@link #poll} has not returned. The others can still be settled. */
    void finish() {
        if (finishing.compareAndSet(false, true)) {
            closing = true;
            stream.withdrawCredit(); // otherwise the node would lease the released records to this consumer again
        }
        releaseBuffered();
    }

    /** Its handler still runs when the consumer is closed. The lease expires by itself, so that no other member has the record meanwhile. */
    void leave(QueueDelivery running) {
        held.remove(running);
    }

    /**
     * Returns all records to the group, and waits a few seconds until the nodes have confirmed it. Records that {@link #poll} has not
     * returned are available to other members at once. Those that it has returned, but that were not settled, count as failed: they are
     * delivered again after the retry delay of the group.
     */
    @Override
    public void close() {
        closer.close(this::end);
    }

    private void end() {
        finish();
        for (QueueDelivery delivery : held) {
            if (delivery.isForgotten()) {
                delivery.retry(null, "its consumer was closed before it settled the record");
            }
        }
        long deadline = System.nanoTime() + CLOSE_PATIENCE.toNanos();
        try {
            while (stream.isBusy() && failure == null && System.nanoTime() < deadline) {
                Thread.sleep(2);
                releaseBuffered(); // a record may have arrived at the moment when the consumer was closed
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        checks.cancel(false);
        stream.close();
    }
}
